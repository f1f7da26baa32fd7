package org.beaconrelay.app.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StandInStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// A snapshot of the store is restored that is older than a bridge, as in docs/procedures.md.
@Tag("system")
final class RestoreIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String REGISTER = "/v1/beacon/data/identity/bridges";

  @TempDir private Path folder;
  @AutoClose private final StandInStore store = new StandInStore(null);
  @AutoClose private CountingService service;
  private Processes processes;
  private Processes.Command bridgeCommand;
  private BeaconProcess bridge;
  private InetSocketAddress broker;
  private Runnable restore;

  @BeforeEach
  void startABridgeAfterASnapshot() throws Exception {
    store.start("127.0.0.1", StandInStore.Role.ACTIVE);
    service = new CountingService();
    processes = new Processes(folder);
    run("store create --format=2");
    bridgeCommand =
        processes
            .command("bridge", address(), "--service=" + service.address())
            .with("--store-token-file=" + giveToken("newer"))
            .through(processes.startRelay());
    bridge = bridgeCommand.startReady();
    broker =
        processes.startBroker(run("invite app").out(), "--wait-timeout=3s").awaitReady().address();
    stopBridge();
    restore = store.snapshot();
    awaitRegistration(() -> bridge = bridgeCommand.startReady());
    Patience.until(PATIENCE, "the broker is served", this::isServed);
  }

  @AfterEach
  void stop() {
    processes.close();
  }

  private String address() {
    return "--identity-store=http://127.0.0.1:" + store.port;
  }

  private Outcome run(String command) {
    return Outcome.of(
        Map.of("BAO_TOKEN", "operator"), new byte[0], (command + " " + address()).split(" "));
  }

  private Path giveToken(String token) throws IOException {
    return Files.writeString(folder.resolve("token"), token);
  }

  private void stopBridge() throws InterruptedException {
    bridge.terminate();
    bridge.awaitExitCode();
  }

  private void awaitRegistration(Executable cause) {
    store.audit.clear();
    assertDoesNotThrow(cause);
    Patience.until(
        PATIENCE, "the bridge registers", () -> store.audit.contains("POST " + REGISTER));
  }

  /// After it has registered, a bridge reads the list and then looks for its report, once. With a
  /// restore between these two reads, it would report a version that the store no longer has. The
  /// trust model states that limit.
  private void awaitCheckOfReport() {
    Patience.until(
        PATIENCE,
        "the bridge looks for its report",
        () -> {
          List<String> requests = List.copyOf(store.audit);
          return requests.lastIndexOf("GET " + REGISTER) > requests.indexOf("POST " + REGISTER);
        });
  }

  private boolean isServed() {
    try (Socket caller = CountingService.connect(broker)) {
      return CountingService.answers(caller, 1);
    } catch (IOException _) {
      return false;
    }
  }

  @Test
  void aBridgeThatReachesTheStoreRegistersAgain() throws Exception {
    awaitCheckOfReport();
    awaitRegistration(restore::run);
    bridge.signal("STOP");

    Outcome revoked = run("revoke app --wait=1s");

    assertThat(revoked.exitCode()).isOne();
    assertThat(revoked.err()).contains("have not confirmed", "/" + bridge.figures().pid());
  }

  @Test
  void aBridgeThatHasLostItsTokenServesNobodyAfterAStopAndAStart() throws Exception {
    giveToken(StandInStore.EXPIRED_TOKEN);
    bridge.awaitErr("answers 403");
    restore.run();
    assertThat(isServed()).as("the limit in the trust model").isTrue();

    stopBridge();
    bridge = bridgeCommand.start();
    bridge.awaitErr("This bridge waits");
    assertThat(isServed()).isFalse();

    awaitRegistration(() -> giveToken("replaced"));
    Patience.until(PATIENCE, "the broker is served", this::isServed);
    assertThat(run("revoke app --wait=1m").err())
        .contains("have confirmed", "/" + bridge.figures().pid());
    assertThat(isServed()).isFalse();
  }
}
