package org.beaconrelay.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.Tools;

/// Three Vault nodes with Raft and TLS, at 127.0.0.2 to 127.0.0.4. The file `hosts` gives [#NAME]
/// all three addresses, and `ca.pem` has the CA of their certificate.
final class VaultCluster implements AutoCloseable {
  static final String NAME = "vault.test";
  static final List<Integer> NODES = List.of(2, 3, 4);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  final int port = StablePorts.next();
  private final int clusterPort = StablePorts.next();
  private final Path folder;
  private final Process[] processes = new Process[5];
  private String rootToken = "";
  private String unsealKey = "";

  VaultCluster(Path folder) {
    this.folder = folder;
  }

  void start() throws Exception {
    Files.writeString(
        folder.resolve("hosts"),
        NODES.stream()
            .map(node -> "127.0.0.%d %s\n".formatted(node, NAME))
            .collect(Collectors.joining()));
    createCertificates();
    launch(2);
    String keys = require(2, "operator init -key-shares=1 -key-threshold=1");
    unsealKey = find("Unseal Key 1: (\\S+)", keys);
    rootToken = find("Root Token: (\\S+)", keys);
    unseal(2);
    awaitAnswer(2, "secrets list");
    for (int node : List.of(3, 4)) {
      launch(node);
      require(node, "operator raft join -leader-ca-cert=@ca.pem https://127.0.0.2:" + port);
      unseal(node);
    }
    Patience.until(
        PATIENCE,
        "all nodes vote",
        () -> attempt(2, "operator raft list-peers").out().split("true", -1).length == 4);
  }

  private static String find(String pattern, String text) {
    Matcher match = Pattern.compile(pattern).matcher(text);
    if (!match.find()) {
      throw new AssertionError("Vault does not print " + pattern);
    }
    return match.group(1);
  }

  /// Replaces the files of the CA and the certificate. Nodes read them at their start.
  void createCertificates() throws Exception {
    String key = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 2 ";
    OpenSsl.run(folder, key + "-subj /CN=ca -keyout ca.key -out ca.pem");
    OpenSsl.run(
        folder,
        key
            + "-subj /CN=vault -keyout vault.key -out vault.pem -CA ca.pem -CAkey ca.key"
            + " -addext basicConstraints=CA:FALSE"
            + " -addext subjectAltName=DNS:%s,IP:127.0.0.2,IP:127.0.0.3,IP:127.0.0.4"
                .formatted(NAME));
    Path all = folder.resolve("all-ca.pem"); // for the test's own commands
    Files.writeString(
        all,
        (Files.exists(all) ? Files.readString(all) : "")
            + Files.readString(folder.resolve("ca.pem")));
  }

  /// Starts a node, which is sealed.
  void launch(int node) throws IOException {
    Files.createDirectories(folder.resolve("raft" + node));
    Path config =
        Files.writeString(
            folder.resolve("vault%d.hcl".formatted(node)),
            """
            disable_mlock = true
            api_addr = "https://127.0.0.%1$d:%2$d"
            cluster_addr = "https://127.0.0.%1$d:%3$d"
            storage "raft" { path = "raft%1$d", node_id = "n%1$d", performance_multiplier = 2 }
            listener "tcp" {
              address = "127.0.0.%1$d:%2$d"
              cluster_address = "127.0.0.%1$d:%3$d"
              tls_cert_file = "vault.pem"
              tls_key_file = "vault.key"
            }
            """
                .formatted(node, port, clusterPort));
    processes[node] =
        new ProcessBuilder(Tools.find("vault"), "server", "-config", config.toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("vault%d.log".formatted(node)).toFile())
            .start();
    awaitAnswer(node, "read sys/seal-status");
  }

  void unseal(int node) {
    require(node, "operator unseal " + unsealKey);
    awaitAnswer(node, "secrets list");
  }

  void kill(int node) throws InterruptedException {
    processes[node].destroyForcibly().waitFor();
  }

  /// @param name as kill(1) takes it
  void signal(int node, String name) throws Exception {
    Programs.run(folder, "sh", "-c", "kill -s %s %d".formatted(name, processes[node].pid()));
  }

  /// Call it while all nodes run.
  int leader() {
    awaitAnswer(2, "secrets list");
    return Integer.parseInt(
        find("127\\.0\\.0\\.(\\d)", require(2, "read -field=leader_address sys/leader")));
  }

  void awaitAnswer(int node, String command) {
    Patience.until(
        PATIENCE,
        "node %d answers %s".formatted(node, command),
        () -> attempt(node, command).exitCode() == 0);
  }

  /// Runs `vault` with the root token.
  String require(int node, String command) {
    Outcome outcome = attempt(node, command);
    if (outcome.exitCode() != 0) {
      throw new AssertionError("vault %s: %s".formatted(command, outcome.out()));
    }
    return outcome.out().strip();
  }

  private Outcome attempt(int node, String command) {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", Tools.find("vault") + " " + command)
            .directory(folder.toFile())
            .redirectErrorStream(true);
    builder.environment().put("VAULT_ADDR", "https://127.0.0.%d:%d".formatted(node, port));
    builder.environment().put("VAULT_CACERT", "all-ca.pem");
    builder.environment().put("VAULT_TOKEN", rootToken);
    builder.environment().put("VAULT_CLIENT_TIMEOUT", "10s");
    builder.environment().put("HOME", folder.toString());
    try {
      Process process = builder.start();
      String out = process.inputReader().readAllAsString();
      return new Outcome(process.waitFor(), out, "");
    } catch (IOException | InterruptedException e) {
      throw new AssertionError("cannot run vault", e);
    }
  }

  @Override
  public void close() {
    NODES.stream()
        .filter(node -> processes[node] != null)
        .forEach(node -> processes[node].destroyForcibly().onExit().join());
  }
}
