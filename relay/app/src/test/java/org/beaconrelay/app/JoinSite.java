package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.beaconrelay.app.log.JsonLine;
import org.beaconrelay.testing.MarkdownPage;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.Tools;

/// A relay and a Vault with TLS, which has a bridge's identity in format 2, and a secret. It runs
/// the commands of docs/join.md. At its end, it checks that no output has a JWT.
final class JoinSite implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(2);
  static final String SECRET = "open sesame";

  final Path folder;
  final int storePort = StablePorts.next();
  final CountingService service = new CountingService();
  final RelayJar relay;
  final String audience;
  private final Process vault;
  private final Processes processes;

  JoinSite(Path folder) throws Exception {
    this.folder = folder;
    processes = new Processes(folder);
    vault =
        new ProcessBuilder(
                Tools.find("vault"),
                "server",
                "-dev-tls",
                "-dev-tls-cert-dir=" + folder,
                "-dev-no-store-token",
                "-dev-root-token-id=root",
                "-dev-listen-address=127.0.0.1:" + storePort)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("vault.log").toFile())
            .start();
    relay = processes.startRelay();
    Files.writeString(folder.resolve("policy"), IdentityStoreIT.policyOfManual());
    Files.writeString(
        folder.resolve("bridge.conf"),
        """
        identity-store=https://127.0.0.1:%1$d
        store-ca=%2$s/vault-ca.pem
        store-token-file=%2$s/store-token
        relay=127.0.0.1:%3$d
        relay-pin=%4$s
        service=127.0.0.1:%1$d,count=%5$s
        """
            .formatted(
                storePort,
                folder,
                relay.address().getPort(),
                relay.readyLine().certificateSha256(),
                service.address()));
    Patience.until(PATIENCE, "Vault is ready", () -> text("vault.log").contains("Root Token"));
    shell(
        """
        bao secrets enable -path=beacon kv-v2
        bao policy write beacon policy
        bao token create -policy=beacon -field=token >store-token
        echo 'path "secret/data/demo" { capabilities = ["read"] }' | bao policy write read-demo -
        bao kv put secret/demo password='%s'
        """
            .formatted(SECRET));
    audience = "beacon:" + succeed("store", "create", "--format=2").strip();
  }

  String text(String file) {
    return contentOf(folder.resolve(file).toFile());
  }

  /// Runs commands as the administrator, with Vault in place of OpenBao.
  String shell(String commands) throws Exception {
    String preamble =
        """
        umask 077
        trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
        unset {http,https}_proxy {HTTP,HTTPS}_PROXY
        export BAO_ADDR=https://127.0.0.1:%d BAO_TOKEN=root
        bao() {
          VAULT_ADDR=$BAO_ADDR VAULT_TOKEN=${BAO_TOKEN-} VAULT_CACERT=vault-ca.pem \\
            VAULT_TLS_SERVER_NAME=${BAO_TLS_SERVER_NAME-} %s "$@"
        }
        PATH=$PWD/bin:$PATH
        """
            .formatted(storePort, Tools.find("vault"));
    Path launcher = Files.createDirectories(folder.resolve("bin")).resolve("beacon");
    if (Files.notExists(launcher)) {
      String words = String.join("' '", BeaconProcess.program("broker"));
      Files.writeString(launcher, "#!/bin/sh\nexec '%s' \"$@\"\n".formatted(words));
      assertThat(launcher.toFile().setExecutable(true)).isTrue();
    }
    return Programs.run(folder, "bash", "-euo", "pipefail", "-c", preamble + commands);
  }

  /// The block of commands in the manual that contains the text.
  static String manual(String text) throws IOException {
    List<String> blocks =
        MarkdownPage.of("docs/join.md").code("sh").stream()
            .filter(block -> block.contains(text))
            .toList();
    assertThat(blocks).hasSize(1);
    return blocks.getFirst().replace("/etc/beacon/", "");
  }

  /// Runs a command of Beacon with the bridge's configuration.
  String succeed(String... arguments) {
    Outcome outcome = Outcome.of(configured(arguments).toArray(String[]::new));
    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    return outcome.out();
  }

  List<String> configured(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--config=" + folder.resolve("bridge.conf"));
    return all;
  }

  BeaconProcess start(List<String> arguments) throws IOException {
    return processes.command(arguments).start();
  }

  BeaconProcess startBridge(String lifetime) throws IOException {
    return processes
        .command(configured("bridge", "--certificate-lifetime=" + lifetime))
        .startReady("--access-log=" + folder.resolve("access.log"));
  }

  /// The lines of the access log with this value in a field.
  Stream<Map<String, String>> accesses(String field, String value) {
    return Files.notExists(folder.resolve("access.log"))
        ? Stream.of()
        : text("access.log")
            .lines()
            .map(JsonLine::parse)
            .filter(line -> value.equals(line.get(field)));
  }

  Map<String, String> awaitAccess(String field, String value) {
    Patience.until(
        PATIENCE,
        "the access log has " + value,
        () -> accesses(field, value).findAny().isPresent());
    return accesses(field, value).findFirst().orElseThrow();
  }

  @Override
  public void close() throws IOException {
    processes.close();
    vault.destroyForcibly();
    service.close();
    assertThat(
            processes.allErr()
                + accesses("event", "certified").toList()
                + accesses("event", "denied").toList())
        .doesNotContain("eyJ", "beaconjoin1_", "hvs.", "hvb.", audience);
  }
}
