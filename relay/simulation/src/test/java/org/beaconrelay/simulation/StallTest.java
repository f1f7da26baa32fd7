package org.beaconrelay.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A stall resets no connection whose data would fit the kernel's buffers. No world here excuses a
/// reset.
final class StallTest {
  enum Stalled {
    RELAY,
    BRIDGE,
    BROKER
  }

  private final World world = new World(1);

  private SimBroker start() {
    world.settings.bytesPerS = 125_000_000;
    world.addRelay();
    world.addBridge();
    SimBroker broker = world.addBroker();
    world.time.run(3_000);
    return broker;
  }

  @ParameterizedTest
  @CsvSource({"BRIDGE, false", "BROKER, true", "RELAY, false", "RELAY, true"})
  void distantStreamsAndNewCallersSurviveAStall(Stalled stalled, boolean isUpload) {
    world.settings.tunesBuffers = true;
    world.settings.callerDelayUs = 10_000;
    world.settings.serviceDelayUs = 10_000;
    SimBroker broker = start();
    for (int i = 0; i < 30; i++) {
      List<Script> ends = List.of(Script.streaming(5), Script.sending(1));
      broker.call(ends.get(isUpload ? 0 : 1), ends.get(isUpload ? 1 : 0));
    }
    world.time.run(2_000);

    switch (stalled) {
      case RELAY -> world.stallRelays(1_500);
      case BRIDGE -> world.bridges.getFirst().stall(400);
      case BROKER -> broker.stall(400);
    }
    for (int i = 0; i < 15; i++) {
      world.time.run(200);
      broker.call(Script.sending(1), Script.answering(1));
    }
    world.finish();

    assertThat(world.exchanges).hasSize(45).allMatch(Exchange::isWhole);
  }
}
