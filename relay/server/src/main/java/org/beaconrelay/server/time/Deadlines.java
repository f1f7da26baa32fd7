package org.beaconrelay.server.time;

import java.util.function.Consumer;
import org.beaconrelay.server.transport.EventLoop;
import org.beaconrelay.server.transport.LoopTimer;

/// The clock and the deadlines of a shard. The event loop wakes up only when a deadline is due.
///
/// **Thread:** shard-confined.
public final class Deadlines {
  /// All shards use the same origin, because they share the state of rate limits.
  private static final long ORIGIN_NS = System.nanoTime();

  /// The actions that run before the loop serves its descriptors again. Most of them close a link.
  private static final int BATCH = 128;

  private final DeadlineWheel wheel = new DeadlineWheel(clockNs());
  private final LoopTimer wakeUp;
  private long wakeUpNs = DeadlineWheel.NEVER;

  /// @param onBug receives exceptions of actions, which are defects
  public Deadlines(EventLoop loop, Consumer<Throwable> onBug) {
    this.wakeUp = new LoopTimer(loop, this::onWakeUp, onBug);
  }

  /// The clock of all shards, in nanoseconds since an arbitrary time in this process.
  public static long clockNs() {
    return System.nanoTime() - ORIGIN_NS;
  }

  public void schedule(Deadline deadline, long delayNs) {
    scheduleAt(deadline, clockNs() + delayNs);
  }

  /// @param dueNs by [#clockNs]
  public void scheduleAt(Deadline deadline, long dueNs) {
    wakeUpBy(wheel.schedule(deadline, dueNs));
  }

  public void cancel(Deadline deadline) {
    wheel.cancel(deadline);
  }

  private void wakeUpBy(long lookNs) {
    if (lookNs >= wakeUpNs) {
      return;
    }
    wakeUpNs = lookNs;
    wakeUp.set(Math.max(1, lookNs - clockNs()));
  }

  private void onWakeUp() {
    wakeUpNs = DeadlineWheel.NEVER;
    boolean areDue = false;
    try {
      areDue = wheel.expire(clockNs(), BATCH);
    } finally {
      wakeUpBy(areDue ? clockNs() : wheel.nextLookNs());
    }
  }

  /// Closes the timer. Nothing may be scheduled after that. Call it once.
  public void close() {
    wakeUp.close();
  }
}
