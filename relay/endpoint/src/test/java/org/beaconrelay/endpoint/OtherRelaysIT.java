package org.beaconrelay.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.beaconrelay.endpoint.EndpointFixture.IDENTITIES;
import static org.beaconrelay.endpoint.EndpointFixture.WAIT;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.SelfSigned;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.LateNotice;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.status.PeerStatus;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A running bridge and broker change their relays and pins. Both relays demand a proof, and each
/// has its own pin.
final class OtherRelaysIT {
  private static final String WRONG_PIN = "0".repeat(64);

  private final HostPort dead = new HostPort("127.0.0.1", StablePorts.next());
  private final String firstPin = Sha256.of(RelayFixture.certificate().certificate());
  private String secondPin;
  private RelayFixture first;
  private RelayFixture second;
  private TestServer service;
  private EndpointFixture rig;

  @BeforeEach
  void start() throws Exception {
    KeyedCertificate other = SelfSigned.make("other", List.of("127.0.0.1"), InstantSource.system());
    secondPin = Sha256.of(other.certificate());
    first = RelayFixture.start(true);
    second = RelayFixture.withCertificate(other);
    service = TestServer.start(TestServer::echo);
    rig = EndpointFixture.start(first, service);
  }

  @AfterEach
  void close() throws IOException {
    rig.close();
    service.close();
    second.close();
    first.close();
  }

  private static RelayRoute route(List<HostPort> relays, String... pins) {
    return new RelayRoute(relays, Map.of(), new RelayTrust.Pins(Set.of(pins)));
  }

  private RelayRoute both(String... pins) {
    return route(List.of(first.address(), second.address()), pins);
  }

  private static void change(Endpoint endpoint, RelayRoute next) throws Exception {
    try (Change change = new Change()) {
      if (endpoint instanceof Broker broker) {
        broker.prepareRelays(next, broker.wantedListeners(), change);
      } else {
        ((Bridge) endpoint).prepareRelays(next, change);
      }
      change.commit();
    }
  }

  private static void assertAnswers(Socket caller) throws IOException {
    caller.getOutputStream().write("question".getBytes(US_ASCII));
    assertThat(caller.getInputStream().readNBytes(8)).isEqualTo("question".getBytes(US_ASCII));
  }

  private void awaitTunnelsOnlyThrough(RelayFixture... relays) {
    Set<String> names =
        Stream.of(relays).map(relay -> relay.address().toString()).collect(Collectors.toSet());
    Patience.until(
        WAIT,
        "tunnels lead through " + names,
        () ->
            rig.broker.status().relayTunnels().keySet().stream()
                .map(PeerStatus.Peer::name)
                .collect(Collectors.toSet())
                .equals(names));
  }

  private static List<String> relaysOf(Endpoint endpoint) {
    return endpoint.status().relays().stream().map(relay -> relay.peer().name()).toList();
  }

  private void addSecondRelay() throws Exception {
    change(rig.bridge, both(firstPin, secondPin));
    second.awaitWaitingLinks(2);
    change(rig.broker, both(firstPin, secondPin));
    awaitTunnelsOnlyThrough(first, second);
  }

  @Test
  void anAddedRelayLeavesTheOpenTunnelAlone() throws Exception {
    try (Socket caller = rig.call()) {
      assertAnswers(caller);
      addSecondRelay();
      assertAnswers(caller);
      assertThat(first.pairs()).isOne();
    }
  }

  @Test
  void aBridgeLeavesTheRelayOfAWithdrawnPin() throws Exception {
    try (Socket caller = rig.call()) {
      assertAnswers(caller);
      addSecondRelay();
      change(rig.bridge, both(secondPin));
      assertThat(rig.bridge.relays().accepting()).doesNotContain(first.address());
      awaitTunnelsOnlyThrough(second);
      Patience.until(WAIT, "the bridge has left", () -> rig.bridge.status().waitingLinks() == 2);
      assertAnswers(caller);
    }
  }

  @Test
  void aBridgeLeavesARemovedRelay() throws Exception {
    change(rig.bridge, route(List.of(second.address()), firstPin, secondPin));
    assertThat(relaysOf(rig.bridge)).containsExactly(second.address().toString());
    second.awaitWaitingLinks(2);
    first.awaitOpenLinks(0);
  }

  @Test
  void aBrokerMovesItsConnectionsToAnotherRelay() throws Exception {
    change(rig.bridge, both(firstPin, secondPin));
    second.awaitWaitingLinks(2);
    try (Socket caller = rig.call()) {
      assertAnswers(caller);
      change(rig.broker, route(List.of(second.address()), firstPin, secondPin));
      assertAnswers(caller);
      awaitTunnelsOnlyThrough(second);
      assertAnswers(caller);
      assertThat(relaysOf(rig.broker)).containsExactly(second.address().toString());
      assertThat(rig.bridgeSaid.problems()).isEmpty();
      assertThat(rig.brokerSaid.problems()).isEmpty();
    }
  }

  @Test
  void refusesRelaysThatDoNotWork() throws Exception {
    try (Socket caller = rig.call()) {
      assertAnswers(caller);
      for (Endpoint endpoint : List.of(rig.bridge, rig.broker)) {
        assertThatThrownBy(() -> change(endpoint, route(List.of(first.address(), dead), WRONG_PIN)))
            .hasMessageContainingAll("but the pin is " + WRONG_PIN, dead + ": connection refused");
        assertThat(relaysOf(endpoint)).containsExactly(first.address().toString());
        assertThat(endpoint.status().problems()).isZero();
      }
      assertThatThrownBy(() -> change(rig.broker, route(List.of(second.address()), secondPin)))
          .hasMessageContaining("no bridge waits there");
      assertAnswers(caller);
    }
  }

  @Test
  void aBrokerKeepsABridgeForEachServiceThatWorks() throws Exception {
    RelayRoute onlyFirst = route(List.of(first.address()), firstPin, secondPin);
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    List<Listener> withoutDb = rig.broker.wantedListeners();
    try (Bridge other =
        Bridge.start(
            EndpointFixture.bridgeSettings(
                List.of(second.address()),
                onlyFirst.trust(),
                IDENTITIES.bridgeIdentity(),
                List.of(new NamedService("db", new ServiceAddress.Tcp(service.address()))),
                null,
                2,
                1_000),
            new RecordingObserver())) {
      second.awaitWaitingLinks(2);
      try (Change change = new Change()) {
        rig.broker.prepareRelays(both(firstPin, secondPin), rig.broker.wantedListeners(), change);
        rig.broker.prepareListeners(
            List.of(withoutDb.getFirst(), new Listener(any, "db")),
            SocketAccess.DEFAULT,
            WAIT,
            change);
        change.commit();
      }
      InetSocketAddress db = (InetSocketAddress) rig.broker.listeners().getLast().address();
      try (Socket caller = rig.call();
          Socket ofDb = new Socket(db.getAddress(), db.getPort())) {
        assertAnswers(caller);
        assertAnswers(ofDb);
        Patience.until(
            WAIT,
            "the status has the service",
            () -> rig.broker.status().bridges().stream().anyMatch(each -> each.reaches("db")));

        assertThatThrownBy(() -> change(rig.broker, onlyFirst))
            .hasMessageContaining("no bridge there offers the service \"db\"");
        try (Change aborted = new Change()) {
          rig.broker.prepareRelays(onlyFirst, withoutDb, aborted);
        }

        change(other, both(firstPin, secondPin));
        Patience.until(
            WAIT, "it waits there", () -> other.relays().accepting().contains(first.address()));
        change(rig.broker, onlyFirst);
        awaitTunnelsOnlyThrough(first);
        assertAnswers(caller);
        assertAnswers(ofDb);
      }
    }
  }

  @Test
  void oneWorkingRelayIsEnough() throws Exception {
    change(rig.bridge, route(List.of(dead, first.address()), firstPin));
    assertThat(relaysOf(rig.bridge)).hasSize(2);
  }

  @Test
  void aSearchForACertificateContinuesWithMendedRelays() throws Exception {
    try (TestServer hanging = TestServer.start(socket -> socket.getInputStream().readAllBytes());
        Broker broker =
            Broker.start(
                EndpointFixture.broker(List.of(hanging.address()), both(WRONG_PIN).trust()),
                new RecordingObserver())) {
      change(broker, route(List.of(hanging.address(), dead), WRONG_PIN)); // none works now either
      FutureTask<byte[]> search =
          new FutureTask<>(
              () -> broker.enroller().certify(IDENTITIES.brokerIdentity(), () -> new byte[1]));
      Thread thread = Thread.ofVirtual().start(search);
      Patience.until(WAIT, "it searches", () -> hanging.accepted() > 0);
      LateNotice.send(broker.enroller());
      Patience.until(WAIT, "it begins again", () -> hanging.accepted() > 1 || search.isDone());
      assertThat(search).isNotDone();
      change(broker, route(List.of(first.address()), firstPin));
      Patience.until(WAIT, "it meets the bridge", () -> first.pairs() > 0);
      thread.interrupt();
      thread.join();
    }
  }
}
