package org.beaconrelay.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.beaconrelay.machines.CallerRefusal;
import org.junit.jupiter.api.Test;

/// Many brokers with three relays, where each restart makes all of them want further dials.
final class FleetPaceTest {
  private static final int BROKERS = 128;

  /// The time over which a bridge lets that many brokers spread their dials.
  private static final long SPREAD_MS = 4_096;

  private final World world = new World(1);

  FleetPaceTest() {
    world.settings.processors = 1;
    world.settings.delayUs = 20_000;
    IntStream.range(0, 3).forEach(_ -> world.addRelay());
  }

  private void addBrokers() {
    IntStream.range(0, BROKERS).forEach(_ -> world.addBroker());
  }

  private void start(int bridges) {
    IntStream.range(0, bridges).forEach(_ -> world.addBridge());
    world.time.run(500);
    addBrokers();
    world.time.run(25_000);
    requestAtEach();
    world.time.run(15_000);
    requestAtEach();
    world.time.run(22 * SPREAD_MS); // until they have also tried the third relay
    assertThat(world.brokers).allMatch(broker -> broker.tunnels() == 2L * bridges);
  }

  private List<Exchange> requestAtEach() {
    return world.brokers.stream()
        .map(broker -> broker.call(Script.sending(1), Script.answering(1)))
        .toList();
  }

  @Test
  void secondTunnelsAreReplacedOneAfterTheOther() {
    start(1);
    SimRelay lost = world.relays.getFirst();
    int tunnels = lost.pairs().size();
    world.handshakes = 0;

    lost.kill();
    world.time.run(SPREAD_MS / 4);
    assertThat(world.handshakes).isBetween(1, tunnels / 3);

    world.time.run(SPREAD_MS);
    assertThat(world.handshakes).isEqualTo(tunnels);
  }

  @Test
  void eachBrokerAsksOneRelayForTheSuccessorOfABridge() {
    start(2);
    world.addBridge();
    world.time.run(1_000);
    world.lists = 0;

    world.bridges.getFirst().stop(30_000);
    world.time.run(SPREAD_MS / 4);
    assertThat(world.lists).isBetween(1, BROKERS / 3);

    world.time.run(SPREAD_MS);
    assertThat(world.lists).isEqualTo(BROKERS);
  }

  @Test
  void theSuccessorOfABridgeIsDialledWithoutASecondJitter() {
    start(2);
    SimBridge successor = world.addBridge();
    world.time.run(1_000);

    world.bridges.getFirst().stop(30_000);
    world.time.run(SPREAD_MS + 1_000);

    // A list misses the bridge while all its links are used up.
    assertThat(successor.plan.sessions()).isGreaterThan(9 * BROKERS / 10);
  }

  @Test
  void aRefusedCallerDoesNotWaitForAJitter() {
    start(1);
    world.excuses.allow(CallerRefusal.values());
    world.addBridge();
    world.bridges.getFirst().setService(false);
    world.time.run(1_000);

    Exchange refused = world.brokers.getFirst().call(Script.sending(1), Script.answering(1));
    world.time.run(1_000);

    assertThat(refused.isWhole()).isTrue();
  }

  @Test
  void aServiceThatIsDownCausesFewLists() {
    start(1);
    world.excuses.allow(CallerRefusal.values());
    world.bridges.getFirst().setService(false);
    world.lists = 0;

    for (int second = 0; second < 4; second++) {
      requestAtEach();
      world.time.run(1_000);
    }

    assertThat(world.lists).isBetween(3 * BROKERS, 4 * BROKERS);
  }

  @Test
  void brokersThatQueueDialNoFurtherRelayAtFirst() {
    addBrokers();
    world.time.run(9_000);
    assertThat(world.dials - world.lists).isLessThan(3 * BROKERS / 2);
    world.time.run(15_000);
    assertThat(world.dials - world.lists).isEqualTo(3 * BROKERS);
    world.time.run(60_000);
    assertThat(world.lists).as("once at each relay").isLessThanOrEqualTo(3 * BROKERS);
  }
}
