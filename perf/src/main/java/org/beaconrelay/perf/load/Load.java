package org.beaconrelay.perf.load;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.HdrHistogram.ValueRecorder;
import org.beaconrelay.perf.pairs.LimitException;

/// A running load.
///
/// **Owns:** its threads and connections.
abstract class Load implements Closeable {
  static final Duration FINISH_TIMEOUT = Duration.ofSeconds(10);

  /// A load with a set rate leaves operations out while it is more than this behind. Otherwise one
  /// that is too high would never end.
  static final Duration MAX_BACKLOG = Duration.ofSeconds(2);

  private static final double MIN_SHARE_OF_RATE = 0.9;
  private static final int POLL_MS = 50;

  private final Recorder latencies = new Recorder(Timeline.DIGITS);
  private final Histogram delays = new ConcurrentHistogram(Timeline.DIGITS);
  private final CompletableFuture<Void> failure = new CompletableFuture<>();
  private final Map<String, Long> rejected = new ConcurrentHashMap<>();
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong missed = new AtomicLong();
  private final AtomicLong unprepared = new AtomicLong();
  private volatile boolean measuring;
  private volatile boolean stopping;
  private long measuredFromNs;

  /// The number of completed bytes, messages or pairs.
  long done() {
    return done.get();
  }

  /// Whether [#done] is a number of bytes.
  boolean countsBytes() {
    return false;
  }

  /// The time that the path adds before the first operation is complete.
  Duration lead() {
    return Duration.ZERO;
  }

  /// The rate that a scenario has set.
  ///
  /// @param key the key that sets it. A scenario without that key has only one part, and `rate`
  /// @param wanted its value
  /// @param unit such as `Mbit/s`
  /// @param donePerUnit by how much [Load#done] grows in a second at a rate of one unit
  record Rate(String key, double wanted, String unit, double donePerUnit) {}

  /// Empty if the load is as fast as it can be.
  Optional<Rate> rate() {
    return Optional.empty();
  }

  /// The operations by which it has fallen behind its rate. A short run can end before it has to
  /// leave one out.
  ///
  /// @return 0 if a short pause of the host explains that
  final double overdue(double perSecond, double seconds) {
    double wanted = rate().map(rate -> rate.wanted() * rate.donePerUnit()).orElse(0.0);
    return isSlow(wanted, perSecond, seconds) && rejected.isEmpty()
        ? Math.ceil((wanted - perSecond) * seconds)
        : 0;
  }

  boolean isSlow(double wantedPerSecond, double perSecond, double seconds) {
    return perSecond < MIN_SHARE_OF_RATE * wantedPerSecond
        && (wantedPerSecond - perSecond) * seconds > Math.max(1, wantedPerSecond);
  }

  /// Stops sending, and waits until everything has arrived.
  ///
  /// @throws IOException if something is missing or wrong
  abstract void finish() throws IOException, InterruptedException;

  /// Starts recording, after the warm-up.
  final void measure() {
    latencies.reset(); // begins the first interval
    measuredFromNs = System.nanoTime();
    measuring = true;
  }

  /// Completes exceptionally when the load fails; otherwise never.
  final CompletableFuture<Void> failure() {
    return failure;
  }

  /// The time from when an operation was due until it was complete, in nanoseconds, for each that
  /// has ended since the last call.
  final Histogram takeLatencies() {
    return latencies.getIntervalHistogram();
  }

  /// How late the generator itself began operations, in nanoseconds. Unless these times are much
  /// less than the latencies, the generator is the bottleneck.
  final Histogram delays() {
    return delays;
  }

  /// Links that the relay has rejected because of a limit since the end of the warm-up, by what the
  /// user can do about it.
  final Map<String, Long> rejected() {
    return Map.copyOf(rejected);
  }

  final void reject(LimitException e) {
    if (measuring) {
      rejected.merge(String.valueOf(e.getMessage()), 1L, Long::sum);
    }
  }

  /// The operations that were left out since the end of the warm-up.
  final long missed() {
    return missed.get();
  }

  final void miss(long operations) {
    if (measuring) {
      missed.addAndGet(operations);
    }
  }

  /// Leaves out the operations that are overdue by more than [#MAX_BACKLOG].
  ///
  /// @return when the first one that is left is due
  final long skipBacklog(long dueNs, long intervalNs) {
    long excessNs = System.nanoTime() - dueNs - MAX_BACKLOG.toNanos();
    long count = intervalNs == 0 ? 0 : Math.max(0, excessNs / intervalNs);
    miss(count);
    return dueNs + count * intervalNs;
  }

  final void fail(Exception e) {
    failure.completeExceptionally(e);
  }

  /// Passes each key that is ready to `onReady`. An error of the selector fails the load.
  final void selectUntilClosed(Selector selector, Consumer<SelectionKey> onReady) {
    try {
      while (selector.isOpen()) {
        selector.select(onReady);
      }
    } catch (IOException e) {
      fail(e);
    } catch (ClosedSelectorException _) {
      // The load is closed.
    }
  }

  final void stop() {
    stopping = true;
  }

  final boolean isStopping() {
    return stopping || failure.isDone();
  }

  /// When the next periodic operation is due. The first interval begins at the end of the warm-up;
  /// until then, operations are due at once.
  final long nextDueNs(long intervalNs) {
    long nowNs = System.nanoTime();
    if (!measuring || intervalNs == 0) {
      return nowNs;
    }
    long past = (nowNs - measuredFromNs) / intervalNs;
    return measuredFromNs + (past + 1) * intervalNs;
  }

  /// Counts an operation that is complete now.
  final void complete(long dueNs) {
    record(latencies, dueNs);
    done.incrementAndGet();
  }

  /// Records an operation that the generator begins now.
  final void recordDelay(long dueNs) {
    record(delays, dueNs);
  }

  /// Records an operation whose links were not open when it was due. Its latency includes the rest.
  final void recordUnprepared(long dueNs) {
    if (isMeasured(dueNs)) {
      unprepared.incrementAndGet();
    }
  }

  final long unprepared() {
    return unprepared.get();
  }

  private boolean isMeasured(long dueNs) {
    return measuring && dueNs - measuredFromNs >= 0;
  }

  private void record(ValueRecorder times, long dueNs) {
    if (isMeasured(dueNs)) {
      times.recordValue(Math.max(0, System.nanoTime() - dueNs));
    }
  }

  /// Returns when all operations that have begun are complete.
  final void awaitLast(ExecutorService operations, Duration atMost)
      throws IOException, InterruptedException {
    operations.shutdown();
    if (!operations.awaitTermination(atMost.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new IOException("a pair has got no answer for %d s".formatted(atMost.toSeconds()));
    }
    throwFailure();
  }

  final void throwFailure() throws IOException {
    if (failure.isCompletedExceptionally()) {
      throw new IOException(failure.exceptionNow().getMessage(), failure.exceptionNow());
    }
  }

  /// Something that becomes true.
  interface State {
    boolean isReached() throws IOException;
  }

  /// @return whether it was reached in time
  static boolean await(Duration atMost, State state) throws IOException, InterruptedException {
    long giveUpNs = System.nanoTime() + atMost.toNanos();
    while (!state.isReached()) {
      if (giveUpNs - System.nanoTime() < 0) {
        return false;
      }
      Thread.sleep(POLL_MS);
    }
    return true;
  }

  static void sleepUntil(long dueNs) {
    for (long leftNs = dueNs - System.nanoTime();
        leftNs > 0 && !Thread.currentThread().isInterrupted();
        leftNs = dueNs - System.nanoTime()) {
      LockSupport.parkNanos(leftNs);
    }
  }
}
