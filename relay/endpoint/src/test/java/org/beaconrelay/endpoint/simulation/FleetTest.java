package org.beaconrelay.endpoint.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Many brokers of one bridge, 40 ms from the relay, with handshakes that take processor time.
final class FleetTest {
  private final World world = new World(1);
  private final SimRelay relay = world.addRelay();

  @BeforeEach
  void makeHandshakesCostly() {
    world.settings.processors = 1;
    world.settings.delayUs = 20_000;
    relay.processor.handshakeUs = 2_500;
  }

  private SimBridge addBridge(long handshakeUs) {
    SimBridge bridge = world.addBridge();
    bridge.processor.handshakeUs = handshakeUs;
    return bridge;
  }

  private void addBrokers(int count) {
    IntStream.range(0, count).forEach(_ -> world.addBroker());
  }

  private static Exchange request(SimBroker broker) {
    return broker.call(Script.sending(1), Script.answering(1));
  }

  @Test
  void aThousandBrokersOutliveTheRelay() {
    addBridge(3_500);
    addBrokers(1_000);
    world.time.run(15_000);
    List<Exchange> open =
        world.brokers.stream()
            .limit(100)
            .map(broker -> broker.call(Script.sending(1).idleFor(20_000), Script.answering(1)))
            .toList();
    world.time.run(1_000);

    relay.kill();
    world.time.run(1_000);
    relay.start();
    int before = relay.announces;
    List<Exchange> callers = world.brokers.stream().map(FleetTest::request).toList();
    world.time.run(16_000);

    assertThat(callers).allMatch(Exchange::isWhole);
    assertThat(relay.announces - before).isLessThanOrEqualTo(3_500);
    world.time.run(5_000);
    assertThat(open).allMatch(Exchange::isWhole);
  }

  /// With 64 links on their way, a handshake would take longer than a broker waits.
  @Test
  void aSlowBridgeWastesFewHandshakes() {
    SimBridge bridge = addBridge(60_000);
    addBrokers(600);
    world.time.run(60_000);

    assertThat(bridge.plan.sessions()).as("of 500 that it can compute").isGreaterThan(450);
  }

  @Test
  void thePoolReturnsToItsMinimum() {
    addBridge(0);
    addBrokers(200);
    world.time.run(5_000);
    assertThat(relay.waitingBridges()).isGreaterThan(world.settings.pool);
    world.time.run(15_000);
    assertThat(relay.waitingBridges()).isEqualTo(world.settings.pool);
  }

  @Test
  void strangersDoNotMakeThePoolGrow() {
    addBridge(0);
    relay.losesHandshakes = true;
    IntStream.range(0, 100).forEach(_ -> RawEnd.stranger(world));
    world.time.run(5_000);
    assertThat(relay.waitingBridges()).isEqualTo(world.settings.pool);
  }
}
