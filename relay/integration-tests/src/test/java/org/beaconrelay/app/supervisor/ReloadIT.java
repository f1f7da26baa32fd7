package org.beaconrelay.app.supervisor;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.Stalls;
import org.beaconrelay.app.fixtures.SteadyRequests;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.SelfSigned;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// SIGHUP makes services reload their files. It stops them only if their terminal closes.
@ExtendWith(Stalls.class)
@Tag("slow")
final class ReloadIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration LIFETIME = Duration.ofDays(90);
  private static final int RENEWALS = 3;

  @TempDir private Path folder;

  private EndpointFiles files;
  private CertificateAuthority ca;

  @BeforeEach
  void issueCertificates() throws Exception {
    files = new EndpointFiles(folder);
    ca = CertificateAuthority.create("bridge CA", InstantSource.system());
    Files.writeString(folder.resolve("ca.pem"), ca.own().certificatePem());
    issueToEndpoints();
    files.write("relay", relayCertificate());
    Files.copy(folder.resolve("relay.pem"), folder.resolve("relay-ca.pem"));
  }

  private void issueToEndpoints() throws Exception {
    files.write("bridge", ca.issueBridge(LIFETIME));
    files.write("broker", ca.issueBroker(LIFETIME));
  }

  private static KeyedCertificate relayCertificate() throws Exception {
    return SelfSigned.make("relay", List.of("127.0.0.1"), InstantSource.system());
  }

  private RelayJar startRelay() throws IOException {
    return RelayJar.readyWithTls(
        folder, "--tls-cert", files.path("relay.pem"), "--tls-key", files.path("relay.key"));
  }

  private BeaconProcess startEndpoint(
      List<String> launcher, String role, RelayJar relay, String... options) throws IOException {
    return startEndpoint(files, launcher, role, relay, options);
  }

  private BeaconProcess startEndpoint(
      EndpointFiles own, List<String> launcher, String role, RelayJar relay, String... options)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of(role));
    arguments.addAll(List.of(options));
    arguments.addAll(List.of("--relay", "127.0.0.1:" + relay.address().getPort()));
    arguments.addAll(List.of("--relay-ca", files.path("relay-ca.pem")));
    arguments.addAll(own.options(role));
    BeaconProcess endpoint = BeaconProcess.start(launcher, folder, arguments);
    endpoint.awaitReady();
    return endpoint;
  }

  /// @param before its changes before the files were written, because it also looks at them by
  ///   itself
  private static void reload(BeaconProcess process, int before) throws Exception {
    process.hangUp();
    Patience.until(PATIENCE, "it uses the new files", () -> changes(process) > before);
  }

  private static int changes(BeaconProcess process) {
    return process.allErr().split("certificates? ha(s|ve) changed", -1).length - 1;
  }

  @Test
  @Tag("system")
  void renewsAllCertificatesWithoutLosingARequest() throws Exception {
    try (SteadyRequests requests = SteadyRequests.open();
        RelayJar relay = startRelay();
        BeaconProcess bridge =
            startEndpoint(List.of(), "bridge", relay, "--service", requests.service());
        BeaconProcess broker =
            startEndpoint(List.of(), "broker", relay, "--listen", "127.0.0.1:0")) {
      requests.startThrough(broker.readyLine().address());
      for (int i = 0; i < RENEWALS; i++) {
        int bridgeChanges = changes(bridge);
        int brokerChanges = changes(broker);
        int relayChanges = changes(relay);
        KeyedCertificate ofRelay = relayCertificate();
        Files.writeString(
            folder.resolve("relay-ca.pem"),
            Files.readString(folder.resolve("relay.pem")) + ofRelay.certificatePem());
        issueToEndpoints();
        reload(bridge, bridgeChanges);
        reload(broker, brokerChanges);
        files.write("relay", ofRelay);
        reload(relay, relayChanges);
        int answered = requests.answered();
        Patience.until(PATIENCE, "more requests", () -> requests.answered() > answered + 200);
      }
      requests.assertNoneFailed();
      for (BeaconProcess each : List.of(broker, bridge, relay)) {
        each.terminate();
        assertThat(each.awaitEnd().exitCode()).isEqualTo(ExitCode.OK);
      }
    }
  }

  @Test
  void aBrokerLeavesTheBridgesOfACaThatItsFileHasLost() throws Exception {
    try (CountingService service = new CountingService();
        RelayJar relay = startRelay();
        BeaconProcess _ =
            startEndpoint(List.of(), "bridge", relay, "--service", service.address());
        BeaconProcess broker =
            startEndpoint(
                List.of(),
                "broker",
                relay,
                "--listen=127.0.0.1:0",
                "--drain-timeout=1s",
                "--wait-timeout=5s");
        Socket open = awaitAnswer(broker)) {
      EndpointFiles.make(folder);
      reload(broker, 0);
      try (Socket later = CountingService.connect(broker.readyLine().address())) {
        assertThat(CountingService.answers(later, 1)).isFalse();
      }
      Patience.until(
          PATIENCE, "the end of the connection", () -> !CountingService.answers(open, 1));
    }
  }

  private static Socket awaitAnswer(BeaconProcess broker) throws IOException {
    broker.awaitErr("connected to bridge");
    Socket caller = CountingService.connect(broker.readyLine().address());
    assertThat(CountingService.answers(caller, 1)).isTrue();
    return caller;
  }

  @Test
  @Tag("system")
  void aBrokerMovesToTheOtherCaOfItsBridgeWithoutLosingARequest() throws Exception {
    EndpointFiles next = EndpointFiles.make(Files.createDirectory(folder.resolve("next")));
    EndpointFiles own = new EndpointFiles(Files.createDirectory(folder.resolve("own")));
    List<String> names = List.of("ca.pem", "broker.pem", "broker.key");
    for (String name : names) {
      Files.copy(folder.resolve(name), own.folder().resolve(name));
    }
    try (SteadyRequests requests = SteadyRequests.open();
        RelayJar relay = startRelay()) {
      List<String> ofBridge = new ArrayList<>(next.options("bridge"));
      ofBridge.addAll(List.of("--service", requests.service()));
      try (BeaconProcess _ =
              startEndpoint(List.of(), "bridge", relay, ofBridge.toArray(String[]::new));
          BeaconProcess broker =
              startEndpoint(
                  own, List.of(), "broker", relay, "--listen=127.0.0.1:0", "--drain-timeout=1h")) {
        requests.startThrough(broker.readyLine().address());
        requests.awaitAnswers(100);
        for (String name : names) {
          Files.copy(next.folder().resolve(name), own.folder().resolve(name), REPLACE_EXISTING);
        }
        reload(broker, 0);
        int answered = requests.answered();
        Patience.until(PATIENCE, "more requests", () -> requests.answered() > answered + 200);
        requests.assertNoneFailed();
      }
    }
  }

  @Test
  void keepsTheOldCertificatesIfTheNewOnesAreUnusable() throws Exception {
    try (RelayJar relay = startRelay();
        BeaconProcess bridge =
            startEndpoint(List.of(), "bridge", relay, "--service", "127.0.0.1:9")) {
      String key = Files.readString(folder.resolve("bridge.key"));
      Files.writeString(folder.resolve("bridge.key"), key.substring(0, key.length() / 2));
      bridge.hangUp();
      bridge.awaitErr("the old certificates stay in use: flag --key ");

      Files.writeString(folder.resolve("bridge.key"), key);
      Files.writeString(
          folder.resolve("ca.pem"),
          CertificateAuthority.create("new CA", InstantSource.system()).own().certificatePem());
      bridge.hangUp();
      bridge.awaitErr("ca.pem is another bridge CA now. Restart the bridge with both");
    }
  }

  @Test
  void doesNotEndAServiceThatIsNotReadyYet() throws Exception {
    try (RelayJar relay = RelayJar.start(folder, "--listen", "127.0.0.1:0")) {
      relay.awaitLine("start");
      relay.hangUp();
      relay.awaitReady();
      relay.awaitErr("SIGHUP: ");
    }
  }

  /// The JVM unblocks SIGHUP only if it is not ignored. The pending signal arrives at the very
  /// moment at which the process stops ignoring it.
  @Test
  void worksIfItsParentHasBlockedSighup() throws Exception {
    String script = "trap '' HUP; kill -HUP $$; exec \"$@\"";
    List<String> parent = List.of("env", "--block-signal=HUP", "bash", "-c", script, "bash");
    try (RelayJar relay = RelayJar.readyBy(parent, folder)) {
      relay.hangUp();
      relay.awaitErr("SIGHUP: there are no files to read again");
    }
  }

  /// nohup(1) starts its program with SIGHUP ignored.
  @Test
  void worksUnderNohup() throws Exception {
    List<String> nohup = List.of("bash", "-c", "trap '' HUP; exec \"$@\"", "bash");
    try (RelayJar relay = RelayJar.readyBy(nohup, folder)) {
      relay.hangUp();
      relay.awaitErr("SIGHUP: there are no files to read again");
      relay.terminate();
      assertThat(relay.awaitEnd().exitCode()).isEqualTo(ExitCode.OK);
    }
  }
}
