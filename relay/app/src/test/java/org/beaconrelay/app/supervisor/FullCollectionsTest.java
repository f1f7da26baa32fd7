package org.beaconrelay.app.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FullCollectionsTest {
  private long liveBytes;
  private long garbageBytes;
  private long allowedBytes;
  private int count;
  private final FullCollections collections =
      new FullCollections(
          4L << 30,
          () -> liveBytes + garbageBytes,
          () -> allowedBytes,
          () -> {
            garbageBytes = 0;
            count++;
          });

  private int countAfterGarbage(long bytes) {
    garbageBytes += bytes;
    collections.collectIfDue();
    return count;
  }

  @Test
  void aSmallServiceKeepsLittleGarbage() {
    assertThat(countAfterGarbage(FullCollections.MIN_BYTES)).isZero();
    assertThat(countAfterGarbage(1)).isOne();
  }

  @Test
  void aSmallContainerKeepsLess() {
    new FullCollections(96 << 20, () -> 33 << 20, () -> 0, () -> count++).collectIfDue();
    assertThat(count).isOne();
  }

  @Test
  void growthThatIsExpectedCausesNoPause() {
    liveBytes = 400L << 20;
    allowedBytes = 700L << 20;
    assertThat(countAfterGarbage(300L << 20)).isZero();
    assertThat(countAfterGarbage(1)).isOne();
  }

  @Test
  void otherGrowthCausesOnePauseAndNotOneEachSecond() {
    liveBytes = 400L << 20;
    assertThat(countAfterGarbage(0)).isOne();
    assertThat(countAfterGarbage(200L << 20)).isOne();
    assertThat(countAfterGarbage(1)).isEqualTo(2);
  }
}
