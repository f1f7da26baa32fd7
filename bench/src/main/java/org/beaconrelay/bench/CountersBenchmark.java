package org.beaconrelay.bench;

import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Counters;
import org.openjdk.jmh.annotations.Benchmark;

/// Adding to a counter and reading it, on the thread that owns it.
///
/// Run: `bench/run Counters`
public class CountersBenchmark extends RelayRole {
  private final Counters<Counter> counters = new Counters<>(Counter.class);

  @Benchmark
  public void add() {
    counters.add(Counter.PIPE_WAITS, 64);
  }

  @Benchmark
  public long get() {
    return counters.get(Counter.PIPE_WAITS);
  }
}
