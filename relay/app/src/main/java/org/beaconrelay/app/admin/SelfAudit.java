package org.beaconrelay.app.admin;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.beaconrelay.server.Census;
import org.jspecify.annotations.Nullable;

/// Compares the relay's counters with the links, pairs and pipes that it holds.
///
/// If they differ twice in a row, that is a defect, and the relay is no longer ready. If an event
/// loop does not respond twice in a row, it hangs, and the relay is no longer live.
///
/// **Thread:** any.
final class SelfAudit {
  /// Returns the state of the relay, including the differences found.
  interface CensusSource {
    Census census(Duration atMost) throws TimeoutException, InterruptedException;
  }

  private static final Logger LOGGER = System.getLogger(SelfAudit.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_IN_A_ROW = 2;

  /// How long a result is reused at least, so that frequent scrapes do not keep event loops busy.
  static final Duration CACHE_TIME = Duration.ofMillis(200);

  /// With many links, a result is reused for so many times as long as its audit took.
  private static final int CACHE_FACTOR = 10;

  private static final Duration MAX_CACHE_TIME = Duration.ofSeconds(4);

  private final CensusSource source;
  private final LongSupplier nanoTime;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable Census latest;
  private long freshUntilNs;
  private long audits;
  private long failures;
  private int failuresInARow;
  private int timeoutsInARow;
  private List<String> faults = List.of();

  /// @param nanoTime monotonic clock
  SelfAudit(CensusSource source, LongSupplier nanoTime) {
    this.source = source;
    this.nanoTime = nanoTime;
  }

  /// Audits the relay, unless the last result is still fresh.
  ///
  /// @return the state of the relay, or null if an event loop did not respond
  @Nullable Census census() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long begunNs = nanoTime.getAsLong();
      if (latest == null || begunNs - freshUntilNs >= 0) {
        latest = takeCensus();
        long endNs = nanoTime.getAsLong();
        long wantedNs = CACHE_FACTOR * (endNs - begunNs);
        freshUntilNs = endNs + Math.clamp(wantedNs, CACHE_TIME.toNanos(), MAX_CACHE_TIME.toNanos());
      }
      return latest;
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Census takeCensus() throws InterruptedException {
    try {
      Census census = source.census(TIMEOUT);
      onCensus(census.faults());
      return census;
    } catch (TimeoutException _) {
      onTimeout();
      return null;
    }
  }

  private synchronized void onCensus(List<String> differences) {
    audits++;
    timeoutsInARow = 0;
    failuresInARow = differences.isEmpty() ? 0 : failuresInARow + 1;
    failures += differences.isEmpty() ? 0 : 1;
    faults = differences;
    if (failuresInARow == MAX_IN_A_ROW) {
      LOGGER.log(
          Level.ERROR,
          "self-audit failed: a defect, please report it: " + String.join("; ", differences));
    }
  }

  private synchronized void onTimeout() {
    timeoutsInARow++;
    if (timeoutsInARow == MAX_IN_A_ROW) {
      LOGGER.log(Level.ERROR, "self-audit: an event loop does not respond. Restart the relay");
    }
  }

  /// Whether an event loop hangs.
  synchronized boolean isStuck() {
    return timeoutsInARow >= MAX_IN_A_ROW;
  }

  /// False after two failures in a row.
  synchronized boolean isOk() {
    return failuresInARow < MAX_IN_A_ROW;
  }

  /// Why the relay should get no new links; empty if it can.
  synchronized List<String> problems() {
    List<String> problems = new ArrayList<>();
    if (isStuck()) {
      problems.add(ServiceAdmin.EVENT_LOOP_HANGS);
    }
    if (!isOk()) {
      problems.add("self-audit failed, a defect: " + String.join("; ", faults));
    }
    return problems;
  }

  /// Number of completed audits.
  synchronized long audits() {
    return audits;
  }

  /// Number of audits that found differences.
  synchronized long failures() {
    return failures;
  }
}
