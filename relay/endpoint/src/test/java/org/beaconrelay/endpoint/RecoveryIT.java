package org.beaconrelay.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.dial.Relays;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.Seeded;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.TestHostNames;
import org.beaconrelay.testing.TestLink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Endpoints recover when relays, bridges and addresses fail and return.
@ExtendWith({LeakCheck.class, Seeded.class})
@Tag("slow")
final class RecoveryIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static void assertCarries(EndpointFixture rig) throws IOException {
    try (Socket caller = rig.call()) {
      assertAnswers(caller);
    }
  }

  private static void assertAnswers(Socket caller) throws IOException {
    caller.getOutputStream().write("question".getBytes(US_ASCII));
    assertThat(caller.getInputStream().readNBytes(8)).isEqualTo("question".getBytes(US_ASCII));
  }

  private static InetSocketAddress at(RelayFixture relay) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), relay.port());
  }

  private static InfoHash infoHash() {
    return EndpointFixture.IDENTITIES.bridgeIdentity().infoHash();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reconnectsToARestartedRelay(boolean tls) throws Exception {
    int port = StablePorts.next();
    RelayFixture first = RelayFixture.startAt(port, tls);
    try (TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = EndpointFixture.start(first, service)) {
      assertCarries(rig);
      first.close();
      rig.bridgeSaid.awaitProblem("relay 127.0.0.1:%d: ".formatted(port));
      try (RelayFixture second = RelayFixture.startAt(port, tls)) {
        second.awaitWaitingLinks(2);
        assertCarries(rig);
      }
    }
  }

  @Test
  void aCallerSurvivesARelayRestartWhileItWaits() throws Exception {
    int port = StablePorts.next();
    RelayFixture first = RelayFixture.startAt(port, true);
    try (TestServer service = TestServer.start(TestServer::echo);
        Broker broker =
            Broker.start(
                EndpointFixture.broker(List.of(first.address()), first.trust()),
                new RecordingObserver());
        Socket caller = new Socket(broker.address().getAddress(), broker.address().getPort())) {
      first.awaitWaitingLinks(1); // the broker's
      first.close();
      try (RelayFixture second = RelayFixture.startAt(port, true);
          Bridge _ =
              Bridge.start(
                  EndpointFixture.bridge(
                      List.of(second.address()), second.trust(), service.address(), 1),
                  new RecordingObserver())) {
        assertAnswers(caller);
        broker.close();
      }
    }
  }

  @Test
  void anotherBridgeTakesOver() throws Exception {
    try (RelayFixture relay = RelayFixture.start(true);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = EndpointFixture.start(relay, service);
        Socket running = rig.call()) {
      assertAnswers(running);
      RecordingObserver said = new RecordingObserver();
      try (Bridge _ =
          Bridge.start(
              EndpointFixture.bridge(List.of(relay.address()), relay.trust(), service.address(), 1),
              said)) {
        said.awaitReady();
        rig.bridge.close();
        for (int i = 0; i < 10; i++) {
          assertCarries(rig);
        }
      }
    }
  }

  @Test
  void skipsASilentLinkOfTheSameHash() throws Exception {
    try (RelayFixture relay = RelayFixture.withoutProof();
        TestLink stale = TestLink.announce(at(relay), Role.BRIDGE, infoHash());
        TestServer service = TestServer.start(TestServer::echo)) {
      stale.awaitWaiting();
      try (EndpointFixture rig = EndpointFixture.start(relay, service, 1)) {
        relay.awaitWaitingLinks(2);
        assertCarries(rig);
      }
    }
  }

  @Test
  void aLinkThatEndsDuringTheHandshakeIsNoRejectedBroker() throws Exception {
    try (RelayFixture relay = RelayFixture.withoutProof();
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = EndpointFixture.start(relay, service, 1)) {
      try (TestLink broker = TestLink.announce(at(relay), Role.BROKER, infoHash())) {
        broker.awaitPaired();
      }
      rig.bridgeSaid.awaitProblem("the handshake with a broker did not finish: ");
    }
  }

  /// Anyone who knows the info_hash can occupy the bridge's links, but only for a short time.
  @Test
  void aBrokerReachesTheBridgeDespiteStrangers() throws Exception {
    try (RelayFixture relay = RelayFixture.withoutProof();
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = EndpointFixture.start(relay, service, 1)) {
      for (int i = 0; i < 5; i++) {
        try (TestLink stranger = TestLink.announce(at(relay), Role.BROKER, infoHash())) {
          stranger.awaitPaired();
          stranger.send("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
          rig.bridgeSaid.awaitProblem("rejected a broker: ");
        }
      }
      assertCarries(rig);
      assertCarries(rig);
    }
  }

  /// A dead paired link costs one attempt.
  @Test
  void aCallerGetsAnotherBridgeIfTheFirstIsDead() throws Exception {
    try (RelayFixture relay = RelayFixture.withoutProof();
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = EndpointFixture.start(relay, service, 1);
        TestLink dying = TestLink.announce(at(relay), Role.BRIDGE, infoHash())) {
      dying.awaitWaiting(); // the newest, so that the caller gets it
      try (Socket caller = rig.call()) {
        dying.awaitPaired();
        dying.reset();
        assertAnswers(caller);
      }
    }
  }

  @Test
  void oneOfTwoRelaysMayBeDead() throws Exception {
    TestServer dead = TestServer.startAt(StablePorts.next(), TestServer::echo);
    dead.close();
    try (RelayFixture relay = RelayFixture.start(true);
        TestServer service = TestServer.start(TestServer::echo)) {
      List<HostPort> relays =
          List.of(dead.address(), new HostPort(TestHostNames.UNKNOWN, 443), relay.address());
      try (EndpointFixture rig =
          EndpointFixture.of(
              EndpointFixture.bridge(relays, relay.trust(), service.address(), 2),
              EndpointFixture.broker(relays, relay.trust()))) {
        rig.bridgeSaid.awaitReady();
        assertCarries(rig);
        assertCarries(rig);
        String unknown = "relay %s:443: no such host".formatted(TestHostNames.UNKNOWN);
        rig.bridgeSaid.awaitProblem(unknown);
        rig.brokerSaid.awaitProblem(unknown);
      }
    }
  }

  @Test
  void oneOfTwoRelaysMayBeFull() throws Exception {
    try (RelayFixture full = RelayFixture.withoutProof(2);
        TestLink one = TestLink.announce(at(full), Role.BRIDGE, InfoHashes.random());
        TestLink other = TestLink.announce(at(full), Role.BRIDGE, InfoHashes.random());
        RelayFixture relay = RelayFixture.start(false);
        TestServer service = TestServer.start(TestServer::echo)) {
      one.awaitWaiting();
      other.awaitWaiting();
      List<HostPort> relays = List.of(full.address(), relay.address());
      try (EndpointFixture rig =
          EndpointFixture.of(
              EndpointFixture.bridge(relays, relay.trust(), service.address(), 2),
              EndpointFixture.broker(relays, relay.trust()))) {
        relay.awaitWaitingLinks(2);
        assertCarries(rig);
        rig.bridgeSaid.awaitProblem("the relay rejected the announce: RELAY_FULL");
      }
    }
  }

  @Test
  void theBridgeMayBeAtOneOfTwoRelays() throws Exception {
    try (RelayFixture empty = RelayFixture.start(false);
        RelayFixture relay = RelayFixture.start(false);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            EndpointFixture.of(
                EndpointFixture.bridge(
                    List.of(relay.address()), relay.trust(), service.address(), 1),
                EndpointFixture.broker(List.of(empty.address(), relay.address()), relay.trust()))) {
      assertCarries(rig);
    }
  }

  @Test
  void reportsAnUnknownNameNextToAKnownOne() throws Exception {
    HostPort misspelt = new HostPort("realy.example", 443);
    RecordingObserver said = new RecordingObserver();
    Relays relays =
        new Relays(
            new RelayRoute(
                List.of(misspelt, new HostPort("relay.example", 443)),
                Map.of(),
                new RelayTrust.Plain()),
            said,
            name -> {
              if (name.equals(misspelt.host())) {
                throw new UnknownHostException(name);
              }
              return List.of(InetAddress.getLoopbackAddress());
            });
    assertThat(relays.lookUp()).hasSize(1);
    assertThat(said.problems())
        .containsExactly("relay realy.example:443: no such host, or DNS fails");
  }

  /// Closes both at a random time. LeakCheck verifies that no socket or thread is left.
  @Test
  void canBeClosedAtAnyMoment(Random random) throws Exception {
    try (RelayFixture relay = RelayFixture.start(true);
        TestServer service = TestServer.start(TestServer::echo)) {
      for (int round = 0; round < 60; round++) {
        List<Socket> callers = new ArrayList<>();
        try (EndpointFixture rig =
            EndpointFixture.of(
                EndpointFixture.bridge(
                    List.of(relay.address()), relay.trust(), service.address(), 2),
                EndpointFixture.broker(List.of(relay.address()), relay.trust()))) {
          for (int i = 0; i < 2; i++) {
            Socket caller = rig.call();
            callers.add(caller);
            caller.getOutputStream().write(i);
          }
          LockSupport.parkNanos(random.nextInt(40_000_000));
          if (random.nextBoolean()) {
            rig.bridge.close();
          }
        }
        for (Socket caller : callers) {
          caller.close();
        }
      }
      relay.awaitOpenLinks(0);
      Patience.until(PATIENCE, "no connection to the service", () -> service.open() == 0);
    }
  }

  @Test
  void resetsWaitingCallersWhenItIsClosed() throws Exception {
    RecordingObserver said = new RecordingObserver();
    try (RelayFixture relay = RelayFixture.start(true);
        Broker broker =
            Broker.start(EndpointFixture.broker(List.of(relay.address()), relay.trust()), said);
        Socket caller = new Socket(broker.address().getAddress(), broker.address().getPort())) {
      relay.awaitWaitingLinks(1);
      broker.close();
      assertThatThrownBy(() -> caller.getInputStream().read()).isInstanceOf(SocketException.class);
      relay.awaitOpenLinks(0);
      assertThat(said.problems()).isEmpty();
    }
  }
}
