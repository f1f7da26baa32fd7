package org.beaconrelay.server.metrics;

import java.util.stream.Stream;

/// A histogram for each [ShardTiming].
///
/// **Thread:** as a [Histogram].
public final class Timings {
  private final Histogram[] histograms =
      Stream.of(ShardTiming.values()).map(ShardTiming::newHistogram).toArray(Histogram[]::new);

  public Histogram get(ShardTiming timing) {
    return histograms[timing.ordinal()];
  }
}
