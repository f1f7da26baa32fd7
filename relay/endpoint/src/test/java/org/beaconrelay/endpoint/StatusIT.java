package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.dial.Relays;
import org.beaconrelay.endpoint.status.PeerStatus;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The status and messages when a relay or a service is lost and comes back.
@ExtendWith(LeakCheck.class)
final class StatusIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int POOL = 100;

  private static Broker.Settings brokerWithReadyTunnel(RelayFixture relay, Duration waitTimeout) {
    Broker.Settings usual = EndpointFixture.broker(List.of(relay.address()), relay.trust());
    return EndpointFixture.brokerSettings(
        usual.route().relays(),
        usual.route().trust(),
        usual.identity(),
        usual.listen(),
        waitTimeout,
        /* dialsAhead= */ true,
        usual.maxConnections());
  }

  private static Bridge startBridge(RelayFixture relay, HostPort service, RecordingObserver said)
      throws IOException {
    Bridge bridge =
        Bridge.start(
            EndpointFixture.bridge(List.of(relay.address()), relay.trust(), service, 1), said);
    bridge.checkServices();
    return bridge;
  }

  private static void awaitFault(Bridge bridge, String start) {
    Patience.until(PATIENCE, "fault: " + start, () -> bridge.status().fault().startsWith(start));
  }

  /// Reports it once, not once for each link.
  @Test
  @Tag("slow")
  void reportsALostRelayOnceAndItsReturn() throws Exception {
    int port = StablePorts.next();
    RelayFixture first = RelayFixture.startAt(port, false);
    String relay = "relay 127.0.0.1:" + port;
    try (TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            EndpointFixture.of(
                EndpointFixture.bridge(
                    List.of(first.address()), first.trust(), service.address(), POOL),
                brokerWithReadyTunnel(first, Duration.ofSeconds(1)))) {
      rig.bridge.checkServices();
      first.awaitWaitingLinks(POOL);
      Patience.until(PATIENCE, "a tunnel", () -> rig.broker.status().tunnels() == 1);
      Patience.until(PATIENCE, "a usable bridge", () -> rig.bridge.status().fault().isEmpty());
      // The broker counts a tunnel before it counts the bridge as connected.
      Patience.until(PATIENCE, "a usable broker", () -> rig.broker.status().fault().isEmpty());
      // The relay counts a link before the bridge has read its WAITING.
      Patience.until(PATIENCE, "a full pool", () -> rig.bridge.status().waitingLinks() == POOL);
      rig.brokerSaid.forgetChanges(); // a slow start is reported as "no connection" too
      first.close();
      rig.bridgeSaid.awaitChange("no connection to %s: ".formatted(relay));
      rig.brokerSaid.awaitChange("no connection to %s: ".formatted(relay));
      rig.brokerSaid.awaitChange("no connection to bridge: ");
      awaitFault(rig.bridge, "no connection to " + relay);
      assertThat(rig.broker.status().fault()).startsWith("no connection to " + relay);
      try (RelayFixture second = RelayFixture.startAt(port, false)) {
        second.awaitWaitingLinks(POOL);
        rig.brokerSaid.awaitChange("connected to bridge again after ");
        rig.bridgeSaid.awaitChange("connected to %s again after ".formatted(relay));
        Patience.until(PATIENCE, "usable again", () -> rig.broker.status().fault().isEmpty());
        assertThat(rig.bridgeSaid.changes())
            .filteredOn(change -> change.contains(relay))
            .hasSize(3);
      }
    }
  }

  @Test
  @Tag("slow")
  void reportsAServiceThatIsStartedLater() throws Exception {
    TestServer gone = TestServer.startAt(StablePorts.next(), TestServer::echo);
    gone.close();
    HostPort address = gone.address();
    RecordingObserver said = new RecordingObserver();
    try (RelayFixture relay = RelayFixture.start(false);
        Bridge bridge = startBridge(relay, address, said)) {
      said.awaitReady();
      said.awaitChange("no connection to service %s: connection refused".formatted(address));
      awaitFault(bridge, "no connection to service ");
      try (TestServer _ = TestServer.startAt(address.port(), TestServer::echo)) {
        said.awaitChange("connected to service %s after ".formatted(address));
        assertThat(bridge.status().fault()).isEmpty();
      }
    }
  }

  /// Simple services do not survive a connection that is closed at once.
  @Test
  void checksAServiceOnTheSameHostWithoutConnecting() throws Exception {
    RecordingObserver said = new RecordingObserver();
    try (RelayFixture relay = RelayFixture.start(false);
        TestServer service = TestServer.start(TestServer::echo);
        Bridge _ = startBridge(relay, service.address(), said)) {
      said.awaitReady();
      said.awaitChange("connected to service %s".formatted(service.address()));
      assertThat(service.accepted()).isZero();
    }
  }

  /// Its backlog is full, because it accepts nothing.
  @Test
  @Tag("slow")
  void reportsAServiceThatHangs() throws Exception {
    List<Socket> clients = new ArrayList<>();
    try (ServerSocket hanging = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      for (int i = 0; i < 2; i++) {
        clients.add(new Socket(hanging.getInetAddress(), hanging.getLocalPort()));
      }
      RecordingObserver said = new RecordingObserver();
      HostPort address = new HostPort("127.0.0.1", hanging.getLocalPort());
      try (RelayFixture relay = RelayFixture.start(false);
          Bridge _ = startBridge(relay, address, said)) {
        said.awaitChange("no connection to service %s: no answer in time".formatted(address));
      }
    } finally {
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  /// The relay knows at once that no bridge waits. The wait timeout is much longer.
  @Test
  void saysSoonThatNoBridgeWaits() throws Exception {
    RecordingObserver said = new RecordingObserver();
    try (RelayFixture relay = RelayFixture.start(false);
        TestServer service = TestServer.start(TestServer::echo);
        Broker broker = Broker.start(brokerWithReadyTunnel(relay, Duration.ofMinutes(10)), said)) {
      String lost = "no connection to bridge: no bridge waits at the relay. Check that it runs";
      said.awaitChange(lost);
      assertThat(broker.status().fault()).startsWith(lost);
      assertThat(broker.status().relays()).allMatch(PeerStatus::isConnected);
      try (Bridge _ = startBridge(relay, service.address(), new RecordingObserver())) {
        said.awaitChange("connected to bridge after ");
        assertThat(broker.status().fault()).isEmpty();
      }
    }
  }

  @Test
  void namesTheMissingRelay() throws Exception {
    try (ClosedPort nowhere = new ClosedPort();
        Broker broker =
            Broker.start(
                EndpointFixture.broker(List.of(nowhere.address()), new RelayTrust.Plain()),
                new RecordingObserver())) {
      String missing = "no connection to relay " + nowhere.address();
      assertThat(broker.responds(PATIENCE)).isTrue();
      assertThat(broker.status().fault()).isEqualTo(missing + " yet");
      InetSocketAddress address = broker.address();
      try (Socket _ = new Socket(address.getAddress(), address.getPort())) {
        Patience.until(
            PATIENCE,
            "the reason",
            () -> broker.status().fault().equals(missing + ": connection refused"));
      }
    }
  }

  @Test
  void listsARelayWhoseNameHasNoAddress() {
    Relays relays =
        new Relays(
            new RelayRoute(
                List.of(new HostPort("gone", 1), new HostPort("127.0.0.1", 1)),
                Map.of(),
                new RelayTrust.Plain()),
            new RecordingObserver(),
            host -> {
              if (host.equals("gone")) {
                throw new UnknownHostException();
              }
              return List.of(InetAddress.ofLiteral(host));
            });
    assertThat(relays.lookUp()).hasSize(1);
    assertThat(relays.status())
        .extracting(PeerStatus::fault)
        .containsExactly(
            "no connection to relay 127.0.0.1:1 yet",
            "no connection to relay gone:1: no such host, or DNS fails");
  }

  @Test
  void listsEachRelayWhileANameIsLookedUp() {
    AtomicReference<Relays> relays = new AtomicReference<>();
    AtomicBoolean dnsWorks = new AtomicBoolean();
    List<PeerStatus> duringLastName = new ArrayList<>();
    relays.set(
        new Relays(
            new RelayRoute(
                List.of(new HostPort("a", 1), new HostPort("b", 1)),
                Map.of(),
                new RelayTrust.Plain()),
            new RecordingObserver(),
            host -> {
              if (!dnsWorks.get()) {
                throw new UnknownHostException();
              }
              if (host.equals("b")) {
                duringLastName.addAll(relays.get().status());
              }
              return List.of(InetAddress.getLoopbackAddress());
            }));
    relays.get().lookUp();
    dnsWorks.set(true);
    relays.get().lookUp();
    assertThat(duringLastName)
        .extracting(PeerStatus::fault)
        .containsExactly(
            "no connection to relay a:1 yet",
            "no connection to relay b:1: no such host, or DNS fails");
    assertThat(relays.get().status()).hasSize(2);
  }
}
