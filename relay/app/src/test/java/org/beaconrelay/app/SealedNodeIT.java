package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two bridges with `--health-check`, each beside a Vault node with TLS.
@Needs({"vault", "openssl", "curl"})
@Tag("system")
final class SealedNodeIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String HEALTH = "/v1/sys/health?standbyok=true";
  private static final int CALLERS = 20;

  @TempDir private Path folder;
  private final List<BeaconProcess> started = new ArrayList<>();
  private VaultCluster vault;
  private RelayJar relay;
  private EndpointFiles files;

  @BeforeEach
  void startStoreAndRelay() throws Exception {
    vault = new VaultCluster(folder);
    vault.start();
    Files.copy(folder.resolve("ca.pem"), folder.resolve("ca-of-vault.pem"));
    files = EndpointFiles.make(folder);
    relay = RelayJar.readyWithTls(folder);
    started.add(relay);
  }

  @AfterEach
  void stop() {
    started.forEach(BeaconProcess::close);
    vault.close();
  }

  private BeaconProcess start(String role, String... options) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(role));
    arguments.addAll(files.options(role));
    arguments.add("--relay=127.0.0.1:" + relay.address().getPort());
    arguments.add("--relay-pin=" + relay.readyLine().certificateSha256());
    arguments.addAll(List.of(options));
    BeaconProcess process = BeaconProcess.start(List.of(), folder, arguments);
    started.add(process);
    process.awaitReady();
    return process;
  }

  private BeaconProcess startBridge(int node) throws IOException {
    String address = "127.0.0.%d:%d".formatted(node, vault.port);
    return start(
        "bridge", "--service=vault=" + address, "--health-check=https://" + address + HEALTH);
  }

  /// The status codes of requests, each on a new connection.
  private List<String> call(BeaconProcess broker) throws Exception {
    List<String> codes = new ArrayList<>();
    for (int i = 0; i < CALLERS; i++) {
      codes.add(
          Programs.run(
              folder,
              "curl",
              "--silent",
              "--noproxy",
              "*",
              "--cacert",
              "ca-of-vault.pem",
              "--connect-to",
              "::127.0.0.1:" + broker.readyLine().address().getPort(),
              "--output",
              "/dev/null",
              "--write-out",
              "%{http_code}",
              "https://" + VaultCluster.NAME + HEALTH));
    }
    return codes;
  }

  private static void awaitAtBroker(int admin, int healthyBridges) {
    Patience.until(
        PATIENCE,
        "the broker has %d healthy bridges".formatted(healthyBridges),
        () -> {
          String status = Outcome.of("status", "--admin=127.0.0.1:" + admin).out();
          return count(status, "bridge process") == 2
              && count(status, "(down or unhealthy)") == 2 - healthyBridges;
        });
  }

  private static long count(String text, String part) {
    return text.lines().filter(line -> line.contains(part)).count();
  }

  private void seal(int node) throws Exception {
    vault.kill(node); // Vault cannot seal a standby node in another way
    vault.launch(node);
  }

  @Test
  void callersAvoidASealedNodeUnlessAllAre() throws Exception {
    startBridge(3);
    BeaconProcess ofSealed = startBridge(4);
    int admin = StablePorts.next();
    BeaconProcess broker = start("broker", "--listen=127.0.0.1:0", "--admin=127.0.0.1:" + admin);
    awaitAtBroker(admin, 2);

    seal(4);
    Patience.until(PATIENCE, "the bridge says why", () -> ofSealed.err().contains("status 503"));
    awaitAtBroker(admin, 1);
    assertThat(call(broker)).containsOnly("200");
    assertThat(call(start("broker", "--listen=127.0.0.1:0")))
        .as("a new broker")
        .containsOnly("200");

    vault.unseal(4);
    awaitAtBroker(admin, 2);

    seal(3);
    seal(4);
    awaitAtBroker(admin, 0);
    assertThat(call(broker)).containsOnly("503");
  }
}
