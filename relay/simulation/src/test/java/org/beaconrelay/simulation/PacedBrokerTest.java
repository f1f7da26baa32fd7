package org.beaconrelay.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.Timeouts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A few brokers of a large fleet, whose callers and connections cannot wait for a jitter.
final class PacedBrokerTest {
  /// The time over which a bridge lets 2,000 brokers spread their dials.
  private static final long SPREAD_MS = 65_536;

  private final World world = new World(1);

  PacedBrokerTest() {
    world.settings.processors = 1;
    world.settings.unseenBrokers = 2_000;
    IntStream.range(0, 3).forEach(_ -> world.addRelay());
  }

  private static Exchange request(SimBroker broker) {
    return broker.call(Script.sending(1), Script.answering(1));
  }

  private void addBrokersOf(SimBridge bridge, int count) {
    world.time.run(500);
    IntStream.range(0, count).forEach(_ -> world.addBroker());
    world.time.run(3 * SPREAD_MS);
    assertThat(bridge.plan.sessions()).isEqualTo(count);
  }

  private List<Exchange> requestAServiceThatHasGone(int brokers) {
    world.addBridge();
    world.settings.service = "vault";
    world.settings.wantedService = "vault";
    SimBridge only = world.addBridge();
    addBrokersOf(only, brokers);
    only.kill();
    world.time.run(1_000);
    world.lists = 0;
    return world.brokers.stream().map(PacedBrokerTest::request).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTakeOverWaitsForNoJitter(boolean bridgesRestart) {
    world.settings.unseenBrokers = 4_000;
    List<SimBridge> first = List.of(world.addBridge(), world.addBridge());
    world.time.run(500);
    IntStream.range(0, 10).forEach(_ -> world.addBroker());
    world.time.run(1_000);
    if (bridgesRestart) {
      first.forEach(bridge -> bridge.stop(1_000));
      first.forEach(_ -> world.addBridge());
    }

    for (int ms = 0; ms < 18_000; ms += 20) {
      world.brokers.forEach(broker -> broker.plan.seekServices());
      world.time.run(20);
    }

    for (SimBroker broker : world.brokers) {
      assertThat(broker.plan.bridges())
          .filteredOn(each -> !each.stops() && each.tunnels() > 0)
          .hasSize(2);
    }
  }

  /// With several brokers, because the jitter of one can be short by chance.
  @Test
  void callersFindTheSuccessorOfTheOnlyBridgeWithTheirService() {
    List<Exchange> waiting = requestAServiceThatHasGone(4);
    world.time.run(4_000);

    world.addBridge();
    world.time.run(10_000);

    assertThat(waiting).allMatch(Exchange::isWhole);
  }

  @Test
  void aCallerThatWaitsForItsServiceCausesFewLists() {
    world.excuses.allow(CallerRefusal.values());
    requestAServiceThatHasGone(1);

    world.time.run(world.settings.waitTimeoutMs);

    assertThat(world.lists).as("one from each relay, and then few").isLessThanOrEqualTo(9);
  }

  @Test
  void queuesAtRelaysWithoutTheBridgeDoNotUseUpAShortWaitTimeout() {
    world.settings.waitTimeoutMs = 8_000;
    world.addBridge().plan.onRoutes(List.of(world.relays.getLast()));

    Exchange caller = request(world.addBroker());
    world.time.run(world.settings.waitTimeoutMs);

    assertThat(caller.isWhole()).isTrue();
  }

  /// The broker has a connection to the first of two bridges.
  private Exchange openBesideAnotherBridge() {
    addBrokersOf(world.addBridge(), 1);
    SimBroker broker = world.brokers.getFirst();
    Exchange open = broker.call(Script.sending(1).idleFor(600_000), Script.answering(1));
    world.time.run(1_000);
    world.addBridge();
    world.time.run(Timeouts.MAX_SPREAD_MS);
    request(broker);
    world.time.run(3 * SPREAD_MS);
    assertThat(broker.tunnels()).isEqualTo(4);
    return open;
  }

  private void cutAllTunnels() {
    world.relays.forEach(relay -> relay.pairs().forEach(end -> relay.cut(end, true, true)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aConnectionOutlivesQueuesAtRelaysThatItsBridgeHasLeft(int lastRelay) {
    Exchange open = openBesideAnotherBridge();

    open.bridge.plan.onRoutes(List.of(world.relays.get(lastRelay)));
    world.time.run(1_000);
    cutAllTunnels();
    world.time.run(120_000);

    assertThat(open.isWhole()).isTrue();
  }

  @Test
  void aConnectionOutlivesHandshakesWithItsBridgeThatTimeOut() {
    Exchange open = openBesideAnotherBridge();

    world.settings.unseenBrokers = 0; // no relay has a queue
    open.bridge.plan.onRoutes(List.of());
    world.time.run(1_000);
    cutAllTunnels();
    world.time.run(3_000);

    world.relays.forEach(relay -> relay.losesHandshakes = true);
    open.bridge.plan.onRoutes(List.copyOf(world.relays));
    world.time.run(Timeouts.BRIDGE_GONE_MS);
    world.relays.forEach(relay -> relay.losesHandshakes = false);
    world.time.run(120_000);

    assertThat(open.isWhole()).isTrue();
  }

  @Test
  void aCallerFindsTheSuccessorOfItsBridgeWithinAShortWaitTimeout() {
    world.settings.waitTimeoutMs = 6_000;
    List<Exchange> waiting = requestAServiceThatHasGone(4);
    world.time.run(1_000);

    world.addBridge();
    world.time.run(world.settings.waitTimeoutMs);

    assertThat(waiting).allMatch(Exchange::isWhole);
  }

  @ParameterizedTest
  @ValueSource(ints = {120, 135})
  void aConnectionWaitsAsLongAsThousandsOfBrokersCanQueue(int queueS) {
    world.settings.unseenBrokers = 4_000;
    world.excuses.allow(ResetReason.NO_TUNNEL);
    SimBridge bridge = world.addBridge();
    addBrokersOf(bridge, 1);
    Exchange open =
        world.brokers.getFirst().call(Script.sending(1).idleFor(200_000), Script.answering(1));
    world.time.run(1_000);

    bridge.plan.onRoutes(List.of());
    world.time.run(1_000);
    cutAllTunnels();
    world.time.run(queueS * 1_000L);
    bridge.plan.onRoutes(List.copyOf(world.relays));
    world.time.run(120_000);

    assertThat(open.isWhole()).isEqualTo(queueS < 131);
  }

  @Test
  void whileNoListShowsItsQueueAConnectionWaitsForAKilledBridgeForAboutAMinute() {
    world.relays.forEach(relay -> relay.listsBusy = false);
    Exchange open = openBesideAnotherBridge();
    world.excuses.allow(ResetReason.PEER_ENDED);
    open.bridge.kill();
    world.time.run(Timeouts.RESUME_MS + 4_000);
    assertThat(open.caller.gotReset).isTrue();
  }
}
