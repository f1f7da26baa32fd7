package org.beaconrelay.app.log;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Counts dropped records, and reports them and other problems of the log at most once a minute.
///
/// **Thread:** any; only the report methods may block.
final class LogProblems {
  private static final long INTERVAL_NS = Duration.ofMinutes(1).toNanos();

  private record Problem(String what, IOException why) {}

  private final IOException tooFast = new IOException("they come faster than they can be logged");
  private final BiConsumer<String, IOException> listener;
  private final LongSupplier clockNs;
  private final AtomicLong dropped = new AtomicLong();
  private volatile IOException whyDropped = tooFast;
  private volatile @Nullable Problem other;
  private long reportedDropped;
  private long reportedNs;
  private boolean hasReported;

  /// @param listener receives what failed, and why; it may block
  LogProblems(BiConsumer<String, IOException> listener, LongSupplier clockNs) {
    this.listener = listener;
    this.clockNs = clockNs;
  }

  /// Counts a record that did not fit into the queue.
  void addOverflow() {
    addDropped(1, tooFast);
  }

  /// Counts dropped records.
  void addDropped(long records, IOException why) {
    whyDropped = why;
    dropped.addAndGet(records);
  }

  /// Records another problem.
  void add(String what, IOException why) {
    other = new Problem(what, why);
  }

  /// Records a problem that repeats all the time, and so must not displace another one.
  void addRecurring(String what, IOException why) {
    if (other == null) {
      add(what, why);
    }
  }

  long dropped() {
    return dropped.get();
  }

  /// Reports the latest problem, unless one was reported within the last minute.
  synchronized void report() {
    if (!hasReported || clockNs.getAsLong() - reportedNs >= INTERVAL_NS) {
      reportNow();
    }
  }

  /// Reports one problem. Dropped records come first.
  synchronized void reportNow() {
    long unreported = dropped.get() - reportedDropped;
    Problem problem = other;
    if (unreported == 0 && problem == null) {
      return;
    }
    reportedNs = clockNs.getAsLong();
    hasReported = true;
    if (unreported > 0) {
      reportedDropped += unreported;
      String records = unreported == 1 ? "1 record" : unreported + " records";
      listener.accept(records + " dropped", whyDropped);
    } else if (problem != null) {
      other = null;
      listener.accept(problem.what(), problem.why());
    }
  }
}
