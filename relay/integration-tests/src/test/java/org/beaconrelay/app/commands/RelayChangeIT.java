package org.beaconrelay.app.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.InvitationFile;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.ReloadScript;
import org.beaconrelay.app.fixtures.SteadyRequests;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Brokers follow the relay options of their bridge, and wrong ones do not cut them off.
@Timeout(180)
@Tag("system")
final class RelayChangeIT {
  private static final String WRONG_PIN = "12".repeat(32);

  @TempDir private Path folder;
  private Processes processes;
  private Processes.Command bridgeCommand;
  private SteadyRequests requests;
  private RelayJar relay;

  @BeforeEach
  void startRelay() throws Exception {
    requests = SteadyRequests.open();
    processes = new Processes(folder);
    relay = processes.startRelay();
    bridgeCommand =
        processes.command(
            "bridge", "--identity=" + folder.resolve("bridge"), "--service=" + requests.service());
  }

  @AfterEach
  void stop() throws Exception {
    processes.close();
    requests.close();
  }

  private BeaconProcess startBroker(Invitation invitation) throws IOException {
    return processes.startBroker(invitation.toText(), "--identity=" + folder.resolve("broker"));
  }

  private BridgeFolder bridgeFolder() throws Exception {
    return BridgeFolder.open(folder.resolve("bridge"), InstantSource.system());
  }

  private Invitation invite() throws Exception {
    return bridgeFolder()
        .invite(UUID.randomUUID().toString(), new TreeSet<>(), false, Duration.ofHours(1));
  }

  private static void assertServes(BeaconProcess broker) throws IOException {
    InetSocketAddress listen = broker.awaitReady().address();
    try (Socket caller = new Socket(listen.getAddress(), listen.getPort())) {
      caller.setSoTimeout(90_000);
      caller.getOutputStream().write("0\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(caller.getInputStream()).hasContent("done");
    }
  }

  @Test
  void aBridgePublishesOnlyOptionsThatHaveConnected() throws Exception {
    bridgeCommand.through(relay).startReady();
    bridgeCommand
        .start("--relay=127.0.0.1:" + relay.address().getPort(), "--relay-pin=" + WRONG_PIN)
        .awaitErr("no connection to relay");
    assertThat(invite().relay()).containsEntry("relay-pin", relay.readyLine().certificateSha256());
  }

  private String listed() {
    return Outcome.of("brokers", "--identity=" + folder.resolve("bridge")).out().strip();
  }

  private void awaitListed(String state) {
    Patience.until(Duration.ofMinutes(1), "the broker is " + state, () -> listed().endsWith(state));
  }

  private void addPin(String pin) throws Exception {
    Map<String, String> options = bridgeFolder().relay();
    options.merge("relay-pin", "," + pin, String::concat);
    bridgeFolder().setRelay(options);
  }

  /// On a busy host, the broker can answer that it is not done yet.
  private static Outcome reload(Path runtime, BeaconProcess broker) throws Exception {
    Outcome outcome;
    do {
      outcome = ReloadScript.run(runtime, broker.figures().pid());
    } while (outcome.err().contains("still waits"));
    return outcome;
  }

  @Test
  void aReloadBringsNewOptionsAndTheListSaysWhoHasThem(@TempDir Path runtime) throws Exception {
    bridgeCommand.through(relay).startReady();
    Processes.Command brokerCommand =
        processes.command(
            "broker", "--listen=127.0.0.1:0", "--identity=" + folder.resolve("broker"));
    BeaconProcess broker =
        brokerCommand
            .launchedBy(List.of("env", "RUNTIME_DIRECTORY=" + runtime))
            .startReady("--invite=" + InvitationFile.of(folder, invite().toText()));
    awaitListed("current");

    addPin(WRONG_PIN);
    assertThat(listed()).endsWith("old");
    assertThat(reload(runtime, broker)).isEqualTo(new Outcome(0, "", ""));
    assertThat(listed()).endsWith("current");

    // The bridge cannot write, so it issues nothing. Later, the broker needs no further signal.
    addPin("34".repeat(32));
    Path lock = folder.resolve("bridge/lock");
    Files.delete(lock);
    Files.createDirectory(lock);
    Outcome failed = reload(runtime, broker);
    assertThat(failed.exitCode()).isOne();
    assertThat(failed.err()).contains("has got no new certificate");
    assertServes(broker);
    Files.delete(lock);
    awaitListed("current");

    broker.kill();
    brokerCommand.start("--relay-pin=" + relay.readyLine().certificateSha256());
    awaitListed("own");
  }

  @Test
  void aBrokerKeepsItsOptionsUntilTheNewOnesWork() throws Exception {
    bridgeCommand.through(relay).startReady();
    Invitation invitation = invite();
    RelayJar next = processes.startRelay();
    String address = "127.0.0.1:" + next.address().getPort();
    String pin = next.readyLine().certificateSha256();
    // No bridge is there yet.
    Map<String, String> moved = Map.of("relay", address, "relay-pin", pin);
    bridgeFolder().setRelay(moved);

    BeaconProcess broker = startBroker(invitation);
    assertServes(broker);
    broker.kill();
    BeaconProcess again = startBroker(invitation);
    assertServes(again);

    relay.kill();
    bridgeCommand.through(next).start();
    again.awaitErr("the new relay options work");
    assertServes(again);
    assertThat(BrokerMembership.open(folder.resolve("broker"), null, Instant.now()).relay())
        .isEqualTo(moved);
  }
}
