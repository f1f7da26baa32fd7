package org.beaconrelay.app.supervisor;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.beaconrelay.base.threads.Failures;

/// A thread that starts full garbage collections, to keep the heap in proportion to the live data.
/// The serial collector frees old objects only when the heap is at its maximum, which follows the
/// memory of the host. Without this class, the garbage of a small service would grow to gigabytes.
///
/// **Thread:** confined to one.
public final class FullCollections {
  /// It starts no collection below this size, or below a third of a smaller heap.
  static final long MIN_BYTES = 128L << 20;

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final long minBytes;
  private final LongSupplier usedBytes;
  private final LongSupplier allowedBytes;
  private final Runnable collector;
  private long liveBytes;

  FullCollections(
      long maxBytes, LongSupplier usedBytes, LongSupplier allowedBytes, Runnable collector) {
    this.minBytes = Math.min(MIN_BYTES, maxBytes / 3);
    this.usedBytes = usedBytes;
    this.allowedBytes = allowedBytes;
    this.collector = collector;
  }

  /// Starts a thread that runs until the process ends.
  ///
  /// @param allowedBytes a size that needs no collection now, because the service holds that much.
  ///   A full collection stops all threads, so growth alone should not cause one.
  public static void start(LongSupplier allowedBytes) {
    Runtime jvm = Runtime.getRuntime();
    FullCollections collections =
        new FullCollections(
            jvm.maxMemory(), () -> jvm.totalMemory() - jvm.freeMemory(), allowedBytes, System::gc);
    Failures.startDaemon("beacon-heap", collections::collectRegularly);
  }

  private void collectRegularly() throws InterruptedException {
    while (true) {
      Thread.sleep(INTERVAL);
      collectIfDue();
    }
  }

  void collectIfDue() {
    // Half as much again as was alive last time, so that each collection is worth its pause.
    long limitBytes = Math.max(minBytes, Math.max(allowedBytes.getAsLong(), liveBytes / 2 * 3));
    if (usedBytes.getAsLong() > limitBytes) {
      collector.run();
      liveBytes = usedBytes.getAsLong();
    }
  }
}
