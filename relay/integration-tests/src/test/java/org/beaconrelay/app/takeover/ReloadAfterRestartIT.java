package org.beaconrelay.app.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.ReloadScript;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Reloads of a bridge before, during and after a take-over.
@Tag("system")
final class ReloadAfterRestartIT extends TakeOverFixture {
  private static final String STOPPING = "stopping the earlier process";

  private CountingService service;
  private Path config;

  @BeforeEach
  void startRelayAndService() throws IOException {
    service = new CountingService();
    config = folder.resolve("bridge.conf");
    startReady("relay");
  }

  @AfterEach
  void stopService() throws IOException {
    service.close();
  }

  /// @param more further lines
  private void write(String names, String... more) throws IOException {
    Stream<String> services =
        Stream.of(names.split(" ", -1)).map(name -> "service=" + name + "=" + service.address());
    Files.write(config, Stream.concat(services, Stream.of(more)).toList());
  }

  private BeaconProcess startBridge(String... more) throws IOException {
    List<String> common = List.of("--config", config.toString(), "--drain-timeout", "1s");
    return start("bridge", Stream.concat(common.stream(), Stream.of(more)).toArray(String[]::new));
  }

  private BeaconProcess replaceBridge(String... more) throws Exception {
    BeaconProcess bridge = startBridge(more);
    bridge.awaitReady();
    return bridge;
  }

  private Outcome reload(BeaconProcess bridge) throws Exception {
    return ReloadScript.run(folder.resolve("run-bridge"), bridge.figures().pid());
  }

  private void assertReloads(BeaconProcess bridge, String names) throws Exception {
    write(names);
    assertThat(reload(bridge)).isEqualTo(new Outcome(0, "", ""));
  }

  private Socket callB() throws IOException {
    startReady("broker", "--listen", "127.0.0.1:%d=b".formatted(brokerPort));
    Socket caller = CountingService.connect(new InetSocketAddress(LOOPBACK, brokerPort));
    assertThat(CountingService.answers(caller, 1)).isTrue();
    return caller;
  }

  @Test
  void aReplacedProcessEndsWhenAReloadWithdrawsWhatAnEarlierOneHasAdded() throws Exception {
    write("a");
    BeaconProcess first = replaceBridge();
    assertReloads(first, "a b");
    try (Socket open = callB()) {
      BeaconProcess next = replaceBridge();
      assertReloads(next, "a b c");
      assertReloads(next, "b a");
      assertThat(next.err()).doesNotContain(STOPPING);
      assertThat(CountingService.answers(open, 1)).isTrue();

      assertReloads(next, "a");
      assertReloads(next, "a c");

      assertEnds(first);
      assertThat(CountingService.answers(open, 1)).isFalse();
      next.awaitErr("the change of --service withdraws access");
      assertThat(next.err()).as("a second signal would end the drain").containsOnlyOnce(STOPPING);
    }
  }

  @Test
  void aProcessThatNoReloadCouldFindEndsAtTheRestart() throws Exception {
    write("b");
    BeaconProcess first = replaceBridge();
    Files.createDirectory(folder.resolve("run-bridge/.finishing." + first.figures().pid()));
    try (Socket open = callB()) {
      replaceBridge().awaitErr("cannot record the earlier process");

      assertEnds(first);
      assertThat(CountingService.answers(open, 1)).isFalse();
    }
  }

  @Test
  void duringATakeOverTheOldProcessRefusesAndTheNewOneWaits() throws Exception {
    int port = StablePorts.next();
    write("a");
    BeaconProcess first = replaceBridge();
    Files.writeString(config, "service=a=127.0.0.1:" + port);
    BeaconProcess next = startBridge();
    next.awaitErr("connection refused");

    write("a b");
    assertThat(reload(first).err()).contains("another one takes over");
    next.hangUp();
    first.kill();

    next.awaitReady();
    Patience.until(PATIENCE, "the reload", () -> next.err().contains("connected to service b="));
    assertReloads(next, "a b"); // answers when the one before is complete
    callB().close();
  }

  @Test
  void invitationsKnowAServiceOnceTheReloadHasSucceeded() throws Exception {
    Path identity = folder.resolve("identity");
    write("a");
    BeaconProcess bridge = replaceBridge("--identity", identity.toString());
    BridgeFolder saved = BridgeFolder.open(identity, InstantSource.system());

    write("b", "service=a=127.0.0.1:" + StablePorts.next());
    assertThat(reload(bridge).err()).contains("\"service\": no connection to service a=");
    assertThat(saved.offered()).containsExactly("a");

    assertReloads(bridge, "a b");
    assertThat(saved.offered()).containsExactly("a", "b");
  }
}
