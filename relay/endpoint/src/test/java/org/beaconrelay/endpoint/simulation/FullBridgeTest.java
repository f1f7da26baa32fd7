package org.beaconrelay.endpoint.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.junit.jupiter.api.Test;

/// More brokers than `--max-tunnels` allows.
final class FullBridgeTest {
  private static final int MAX_TUNNELS = 32;
  private static final int WITHOUT_RESERVE = 28;

  private final World world = new World(1);
  private final SimRelay relay = world.addRelay();
  private final SimBridge bridge;

  FullBridgeTest() {
    world.settings.processors = 1;
    world.settings.pool = 1;
    world.settings.maxTunnels = MAX_TUNNELS;
    world.excuses.allowEndOfTunnel(DenyReason.FULL.text());
    bridge = world.addBridge();
  }

  private List<SimBroker> addBrokers(int count) {
    List<SimBroker> added = IntStream.range(0, count).mapToObj(_ -> world.addBroker()).toList();
    world.time.run(5_000);
    return added;
  }

  @Test
  void bothEndsSaySoAndABrokerGetsThePlaceOfOneThatLeaves() {
    List<SimBroker> served = addBrokers(WITHOUT_RESERVE);
    SimBroker late = addBrokers(1).getFirst();
    world.time.run(30_000);

    assertThat(late.tunnels()).isZero();
    assertThat(late.state).contains("the bridge holds as many tunnels as it can");
    assertThat(bridge.problems).isNotEmpty().allMatch(line -> line.contains("--max-tunnels 32"));
    assertThat(served).allMatch(broker -> broker.tunnels() == 1);

    served.getFirst().stop(1_000);
    world.time.run(Timeouts.MAX_REFUSAL_PAUSE_MS + 1_000);
    assertThat(late.tunnels()).isOne();
  }

  @Test
  void secondTunnelsMakeRoomForFurtherBrokers() {
    world.addRelay();
    bridge.plan.onRoutes(List.copyOf(world.relays));
    assertThat(addBrokers(WITHOUT_RESERVE / 2 - 1)).allMatch(broker -> broker.tunnels() == 2);

    addBrokers(WITHOUT_RESERVE / 2 + 1);
    world.time.run(2 * Timeouts.MAX_REFUSAL_PAUSE_MS);
    assertThat(world.brokers).allMatch(broker -> broker.tunnels() == 1);

    world.brokers.stream().skip(WITHOUT_RESERVE / 4).forEach(SimBroker::kill);
    world.time.run(Timeouts.SWEEP_MS + Timeouts.MAX_REFUSAL_PAUSE_MS);
    assertThat(world.brokers.getFirst().tunnels()).isEqualTo(2);
  }

  @Test
  void itsBrokersStillReplaceTheirTunnels() {
    addBrokers(WITHOUT_RESERVE - 1);
    SimBroker broker = world.addBroker(new SimCertificate("a", false, 200_000));
    Exchange open = broker.call(Script.sending(1).idleFor(300_000), Script.answering(1));
    world.time.run(1_000);
    broker.renew(SimCertificate.lasting("a"));
    addBrokers(20);

    world.time.run(220_000);
    Exchange later = broker.call(Script.sending(1), Script.answering(1));
    world.time.run(100_000);

    assertThat(List.of(open, later)).allMatch(Exchange::isWhole);
  }

  @Test
  void anIdleBrokerKeepsItsPlaceWhenItsTunnelIsReplaced() {
    addBrokers(WITHOUT_RESERVE - 1);
    SimBroker broker = world.addBroker(new SimCertificate("a", false, 200_000));
    world.time.run(1_000);
    broker.renew(SimCertificate.lasting("a"));
    world.time.run(133_000);
    // They use the reserve for ten seconds at a time.
    for (int i = 0; i < 4; i++) {
      RawEnd.stranger(world, "silent " + i % 2);
      world.time.run(5_000);
    }

    assertThat(broker.problems).isEmpty();
    assertThat(broker.tunnels()).isOne();
  }

  private List<SimBroker> addPods(int count) {
    return IntStream.range(0, count)
        .mapToObj(_ -> world.addBroker(SimCertificate.lasting("pods")))
        .toList();
  }

  @Test
  void connectionsOfPodsContinueAfterOthersHaveTakenTheirPlaces() {
    List<Exchange> open =
        addPods(4).stream()
            .map(pod -> pod.call(Script.sending(1).idleFor(100_000), Script.answering(1)))
            .toList();
    world.time.run(1_000);
    List<TcpEnd> ofPods = relay.pairs();
    addBrokers(WITHOUT_RESERVE - 4);
    ofPods.forEach(end -> relay.cut(end, false, true));
    addBrokers(4);

    world.time.run(120_000);

    assertThat(open).allMatch(Exchange::isWhole);
  }

  @Test
  void aPodThatHasLeftMakesRoomForOneOtherPod() {
    SimBroker leaving = addPods(1).getFirst();
    addBrokers(WITHOUT_RESERVE - 1);
    leaving.kill();
    addBrokers(1);

    List<SimBroker> later = addPods(3);
    world.time.run(10_000);

    assertThat(later).filteredOn(pod -> pod.tunnels() > 0).hasSize(1);
  }

  @Test
  void oneBrokerCannotUseUpTheReserve() {
    addBrokers(WITHOUT_RESERVE);
    IntStream.range(0, 20).forEach(_ -> RawEnd.stranger(world, "greedy"));
    world.time.run(5_000);
    assertThat(relay.waitingBridges()).isPositive();
  }

  @Test
  void tunnelsOfEarlierBrokersLeaveTheReserveToo() {
    bridge.meetsEarlierBroker = true;
    IntStream.range(0, WITHOUT_RESERVE + 1)
        .forEach(i -> RawEnd.broker(world, SimCertificate.lasting("broker " + i)));
    assertThat(bridge.checked).filteredOn(guest -> guest.isAdmitted()).hasSize(WITHOUT_RESERVE);
  }

  @Test
  void noLinkWaitsAtTheLimit() {
    List<RawEnd> silent =
        IntStream.range(0, MAX_TUNNELS).mapToObj(i -> RawEnd.stranger(world, "a" + i)).toList();
    world.time.run(3_000);
    assertThat(relay.waitingBridges()).isZero();
    silent.getFirst().hangUp();
    assertThat(relay.waitingBridges()).isOne();
  }

  @Test
  void aBrokerThatIsTurnedAwayTriesLessAndLessOften() {
    addBrokers(WITHOUT_RESERVE + 1);
    world.time.run(200_000);
    world.handshakes = 0;
    world.time.run(5 * Timeouts.MAX_REFUSAL_PAUSE_MS);
    assertThat(world.handshakes).isBetween(4, 5);
  }
}
