package org.beaconrelay.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Polls for conditions that send no notification.
///
/// The pause between two polls grows with the wait. Many conditions read a log or ask a process, so
/// fast polls take the processors from the work that the test waits for.
public final class Patience {
  private static final long MIN_PAUSE_NS = Duration.ofMillis(1).toNanos();
  private static final long MAX_PAUSE_NS = Duration.ofMillis(50).toNanos();

  /// Two of the longest ticks that Linux has.
  private static final Duration TWO_TICKS = Duration.ofMillis(20);

  private Patience() {}

  /// Waits until a change gives a file other times than the last change did. Before Linux 6.13,
  /// file times advance only with the tick of the kernel.
  public static void untilFileTimesAdvance() {
    long startNs = System.nanoTime();
    until(Duration.ofMinutes(1), "a tick", () -> System.nanoTime() - startNs > TWO_TICKS.toNanos());
  }

  /// Waits until `condition` is true.
  ///
  /// @param wanted description of the condition for the error message
  /// @throws AssertionError if it is not true in time
  public static void until(Duration atMost, String wanted, BooleanSupplier condition) {
    long startNs = System.nanoTime();
    while (!condition.getAsBoolean()) {
      long waitedNs = System.nanoTime() - startNs;
      if (waitedNs > atMost.toNanos()) {
        throw new AssertionError("not within " + atMost + ": " + wanted);
      }
      LockSupport.parkNanos(Math.clamp(waitedNs / 20, MIN_PAUSE_NS, MAX_PAUSE_NS));
    }
  }
}
