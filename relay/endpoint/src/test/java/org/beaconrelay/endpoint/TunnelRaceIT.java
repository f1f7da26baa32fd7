package org.beaconrelay.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.beaconrelay.endpoint.tunnel.v1.BridgeTunnel;
import org.beaconrelay.endpoint.tunnel.v1.BrokerTunnel;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Races between the ends of a tunnel, a caller and a service.
@ExtendWith(LeakCheck.class)
@Tag("slow")
final class TunnelRaceIT {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static void assertAnswers(TunnelRig rig) throws Exception {
    try (Socket caller = rig.call()) {
      caller.getOutputStream().write("question".getBytes(US_ASCII));
      assertThat(caller.getInputStream().readNBytes(8)).isEqualTo("question".getBytes(US_ASCII));
    }
  }

  /// The broker gives that connection to another tunnel, so the service would get it twice.
  @Test
  void aBridgeIgnoresAnOpenThatCrossesItsClose() throws Exception {
    try (TestServer service = TestServer.start(TestServer::echo);
        TunnelRig rig = TunnelRig.start(service, 10);
        RawTunnel broker = RawTunnel.on(rig.dialBridge())) {
      Patience.until(PATIENCE, "a tunnel", () -> !rig.bridges().isEmpty());
      rig.bridges().forEach(BridgeTunnel::retire);
      assertThat(broker.await(RawTunnel.CLOSE).number()).isZero();
      broker.open(1);
      broker.send(RawTunnel.DATA, 1, (byte) 1);
      broker.send(RawTunnel.PING, 1);
      broker.await(RawTunnel.PONG);
      assertAnswers(rig);
      assertThat(service.accepted()).isEqualTo(1);
      broker.socket().shutdownOutput();
      assertThat(broker.await(RawTunnel.CLOSE).number()).isEqualTo(1);
      assertThat(broker.in().read()).as("the bridge closes it").isNegative();
    }
  }

  /// Some of these lengths fill the buffers of the caller, some also those of the tunnel.
  @ParameterizedTest
  @ValueSource(ints = {200_000, 250_000, 300_000, 350_000, 400_000})
  void aTunnelSurvivesACallerThatResetsBeforeItHasReadEverything(int answerBytes) throws Exception {
    BlockingQueue<Socket> atService = new LinkedBlockingQueue<>();
    try (TestServer service = TestServer.handingOver(atService);
        TunnelRig rig = TunnelRig.start(service, 10)) {
      Socket caller = rig.call();
      TestSockets.send(atService.take(), answerBytes);
      TestSockets.reset(caller);
      rig.awaitIdle();
      assertThat(rig.brokers()).hasSize(1);
    }
  }

  @Test
  void aTunnelSurvivesAServiceThatResetsBeforeItHasReadEverything() throws Exception {
    BlockingQueue<Socket> atService = new LinkedBlockingQueue<>();
    try (TestServer service = TestServer.handingOver(atService);
        TunnelRig rig = TunnelRig.start(service, 10);
        Socket caller = rig.call()) {
      Flood.assertIsBounded(rig, caller, new byte[1 << 16]);
      TestSockets.reset(atService.take());
      rig.awaitIdle();
      assertThat(rig.brokers()).hasSize(1);
    }
  }

  @Test
  void aServiceIsResetWhenTheBrokerDisconnects() throws Exception {
    BlockingQueue<Socket> atService = new LinkedBlockingQueue<>();
    try (TestServer service = TestServer.handingOver(atService);
        TunnelRig rig = TunnelRig.start(service, 10);
        RawTunnel broker = RawTunnel.on(rig.dialBridge())) {
      broker.await(RawTunnel.SERVICES);
      broker.open(1);
      broker.send(RawTunnel.DATA, 1, (byte) 1);
      try (Socket callee = atService.take()) {
        callee.setSoTimeout((int) PATIENCE.toMillis());
        assertThat(callee.getInputStream().read()).isEqualTo(1);
        broker.close();
        assertThatThrownBy(() -> callee.getInputStream().read())
            .hasMessageContaining("Connection reset");
      }
    }
  }

  @Test
  void aTunnelStaysUsableAfterAWaitingCallerResets() throws Exception {
    try (TestServer service = TestServer.start(TestServer::echo);
        TunnelRig rig = TunnelRig.start(service, 10)) {
      rig.setAccepting(false);
      Socket caller = rig.call();
      Patience.until(PATIENCE, "the caller waits", () -> rig.openCallers() == 1);
      TestSockets.reset(caller);
      Patience.until(PATIENCE, "the caller has disconnected", () -> rig.openCallers() == 0);
      rig.setAccepting(true);
      rig.awaitIdle();
      assertThat(rig.brokers()).hasSize(1);
      assertAnswers(rig);
    }
  }

  @Test
  void aClosedTunnelDoesNotOccupyAServiceConnection() throws Exception {
    try (TestServer service = TestServer.start(TestServer::echo);
        TunnelRig rig = TunnelRig.start(service, 1);
        RawTunnel first = RawTunnel.on(rig.dialBridge())) {
      first.open(1);
      first.send(RawTunnel.DATA, 1, (byte) 1);
      first.await(RawTunnel.DATA);
      try (RawTunnel second = RawTunnel.on(rig.dialBridge())) {
        second.open(1); // waits until the first one has ended
        Patience.until(PATIENCE, "two tunnels", () -> rig.bridges().size() == 2);
      }
      Patience.until(PATIENCE, "one tunnel", () -> rig.bridges().size() == 1);
      first.send(RawTunnel.RESET, 1);
      Patience.until(PATIENCE, "the second is connected", () -> service.accepted() == 2);
      rig.awaitIdle();
    }
  }

  @Test
  void aLatePongDoesNotStopTheNextCaller() throws Exception {
    BlockingQueue<RawTunnel> tunnels = new LinkedBlockingQueue<>();
    try (TestServer falseBridge = RawTunnel.falseBridge(tunnels);
        TunnelRig rig = TunnelRig.start(falseBridge, 10)) {
      rig.useBridge(falseBridge.address());
      try (Socket caller = rig.call();
          RawTunnel bridge = tunnels.take()) {
        bridge.await(RawTunnel.OPEN);
        bridge.send(RawTunnel.RESET, 1);
        assertThat(bridge.await(RawTunnel.RESET).number()).isEqualTo(1);
        rig.awaitIdle();
        rig.checkIdle();
        int late = bridge.await(RawTunnel.PING).number();
        try (Socket next = rig.call()) {
          Thread sender = Thread.ofVirtual().start(() -> TestSockets.send(next, 1 << 20));
          bridge.await(RawTunnel.OPEN);
          int received = 0;
          while (received < 1 << 16) {
            received += bridge.await(RawTunnel.DATA).payload().length;
          }
          bridge.send(RawTunnel.PONG, late);
          assertThat(bridge.await(RawTunnel.PING).number()).isEqualTo(2);
          bridge.send(RawTunnel.PONG, 2);
          while (received < 1 << 20) {
            received += bridge.await(RawTunnel.DATA).payload().length;
          }
          sender.join();
        }
      }
    }
  }

  @Test
  void aCallerIsNotReadWhileItWaitsForAnotherTunnel() throws Exception {
    BlockingQueue<RawTunnel> tunnels = new LinkedBlockingQueue<>();
    try (TestServer falseBridge = RawTunnel.falseBridge(tunnels);
        TestServer silentBridge = TestServer.start(TestServer::readAll);
        TunnelRig rig = TunnelRig.start(falseBridge, 10)) {
      rig.useBridge(falseBridge.address());
      try (Socket caller = rig.call();
          RawTunnel bridge = tunnels.take()) {
        bridge.await(RawTunnel.OPEN);
        rig.useBridge(silentBridge.address());
        bridge.send(RawTunnel.CLOSE, 0);
        Patience.until(PATIENCE, "another tunnel", () -> silentBridge.accepted() == 1);
        Flood.assertIsBounded(rig, caller, new byte[1 << 16]);
      }
    }
  }

  @Test
  void dataOfACallerIsNotBufferedAfterAReset() throws Exception {
    BlockingQueue<RawTunnel> tunnels = new LinkedBlockingQueue<>();
    try (TestServer falseBridge = RawTunnel.falseBridge(tunnels);
        TunnelRig rig = TunnelRig.start(falseBridge, 10)) {
      rig.useBridge(falseBridge.address());
      try (Socket caller = rig.call();
          RawTunnel bridge = tunnels.take()) {
        bridge.await(RawTunnel.OPEN);
        while (rig.usedBytes() < 1 << 14) { // until the caller's buffers are full
          bridge.send(RawTunnel.DATA, 1, new byte[1 << 13]);
          Thread.sleep(5);
        }
        bridge.send(RawTunnel.RESET, 1);
        bridge.await(RawTunnel.RESET);
        Flood.assertIsBounded(rig, caller, new byte[1 << 16]);
      }
    }
  }

  /// The service has finished before it reads. Its last bytes are still on their way when the
  /// tunnel has nothing more to do.
  @Test
  void aRetiredTunnelDeliversEverything() throws Exception {
    BlockingQueue<Socket> atService = new LinkedBlockingQueue<>();
    try (TestServer service = TestServer.handingOver(atService);
        TunnelRig rig = TunnelRig.start(service, 10);
        Socket caller = rig.call();
        Socket callee = atService.take()) {
      callee.setSoTimeout((int) PATIENCE.toMillis());
      rig.brokers().forEach(BrokerTunnel::retire);
      callee.shutdownOutput();
      assertThat(caller.getInputStream().read()).isNegative();
      Thread sender =
          Thread.ofVirtual()
              .start(
                  () -> {
                    TestSockets.send(caller, 1 << 20);
                    TestSockets.halfClose(caller);
                  });
      Thread.sleep(500); // until all buffers are full
      assertThat(callee.getInputStream().readAllBytes()).hasSize(1 << 20);
      sender.join();
    }
  }

  @Test
  void aRetiredTunnelEndsAfterItsConnection() throws Exception {
    try (TestServer service = TestServer.start(TestServer::echo);
        TunnelRig rig = TunnelRig.start(service, 10)) {
      assertAnswers(rig);
      rig.awaitIdle();
      rig.brokers().forEach(BrokerTunnel::retire);
      Patience.until(PATIENCE, "no tunnel", () -> rig.brokers().isEmpty());
      Patience.until(PATIENCE, "no tunnel", () -> rig.bridges().isEmpty());
      assertAnswers(rig);
    }
  }

  /// The broker ends a tunnel that answers no checks.
  @Test
  void theBridgeAnswersChecksWhileTheServiceWorks() throws Exception {
    BlockingQueue<Socket> working = new LinkedBlockingQueue<>();
    try (TestServer service = TestServer.handingOver(working);
        TunnelRig rig = TunnelRig.start(service, 10);
        RawTunnel broker = RawTunnel.on(rig.dialBridge())) {
      broker.open(1);
      broker.send(RawTunnel.DATA, 1, (byte) 'x');
      broker.send(RawTunnel.END, 1);
      try (Socket connection = working.take()) {
        assertThat(connection.getInputStream().readAllBytes()).hasSize(1);
        broker.send(RawTunnel.PING, 1);
        assertThat(broker.await(RawTunnel.PONG).number()).isEqualTo(1);
        connection.getOutputStream().write('y');
      }
      assertThat(broker.await(RawTunnel.DATA).payload()).containsExactly('y');
    }
  }

  /// The bridge connects to no further service until one of its connections has ended.
  @Test
  void theBridgeAnswersChecksWhileTheConnectionWaits() throws Exception {
    BlockingQueue<Socket> atService = new LinkedBlockingQueue<>();
    try (TestServer service = TestServer.handingOver(atService);
        TunnelRig rig = TunnelRig.start(service, 1);
        RawTunnel broker = RawTunnel.on(rig.dialBridge())) {
      Socket caller = rig.call();
      Socket first = atService.take();
      broker.open(1);
      broker.send(RawTunnel.PING, 1);
      assertThat(broker.await(RawTunnel.PONG).number()).as("not started").isZero();
      caller.close();
      first.close();
      assertThat(broker.await(RawTunnel.PONG).number()).as("started").isEqualTo(1);
      atService.take().close();
    }
  }

  /// Proxies and load balancers cut connections that are quiet.
  @Test
  void aQuietConnectionIsKeptAlive() throws Exception {
    BlockingQueue<RawTunnel> tunnels = new LinkedBlockingQueue<>();
    try (TestServer bridge = RawTunnel.falseBridge(tunnels);
        TestServer service = TestServer.start(TestServer::echo);
        TunnelRig rig = TunnelRig.start(service, 10)) {
      rig.useBridge(bridge.address());
      try (Socket caller = rig.call();
          RawTunnel tunnel = tunnels.take()) {
        tunnel.await(RawTunnel.OPEN);
        tunnel.send(RawTunnel.DATA, 1, (byte) 'x');
        assertThat(caller.getInputStream().read()).isEqualTo('x');
        for (int i = 0; i < 4; i++) {
          rig.brokers().forEach(BrokerTunnel::check);
        }
        assertThat(tunnel.await(RawTunnel.PING).number()).isEqualTo(1);
      }
    }
  }
}
