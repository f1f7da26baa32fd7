package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The callers of an endpoint that has reached its connection limit.
@ExtendWith(LeakCheck.class)
final class ConnectionLimitIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /// As the manual says.
  private static final int MAX_WAITING = 1_024;

  private static EndpointFixture start(RelayFixture relay, TestServer service, Duration waitTimeout)
      throws IOException {
    return start(relay, service, waitTimeout, false);
  }

  private static EndpointFixture start(
      RelayFixture relay, TestServer service, Duration waitTimeout, boolean dialsAhead)
      throws IOException {
    Broker.Settings usual = EndpointFixture.broker(List.of(relay.address()), relay.trust());
    return EndpointFixture.of(
        EndpointFixture.bridge(List.of(relay.address()), relay.trust(), service.address(), 2),
        EndpointFixture.brokerSettings(
            usual.route().relays(),
            usual.route().trust(),
            usual.identity(),
            usual.listen(),
            waitTimeout,
            dialsAhead,
            1));
  }

  /// The wait timeout also covers the handshakes of a tunnel.
  private static Socket callThroughReadyTunnel(EndpointFixture rig) throws IOException {
    Patience.until(PATIENCE, "a tunnel", () -> rig.broker.status().tunnels() > 0);
    return rig.call();
  }

  private static void assertCarries(Socket caller) throws IOException {
    caller.getOutputStream().write('x');
    assertThat(caller.getInputStream().read()).isEqualTo('x');
  }

  /// The reset can arrive before connect(2) has returned.
  private static void assertNextCallerIsReset(EndpointFixture rig) {
    assertThatThrownBy(
            () -> {
              try (Socket caller = rig.call()) {
                int _ = caller.getInputStream().read();
              }
            })
        .isInstanceOf(SocketException.class)
        .hasMessageContaining("reset");
  }

  private static void awaitWaiting(EndpointFixture rig, int count) {
    Patience.until(
        PATIENCE, count + " waiting", () -> rig.broker.status().connections().waiting() == count);
  }

  @Test
  void theNextCallerWaitsUntilTheFirstDisconnects() throws Exception {
    try (RelayFixture relay = RelayFixture.start(false);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = start(relay, service, PATIENCE);
        Socket first = rig.call()) {
      assertCarries(first);
      try (Socket second = rig.call()) {
        awaitWaiting(rig, 1);
        try (Socket third = rig.call()) {
          awaitWaiting(rig, 2);
          first.close();
          assertCarries(second);
          awaitWaiting(rig, 1);
          second.close();
          assertCarries(third);
        }
      }
      rig.brokerSaid.awaitProblem(
          "1 connections are open, so others wait. The default service has the most. Raise");
    }
  }

  @Test
  @Tag("slow")
  void aCallerIsResetAfterTheWaitTimeout() throws Exception {
    try (RelayFixture relay = RelayFixture.start(false);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = start(relay, service, Duration.ofSeconds(2), true);
        Socket first = callThroughReadyTunnel(rig)) {
      assertCarries(first);
      try (Socket late = rig.call()) {
        assertThatThrownBy(() -> late.getInputStream().read()).isInstanceOf(SocketException.class);
      }
      rig.brokerSaid.awaitProblem(
          "closed a connection: 1 are open, and it has waited 2 s. The default service has the"
              + " most");
      assertCarries(first);
      assertThat(rig.broker.status().connections().refused())
          .containsEntry(CallerRefusal.TOO_MANY_CONNECTIONS, 1L);
    }
  }

  /// Otherwise callers that have given up would keep others out.
  @Test
  void aWaitingCallerThatResetsNoLongerCounts() throws Exception {
    try (RelayFixture relay = RelayFixture.start(false);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = start(relay, service, Duration.ofMinutes(10));
        Socket first = rig.call()) {
      assertCarries(first);
      try (Socket second = rig.call()) {
        awaitWaiting(rig, 1);
        second.setSoLinger(true, 0);
      }
      awaitWaiting(rig, 0);
      assertCarries(first);
    }
  }

  @Test
  void resetsCallersWhenTooManyWait() throws Exception {
    List<Socket> callers = new ArrayList<>();
    try (RelayFixture relay = RelayFixture.start(false);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = start(relay, service, Duration.ofMinutes(10));
        Socket first = rig.call()) {
      assertCarries(first);
      for (int i = 0; i < MAX_WAITING; i++) {
        callers.add(rig.call());
      }
      awaitWaiting(rig, MAX_WAITING);
      assertNextCallerIsReset(rig);
      assertCarries(first);
    } finally {
      for (Socket caller : callers) {
        caller.close();
      }
    }
  }

  /// A false broker could ask for any number of them through one tunnel.
  @Test
  @Tag("slow")
  void aBridgeRefusesConnectionsWhenTooManyWait() throws Exception {
    List<Socket> callers = new ArrayList<>();
    try (RelayFixture relay = RelayFixture.start(false);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = withSmallBridge(relay, service);
        Socket first = rig.call()) {
      assertCarries(first);
      for (int i = 0; i < MAX_WAITING + 1; i++) {
        callers.add(rig.call());
      }
      rig.brokerSaid.awaitProblem("closed a connection: the bridge has as many connections");
      assertCarries(first);
    } finally {
      for (Socket caller : callers) {
        caller.close();
      }
    }
  }

  @Test
  void connectionsThatWaitEndWithTheirBridge() throws Exception {
    try (RelayFixture relay = RelayFixture.start(false);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = withSmallBridge(relay, service);
        Socket first = rig.call()) {
      assertCarries(first);
      try (Socket _ = rig.call();
          Socket _ = rig.call();
          Socket _ = rig.call()) {
        Patience.until(PATIENCE, "all wait", () -> rig.bridge.status().problems() >= 3);
        rig.bridge.close();
        assertThat(service.accepted()).isEqualTo(1);
      }
    }
  }

  /// Its bridge serves one connection at a time.
  private static EndpointFixture withSmallBridge(RelayFixture relay, TestServer service)
      throws IOException {
    Bridge.Settings bridge =
        EndpointFixture.bridge(List.of(relay.address()), relay.trust(), service.address(), 2);
    Broker.Settings broker = EndpointFixture.broker(List.of(relay.address()), relay.trust());
    return EndpointFixture.of(
        EndpointFixture.bridgeSettings(
            bridge.route().relays(),
            bridge.route().trust(),
            bridge.identities().getFirst(),
            bridge.services(),
            null,
            bridge.pool(),
            1),
        EndpointFixture.brokerSettings(
            broker.route().relays(),
            broker.route().trust(),
            broker.identity(),
            broker.listen(),
            broker.waitTimeout(),
            /* dialsAhead= */ false,
            2 * MAX_WAITING));
  }
}
