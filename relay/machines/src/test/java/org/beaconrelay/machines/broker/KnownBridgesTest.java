package org.beaconrelay.machines.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.beaconrelay.machines.NoEvents;
import org.beaconrelay.machines.Timeouts;
import org.junit.jupiter.api.Test;

final class KnownBridgesTest {
  private final KnownBridges known =
      new KnownBridges(new NoEvents(), new SplittableRandom(1), () -> 0);

  @Test
  void relaysCannotFillItOrDisplaceAConnectedBridge() {
    for (int i = 1; i < 100; i++) {
      known.onListed(IntStream.range(32 * i, 32 * i + 32).boxed().toList(), 0);
    }
    known.reconcile(Set.of(7), 0);

    assertThat(known.all()).hasSizeLessThan(100);
    assertThat(known.wanted(0)).hasSize(KnownBridges.MAX_USED).startsWith(7);
    known.reconcile(Set.of(7), Timeouts.BRIDGE_GONE_MS);
    assertThat(known.all()).containsExactly(7);
  }
}
