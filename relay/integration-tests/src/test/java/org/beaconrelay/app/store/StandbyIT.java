package org.beaconrelay.app.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CheckResult;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.InvitationFile;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.StandInStore;
import org.beaconrelay.testing.StandInStore.Role;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Commands and a bridge that know only a standby of a [StandInStore].
@Timeout(180)
@Tag("system")
final class StandbyIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String ACTIVE = "127.0.0.2";
  private static final String STANDBY = "127.0.0.3";

  @TempDir private Path folder;
  private final StandInStore store = new StandInStore(null);
  private final int admin = StablePorts.next();
  private StandInStore.Node standby;

  @BeforeEach
  void start() throws IOException {
    store.start(ACTIVE, Role.ACTIVE);
    standby = store.start(STANDBY, Role.STANDBY);
    Files.writeString(folder.resolve("token"), "token");
  }

  @AfterEach
  void stop() {
    store.close();
  }

  private List<String> at(String node, List<String> first, String... more) {
    return Stream.of(
            first,
            List.of(more),
            List.of(
                "--identity-store=http://%s:%d".formatted(node, store.port),
                "--store-token-file=" + folder.resolve("token")))
        .flatMap(List::stream)
        .toList();
  }

  private Outcome succeed(String node, String... arguments) {
    Outcome outcome = Outcome.of(at(node, List.of(arguments)).toArray(String[]::new));
    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    return outcome;
  }

  private String status() {
    return Outcome.of("status", "--admin=127.0.0.1:" + admin).out();
  }

  private BeaconProcess startBroker(String name) throws IOException {
    String invitation = succeed(STANDBY, "invite", name).out();
    return BeaconProcess.start(
        List.of(),
        folder,
        List.of(
            "broker", "--invite=" + InvitationFile.of(folder, invitation), "--listen=127.0.0.1:0"));
  }

  @Test
  void anImportWorks() throws Exception {
    Path directory = folder.resolve("bridge");
    String infoHash = BridgeFolder.openOrCreate(directory, InstantSource.system()).infoHash();
    assertThat(succeed(STANDBY, "store", "import", directory.toString(), "--format=2").out())
        .contains(infoHash);
    assertThat(succeed(STANDBY, "brokers").err()).contains("may be a standby's old copy");
    assertThat(succeed(ACTIVE, "brokers").err()).doesNotContain("old copy");
  }

  @Test
  void revocationsHoldWhileItLagsAndWhenItIsCutOff() throws Exception {
    succeed(STANDBY, "store", "create", "--format=2");
    try (CountingService service = new CountingService();
        RelayJar relay = RelayJar.readyWithTls(folder)) {
      List<String> options =
          List.of(
              "--relay=127.0.0.1:" + relay.address().getPort(),
              "--relay-pin=" + relay.readyLine().certificateSha256(),
              "--service=" + service.address(),
              "--admin=127.0.0.1:" + admin,
              // A bridge reads every 4 s. The rest is for a busy host, until the standby is cut
              // off.
              "--store-max-age=15s");
      String[] more = options.toArray(String[]::new);
      try (BeaconProcess bridge =
          BeaconProcess.start(List.of(), folder, at(STANDBY, List.of("bridge"), more))) {
        bridge.awaitReady();
        revokeTwice(bridge, more);
        assertThat(status())
            .containsPattern("\nproblem +the list of brokers .* may have lost its cluster");
      }
    }
  }

  private void revokeTwice(BeaconProcess bridge, String[] options) throws Exception {
    try (BeaconProcess first = startBroker("first");
        BeaconProcess second = startBroker("second");
        Socket ofFirst = CountingService.connect(first.awaitReady().address());
        Socket ofSecond = CountingService.connect(second.awaitReady().address())) {
      assertThat(CountingService.answers(ofFirst, 1)).isTrue();
      assertThat(succeed(STANDBY, "revoke", "first", "--wait=1m").err()).contains("have confirmed");
      assertThat(CountingService.answers(ofFirst, 1)).isFalse();
      assertThat(CountingService.answers(ofSecond, 1)).isTrue();
      bridge.awaitErr("tests its copy of the list with a write");

      standby.cut();
      Outcome unconfirmed =
          Outcome.of(at(ACTIVE, List.of("revoke", "second", "--wait=0s")).toArray(String[]::new));
      assertThat(unconfirmed.exitCode()).isOne();
      assertThat(unconfirmed.err()).contains("have not confirmed", "at most until");
      // Before access ends, because the check waits 10 s for a bridge that is not ready.
      Patience.until(PATIENCE, "the list is old", () -> status().contains(" s old, so "));
      Outcome check =
          Outcome.of(at(STANDBY, List.of("check", "--json"), options).toArray(String[]::new));
      assertThat(CheckResult.of(check).hops("fail")).contains("store", "list-age");
      Patience.until(PATIENCE, "access ends", () -> !CountingService.answers(ofSecond, 1));
    }
  }
}
