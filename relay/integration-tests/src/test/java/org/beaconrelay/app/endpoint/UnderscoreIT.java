package org.beaconrelay.app.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CheckResult;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.OwnKeyManager;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.StandInStore;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestCertificates.Issued;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Docker Compose gives services names such as `stack_vault`, which the JDK refuses in many places.
@Tag("system")
final class UnderscoreIT {
  @TempDir private Path folder;

  @Test
  void relayStoreServiceAndHealthCheckCanHaveSuchNames() throws Exception {
    Issued ca = TestCertificates.ca(_ -> {});
    Issued own =
        TestCertificates.leaf(
            ca,
            Role.BRIDGE,
            wanted -> wanted.dnsNames.addAll(List.of("stack_relay", "stack_vault")));
    EndpointFiles files = new EndpointFiles(folder);
    files.write("ca", new KeyedCertificate(ca.key(), List.of(ca.certificate())));
    files.write("own", new KeyedCertificate(own.key(), List.of(own.certificate())));
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(
        new KeyManager[] {new OwnKeyManager(own.key(), List.of(own.certificate()))}, null, null);

    try (StandInStore store = new StandInStore(tls);
        RelayJar relay =
            RelayJar.readyWithTls(
                folder,
                "--tls-cert=" + files.path("own.pem"),
                "--tls-key=" + files.path("own.key"))) {
      store.start("127.0.0.1", StandInStore.Role.ACTIVE);
      String config =
          "--config="
              + Files.writeString(
                  folder.resolve("bridge.conf"),
                  """
                  relay=stack_relay:%d
                  relay-ca=%3$s
                  identity-store=https://stack_vault:%2$d
                  store-ca=%3$s
                  store-token-file=%4$s
                  service=stack_vault:%2$d
                  health-check=https://stack_vault:%2$d/v1/sys/health
                  """
                      .formatted(
                          relay.address().getPort(),
                          store.port,
                          files.path("ca.pem"),
                          Files.writeString(folder.resolve("token"), "token")));
      assertThat(run("store", "create", config).err()).contains("created a bridge CA");

      CheckResult result =
          CheckResult.of(
              run(
                  "check",
                  "--json",
                  config,
                  "--tls-name=stack_vault",
                  "--tls-ca=" + files.path("ca.pem")));
      assertThat(result.assertPasses().hops("ok"))
          .contains("proof", "service-tls", "health", "store");

      CheckResult.of(
              run("check", "--json", config, "--relay=other_name:" + relay.address().getPort()))
          .assertFails(69, "outer-tls", "is not for other_name");
    }
  }

  private Outcome run(String... arguments) throws Exception {
    Path hosts =
        Files.writeString(
            folder.resolve("hosts"), "127.0.0.1 stack_relay stack_vault other_name\n");
    List<String> launcher = List.of("env", "JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=" + hosts);
    try (BeaconProcess process = BeaconProcess.start(launcher, folder, List.of(arguments))) {
      Outcome outcome = process.awaitEnd();
      return new Outcome(
          outcome.exitCode(),
          outcome.out(),
          outcome.err().replaceFirst("NOTE: Picked up .*\n", ""));
    }
  }
}
