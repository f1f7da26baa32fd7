package org.beaconrelay.endpoint.status;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/// A histogram of times.
///
/// @param counts one for each of the [#BOUNDS_MS], not cumulative, and one for longer times
public record TimeHistogram(List<Long> counts, long sumNs) {
  /// The inclusive upper bound of each bucket.
  public static final List<Integer> BOUNDS_MS =
      List.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000);

  public long count() {
    return counts.stream().mapToLong(Long::longValue).sum();
  }

  /// The times that were added after an earlier reading.
  public TimeHistogram minus(TimeHistogram earlier) {
    return new TimeHistogram(
        IntStream.range(0, counts.size())
            .mapToObj(i -> counts.get(i) - earlier.counts.get(i))
            .toList(),
        sumNs - earlier.sumNs);
  }

  /// Collects times, without allocation or lock.
  ///
  /// **Thread:** any.
  static final class Recorder {
    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS_MS.size() + 1);
    private final AtomicLong sumNs = new AtomicLong();

    void record(long ns) {
      int bucket = 0;
      while (bucket < BOUNDS_MS.size()
          && ns > TimeUnit.MILLISECONDS.toNanos(BOUNDS_MS.get(bucket))) {
        bucket++;
      }
      counts.incrementAndGet(bucket);
      sumNs.addAndGet(ns);
    }

    TimeHistogram read() {
      return new TimeHistogram(
          IntStream.range(0, counts.length()).mapToObj(counts::get).toList(), sumNs.get());
    }
  }
}
