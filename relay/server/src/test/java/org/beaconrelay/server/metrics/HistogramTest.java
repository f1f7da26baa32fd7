package org.beaconrelay.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class HistogramTest {
  private final Histogram histogram = new Histogram(new long[] {10, 100, 1000});

  private long[] counts() {
    return IntStream.rangeClosed(0, histogram.buckets()).mapToLong(histogram::count).toArray();
  }

  @Test
  void countsInTheFirstMatchingBucket() {
    for (long ns : new long[] {0, 10, 11, 100, 1000, 1001, Long.MAX_VALUE / 2}) {
      histogram.record(ns);
    }
    assertThat(counts()).containsExactly(2, 2, 1, 2);
    assertThat(histogram.count()).isEqualTo(7);
    assertThat(histogram.sumNs()).isEqualTo(10 + 11 + 100 + 1000 + 1001 + Long.MAX_VALUE / 2);
  }

  @Test
  void countsNegativeDurationsAsZero() {
    histogram.record(-5);
    assertThat(counts()).containsExactly(1, 0, 0, 0);
    assertThat(histogram.sumNs()).isZero();
  }

  @Test
  void addsDurations() {
    Timings one = new Timings();
    Timings other = new Timings();
    Histogram sum = ShardTiming.WAIT.newHistogram();
    one.get(ShardTiming.WAIT).record(1_000_000);
    other.get(ShardTiming.WAIT).record(2_000_000);
    other.get(ShardTiming.PAIRING).record(3);
    sum.addAll(one.get(ShardTiming.WAIT));
    sum.addAll(other.get(ShardTiming.WAIT));
    assertThat(sum.count()).isEqualTo(2);
    assertThat(sum.sumNs()).isEqualTo(3_000_000);
    assertThat(other.get(ShardTiming.PAIRING).count()).isEqualTo(1);
    assertThat(other.get(ShardTiming.HANDSHAKE).count()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void hasAscendingBounds(ShardTiming timing) {
    Histogram made = timing.newHistogram();
    assertThat(IntStream.range(0, made.buckets()).mapToObj(made::boundNs))
        .isSorted()
        .doesNotHaveDuplicates();
  }
}
