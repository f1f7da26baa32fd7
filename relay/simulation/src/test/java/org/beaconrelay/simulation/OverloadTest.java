package org.beaconrelay.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.beaconrelay.machines.Timeouts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Brokers of a fleet at three relays and bridges that are slow. They must not make them slower.
final class OverloadTest {
  /// The time over which a bridge lets 1,000 brokers spread their dials.
  private static final long SPREAD_MS = 32_768;

  private final World world = new World(1);
  private int nextCalled;

  OverloadTest() {
    world.settings.logsDecisions = false;
    world.settings.processors = 1;
    world.settings.delayUs = 6_000; // so near that no broker tries the third relay
    IntStream.range(0, 3).forEach(_ -> world.addRelay());
  }

  private static Exchange request(SimBroker broker) {
    return broker.call(Script.sending(1), Script.answering(1));
  }

  private SimBridge startSomeOfAThousand(int brokers) {
    world.settings.unseenBrokers = 1_000 - brokers;
    SimBridge bridge = world.addBridge();
    world.time.run(500);
    IntStream.range(0, brokers).forEach(_ -> world.addBroker());
    world.time.run(6 * SPREAD_MS);
    assertThat(world.brokers).allMatch(broker -> broker.tunnels() == 2);
    return bridge;
  }

  private void cutAllTunnels() {
    world.dials = 0;
    world.handshakes = 0;
    world.relays.forEach(relay -> relay.pairs().forEach(end -> relay.cut(end, true, true)));
  }

  /// Lets the only broker open a tunnel, and cuts it again.
  private void measureAndCut() {
    cutAllTunnels();
    assertThat(world.time.runUntil(() -> world.brokers.getFirst().tunnels() > 0, 30_000)).isTrue();
    world.time.run(5_000);
    cutAllTunnels();
  }

  @Test
  void relaysThatWereMeasuredToBeSlowCauseNoFurtherDial() {
    startSomeOfAThousand(1);
    world.relays.forEach(relay -> relay.processor.handshakeUs = 1_500_000);
    measureAndCut();
    world.relays.forEach(relay -> relay.processor.handshakeUs = 4_000_000);
    world.time.run(3_900);
    assertThat(world.dials).isOne();
  }

  @Test
  void aConnectThatWasMeasuredToBeSlowCausesNoFurtherDial() {
    startSomeOfAThousand(1);
    world.settings.delayUs = 200_000;
    measureAndCut();
    world.time.run(1_000);
    assertThat(world.brokers.getFirst().links).hasSize(1);
  }

  @Test
  void anOverloadThatIsOverDoesNotDelayAFailover() {
    startSomeOfAThousand(1);
    world.relays.forEach(relay -> relay.processor.handshakeUs = 3_000_000);
    measureAndCut();
    world.relays.forEach(relay -> relay.processor.handshakeUs = 0);
    world.time.run(60_000);
    world.relays.forEach(relay -> relay.processor.handshakeUs = 8_000_000);
    cutAllTunnels();
    world.time.run(2_500);
    assertThat(world.dials).isEqualTo(2);
  }

  /// Each direction is late once, so that both ends wait for an answer.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lateAnswersEndNoIdleTunnel(boolean isTowardsBroker) {
    startSomeOfAThousand(1);
    SimBroker broker = world.brokers.getFirst();
    world.time.run(10 * SPREAD_MS); // until it has looked for a nearer relay
    world.dials = 0;
    for (int i = 0; i < 20; i++) {
      (isTowardsBroker ? broker.down : broker.up).stallUntil(world.time.nowUs() + 9_000_000);
      world.time.run(9_700);
    }
    assertThat(world.dials).isZero();
  }

  @Test
  void aShortWaitTimeoutIsNotUsedUpByOneConnect() {
    world.settings.waitTimeoutMs = 2_000;
    startSomeOfAThousand(1);
    world.settings.delayUs = 1_000_000;

    cutAllTunnels();
    world.time.run(world.settings.waitTimeoutMs);

    assertThat(world.dials).isGreaterThan(1);
  }

  @Test
  void aSlowBridgeGetsTheTimeForItsHandshake() {
    startSomeOfAThousand(1).processor.handshakeUs = 4_000_000;

    cutAllTunnels();
    world.time.run(5_000);

    assertThat(world.brokers.getFirst().tunnels()).isOne();
  }

  @Test
  void aSlowBridgeGetsTheTimeForItsHello() {
    startSomeOfAThousand(1);
    world.onHello = broker -> broker.down.stallUntil(world.time.nowUs() + 4_000_000);

    cutAllTunnels();
    Exchange caller = request(world.brokers.getFirst());
    world.time.run(5_000);

    assertThat(caller.isWhole()).isTrue();
  }

  @Test
  void anIdleTunnelThatIsDeadIsStillReplaced() {
    startSomeOfAThousand(1);
    world.handshakes = 0;

    world.relays.forEach(relay -> relay.pairs().forEach(end -> relay.cut(end, false, false)));
    world.time.run(Timeouts.FLEET_KEEPALIVE_MS + Timeouts.MAX_ANSWER_MS + 1_000);

    assertThat(world.handshakes).isPositive();
  }

  @Test
  void aTunnelWithAConnectionIsWatchedMoreClosely() {
    startSomeOfAThousand(1);
    world.brokers.getFirst().call(Script.sending(1).idleFor(600_000), Script.answering(1));
    world.time.run(1_000);
    world.handshakes = 0;

    world.relays.forEach(relay -> relay.pairs().forEach(end -> relay.cut(end, false, true)));
    world.time.run(Timeouts.KEEPALIVE_MS + Timeouts.MAX_ANSWER_MS + 1_000);

    assertThat(world.handshakes).isPositive();
  }

  @Test
  void aCallerOutlastsTwoFrozenRelays() {
    startSomeOfAThousand(1);
    cutAllTunnels();
    world.relays.stream().limit(2).forEach(SimRelay::freeze);
    world.time.run(100);

    Exchange caller = request(world.brokers.getFirst());
    world.time.run(world.settings.waitTimeoutMs);

    assertThat(caller.isWhole()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void afterAPlannedStopACallerDoesNotQueueBehindIdleBrokers(boolean isOfRelays) {
    SimBridge bridge = startSomeOfAThousand(100);
    if (isOfRelays) {
      bridge.processor.handshakeUs = 30_000;
      world.relays.stream().filter(relay -> !relay.pairs().isEmpty()).forEach(SimRelay::drain);
    } else {
      world.addBridge().processor.handshakeUs = 30_000;
      world.time.run(2_000);
      bridge.stop(30_000);
    }
    world.time.run(1_500);

    List<Exchange> callers =
        world.brokers.stream().filter(broker -> broker.tunnels() == 0).toList().reversed().stream()
            .limit(5)
            .map(OverloadTest::request)
            .toList();
    world.time.run(1_500);
    assertThat(callers).hasSize(5).allMatch(Exchange::isWhole);

    world.time.run(SPREAD_MS / 4);
    assertThat(world.brokers).allMatch(broker -> broker.tunnels() > 0);
  }

  /// The next process has to reach each service that this one reaches.
  @Test
  void aTakeOverEndsTheDeferral() {
    startSomeOfAThousand(10);
    world.relays.stream().filter(relay -> !relay.pairs().isEmpty()).forEach(SimRelay::drain);
    world.time.run(1_500);
    assertThat(world.brokers).anyMatch(broker -> broker.plan.defersDials());

    world.brokers.forEach(broker -> broker.plan.seekServices());
    world.time.run(1_000);

    assertThat(world.brokers).allMatch(broker -> broker.tunnels() > 0);
  }

  /// The second bridge stops before all brokers have found the successor of the first.
  @Test
  @Tag("system")
  void noCallerFailsWhileBothBridgesRestart() {
    world.settings.delayUs = 20_000;
    List<SimBridge> old = List.of(world.addBridge(), world.addBridge());
    world.time.run(500);
    IntStream.range(0, 500).forEach(_ -> world.addBroker());
    callSteadily(120);
    world.relays.forEach(relay -> relay.processor.handshakeUs = 35_000);
    world.dials = 0;

    List<Exchange> callers = new ArrayList<>();
    for (SimBridge bridge : old) {
      bridge.stop(30_000);
      callers.addAll(callSteadily(4));
      world.addBridge().processor.handshakeUs = 15_000;
      callers.addAll(callSteadily(20));
    }
    callers.addAll(callSteadily(100));
    world.time.run(world.settings.waitTimeoutMs);

    assertThat(callers).allMatch(Exchange::isWhole);
    assertThat(world.dials).isLessThan(16 * world.brokers.size());
  }

  /// 25 callers a second, to one broker after the other.
  private List<Exchange> callSteadily(int seconds) {
    List<Exchange> callers = new ArrayList<>();
    for (int i = 0; i < 25 * seconds; i++) {
      callers.add(request(world.brokers.get(nextCalled++ % world.brokers.size())));
      world.time.run(40);
    }
    return callers;
  }
}
