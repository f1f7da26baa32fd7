package org.beaconrelay.identity.simulation;

import java.time.Duration;
import java.time.Instant;
import org.beaconrelay.identity.Timing;

/// Time that passes only when a history says so, or a process pauses.
public final class SimTime implements Timing {
  static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  /// All pauses take this long, because their jitter is not seeded.
  private static final Duration PAUSE = Duration.ofMillis(500);

  private long nowNs;

  public void pass(Duration time) {
    nowNs += time.toNanos();
  }

  @Override
  public Instant instant() {
    return START.plusNanos(nowNs);
  }

  /// No two events have the same time.
  @Override
  public long nanoTime() {
    return ++nowNs;
  }

  @Override
  public void pause(Duration time) {
    pass(time.isPositive() ? PAUSE : Duration.ZERO);
  }

  @Override
  public void start(String name, Runnable task) {
    task.run();
  }
}
