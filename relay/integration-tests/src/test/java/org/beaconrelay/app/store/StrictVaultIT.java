package org.beaconrelay.app.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.DevVault;
import org.beaconrelay.app.fixtures.OpenSsl;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real Vault whose listener requires client certificates.
@Needs({"vault", "openssl"})
@Tag("system")
final class StrictVaultIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String NEW =
      "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 2 -subj /CN=%s -keyout"
          + " %1$s.key -out %1$s.pem";
  private static final String BY_CA = " -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE";

  @TempDir private Path folder;
  private final String node = "127.0.0.1:" + StablePorts.next();
  private Processes processes;
  private DevVault vault;

  @BeforeEach
  void start() throws Exception {
    processes = new Processes(folder);
    OpenSsl.run(folder, NEW.formatted("ca"));
    OpenSsl.run(folder, NEW.formatted("vault") + BY_CA + " -addext subjectAltName=IP:127.0.0.1");
    OpenSsl.run(folder, NEW.formatted("operator") + BY_CA);
    Files.writeString(folder.resolve("token"), "root");
    Files.writeString(
        folder.resolve("vault.hcl"),
        """
        listener "tcp" {
          address = "%s"
          cluster_address = "127.0.0.1:%d"
          tls_cert_file = "vault.pem"
          tls_key_file = "vault.key"
          tls_client_ca_file = "ca.pem"
          tls_require_and_verify_client_cert = true
        }
        """
            .formatted(node, StablePorts.next()));
    vault = new DevVault(folder, 0, "-config=vault.hcl");
    Map<String, String> shell =
        Map.of(
            "VAULT_CLIENT_CERT",
            folder + "/operator.pem",
            "VAULT_CLIENT_KEY",
            folder + "/operator.key");
    Patience.until(
        PATIENCE,
        "a command gets in with the variables of vault",
        () ->
            Waits.sleep(Duration.ofMillis(500))
                && Outcome.of(shell, new byte[0], atStore("store", "create")).exitCode() == 0);
  }

  @AfterEach
  void stop() {
    processes.close();
    vault.close();
  }

  private String[] atStore(String... command) {
    return Stream.concat(
            Stream.of(command),
            Stream.of(
                "--identity-store=https://" + node,
                "--store-mount=secret",
                "--store-ca=" + folder.resolve("ca.pem"),
                "--store-token-file=" + folder.resolve("token")))
        .toArray(String[]::new);
  }

  @Test
  void storeAndHealthCheckNameTheCertificateAndTakeARenewedOne() throws Exception {
    assertThat(Outcome.of(atStore("brokers")).err())
        .contains("client certificate", "--store-client-cert");
    OpenSsl.run(folder, NEW.formatted("bridge"));
    Processes.Command bridge =
        processes
            .command("bridge", "--service=" + node)
            .through(processes.startRelay())
            .with(
                "--health-check=https://%s/v1/sys/health".formatted(node),
                "--store-client-cert=" + folder.resolve("bridge.pem"),
                "--store-client-key=" + folder.resolve("bridge.key"));
    String admin = "--admin=127.0.0.1:" + StablePorts.next();
    BeaconProcess withStore = bridge.start(atStore());
    BeaconProcess withDirectory =
        bridge.startReady("--identity=" + folder.resolve("identity"), admin);
    withStore.awaitErr("client certificate");
    withDirectory.awaitErr("client certificate");
    assertThat(withDirectory.err()).doesNotContain(" is healthy");
    assertThat(Outcome.of("status", admin).out()).contains("health check has failed");

    OpenSsl.run(folder, NEW.formatted("bridge") + BY_CA);

    withStore.awaitReady();
    withDirectory.awaitErr(" is healthy");
  }
}
