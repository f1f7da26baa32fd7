package org.beaconrelay.app.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CountingService;
import org.beaconrelay.app.fixtures.InvitationFile;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The lines of `--log-level debug` at a bridge or broker.
@Tag("system")
final class DebugLogIT {
  private static final String DEBUG = "--log-level=debug";

  /// Finds a session id, an info_hash, a key or an invitation.
  private static final String SECRET = "[0-9a-fA-F]{16}|[A-Za-z0-9+/_-]{40}";

  @TempDir private Path folder;
  private Processes processes;
  private Processes.Command bridgeCommand;
  private final String relay = "127.0.0.1:" + StablePorts.next();
  private final int brokerPort = StablePorts.next();
  private CountingService service;

  @BeforeEach
  void startRelayAndService() throws IOException {
    service = new CountingService();
    processes = new Processes(folder);
    processes.command("relay", "--tls=off", "--listen=" + relay).startReady();
    bridgeCommand =
        processes.command(
            "bridge",
            "--relay=" + relay,
            "--relay-tls=off",
            identity(),
            "--service=app=" + service.address(),
            "--service=billing=" + service.address());
  }

  @AfterEach
  void stop() throws IOException {
    processes.close();
    service.close();
  }

  private String identity() {
    return "--identity=" + folder.resolve("bridge");
  }

  /// Starts a broker that may use only the service `app`.
  private BeaconProcess startBroker(String wanted, String... options) throws IOException {
    String invitation = Outcome.of("invite", "shop", "--services=app", identity()).out();
    String listen = "--listen=127.0.0.1:%d=%s".formatted(brokerPort, wanted);
    return processes
        .command("broker", "--invite=" + InvitationFile.of(folder, invitation), listen)
        .startReady(options);
  }

  private Socket call() throws IOException {
    return CountingService.connect(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), brokerPort));
  }

  /// The bridges that have got callers, in their order.
  private static List<String> chosenBy(BeaconProcess broker) {
    return Pattern.compile("gives a caller to (bridge \\w{8})")
        .matcher(broker.err())
        .results()
        .map(line -> line.group(1))
        .toList();
  }

  private static List<String> debugLines(BeaconProcess process) {
    return process.err().lines().filter(line -> line.contains("beacon: debug: ")).toList();
  }

  @Test
  void theBrokerExplainsAFailover() throws Exception {
    BeaconProcess firstBridge = bridgeCommand.startReady();
    BeaconProcess broker = startBroker("app", DEBUG);
    String first;
    int callerPort;
    try (Socket caller = call()) {
      assertThat(CountingService.answers(caller, 100)).isTrue();
      broker.awaitErr("gives a caller to ");
      first = chosenBy(broker).getFirst();
      callerPort = caller.getLocalPort();
      BeaconProcess secondBridge = bridgeCommand.startReady();
      firstBridge.kill();
      broker.awaitErr("the tunnel to %s through relay %s has ended: ".formatted(first, relay));
      try (Socket next = call()) {
        assertThat(CountingService.answers(next, 100)).isTrue();
      }
      broker.awaitErr("resets a connection: the other endpoint has ended it");
      broker.awaitErr("forgets " + first);
      assertThat(debugLines(secondBridge)).isEmpty();
    }

    String second = chosenBy(broker).getLast();
    String log = String.join("\n", debugLines(broker));
    assertThat(second).isNotEqualTo(first);
    assertThat(log)
        .containsSubsequence(
            "dials relay %s for any bridge".formatted(relay),
            "has a tunnel to %s through relay %s: ".formatted(first, relay),
            "gives a caller to %s (ready, connections: 0)".formatted(first),
            "the tunnel to " + first,
            "gives a caller to " + second,
            "gives up %s, because only other bridges answer".formatted(first))
        .contains("a connection waits for another tunnel", "has found " + second)
        .doesNotContain(":" + callerPort)
        .doesNotContainPattern(SECRET);
  }

  @Test
  void theBridgeExplainsARefusal() throws Exception {
    BeaconProcess bridge = bridgeCommand.startReady(DEBUG);
    startBroker("billing");

    try (Socket caller = call()) {
      bridge.awaitErr("refuses a connection");
      String log = String.join("\n", debugLines(bridge));
      assertThat(log)
          .containsSubsequence(
              "relay %s has paired a link".formatted(relay),
              "admits broker shop through relay %s: services: app".formatted(relay),
              "broker shop begins a session",
              "refuses a connection of broker shop to the service \"billing\": the broker may not"
                  + " use this service")
          .doesNotContain(":" + caller.getLocalPort())
          .doesNotContainPattern(SECRET);
    }
  }
}
