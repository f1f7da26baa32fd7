package org.beaconrelay.app.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.beaconrelay.server.link.LinkObserver;
import org.beaconrelay.server.link.LinkRecord;
import org.jspecify.annotations.Nullable;

/// Writes one line for each closed link.
///
/// Links never wait for the log. Records that do not fit into its queue or cannot be written are
/// dropped and counted. Repeated port checks are summarized.
///
/// **Thread:** any. [#onClosed] is lock-free. One thread writes the lines, another reports
/// problems.
public final class ConnectionLog implements LinkObserver {
  /// Capacity of the queue in records: a few megabytes of heap.
  private static final int CAPACITY = 16_384;

  /// PIPE_BUF, see pipe(7): writes up to this size to a pipe are atomic.
  static final int BATCH_BYTES = 4096;

  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

  private static final Duration MAX_WAIT = Duration.ofSeconds(10);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

  private final RecordQueue queue;
  private final LineTarget target;
  private final LinkLines lines;
  private final PortChecks checks;
  private final InstantSource clock;
  private final LogProblems problems;
  private final Thread writing =
      Thread.ofPlatform().daemon().name("beacon-log").unstarted(this::write);
  private final Thread reporting =
      Thread.ofPlatform().daemon().name("beacon-log-problem").unstarted(this::reportRegularly);
  private final StringBuilder batch = new StringBuilder(BATCH_BYTES);
  private final AtomicLong written = new AtomicLong();
  private final CountDownLatch started = new CountDownLatch(1);
  private volatile boolean stopping;

  /// @param capacity maximum number of queued records
  ConnectionLog(
      int capacity,
      LineTarget target,
      LinkLines lines,
      PortChecks checks,
      InstantSource clock,
      LogProblems problems) {
    this.queue = new RecordQueue(capacity);
    this.target = target;
    this.lines = lines;
    this.checks = checks;
    this.clock = clock;
    this.problems = problems;
  }

  /// Creates a log. It queues records until it is started.
  ///
  /// @param listener receives what failed, and why, at most once a minute; it may block
  /// @return null if the log is off
  public static @Nullable ConnectionLog of(
      LogSettings settings, BiConsumer<String, IOException> listener) {
    InstantSource clock = InstantSource.system();
    LogProblems problems = new LogProblems(listener, System::nanoTime);
    LineTarget target =
        switch (settings.destination()) {
          case Destination.Off() -> null;
          case Destination.StandardOutput() -> new StreamTarget(null);
          case Destination.Stream(var path) -> new StreamTarget(path);
          case Destination.Files(var path) ->
              new RollingFiles(path, settings.retention(), clock, problems);
        };
    if (target == null) {
      return null;
    }
    return new ConnectionLog(
        CAPACITY,
        target,
        new LinkLines(settings.address(), settings.hash(), new Pseudonyms(clock)),
        new PortChecks(settings.retention().span()),
        clock,
        problems);
  }

  /// Starts to write records, and to remove old ones.
  public void start() {
    writing.start();
    reporting.start();
    started.countDown();
  }

  /// Starts when another process no longer writes to the same files.
  public void startAfter(CompletionStage<?> free) {
    free.thenRun(this::start);
  }

  @Override
  public void onClosed(LinkRecord link) {
    if (!queue.offer(link)) {
      problems.addOverflow();
    }
  }

  public long written() {
    return written.get();
  }

  /// Records in memory that are neither written nor dropped yet.
  public int unwritten() {
    return queue.held() + checks.held();
  }

  public long dropped() {
    return problems.dropped();
  }

  /// Writes the queued records and stops. Records that cannot be written in time are dropped.
  public void stop(Duration atMost) throws InterruptedException {
    boolean hasStarted = started.await(atMost.toMillis(), TimeUnit.MILLISECONDS);
    stopping = true;
    if (hasStarted) {
      LockSupport.unpark(writing);
      writing.join(atMost);
    }
    int left = unwritten();
    if (left > 0) {
      String why =
          hasStarted
              ? "the relay stopped before they were written"
              : "the earlier process still had the log when this one stopped";
      problems.addDropped(left, new IOException(why));
    }
    if (hasStarted) {
      reporting.interrupt();
      reporting.join(atMost);
    } else {
      problems.reportNow();
    }
  }

  private void reportRegularly() {
    try {
      while (true) {
        Thread.sleep(REPORT_INTERVAL);
        problems.report();
      }
    } catch (InterruptedException e) {
      problems.reportNow();
    }
  }

  // ---- the thread that writes

  /// Writes the records in batches. A batch that cannot be written is dropped. The next one is
  /// tried after a pause. Meanwhile records queue up.
  private void write() {
    boolean last;
    do {
      last = stopping;
      lines.rotateKeyDaily();
      try {
        writeSummaries(checks.takeDue(clock.millis()));
        writeQueued();
        if (last) {
          writeSummaries(checks.takeDue(Long.MAX_VALUE));
        }
        long dueMs = maintain();
        if (!last) {
          queue.await(Math.clamp(dueMs - clock.millis(), 0, MAX_WAIT.toMillis()));
        }
      } catch (IOException e) {
        if (last) {
          dropQueued(e);
        } else {
          pause();
        }
      }
    } while (!last);
    close();
  }

  private void writeSummaries(List<PortChecks.Summary> summaries) throws IOException {
    for (int i = 0; i < summaries.size(); i++) {
      LinkRecord link = summaries.get(i).link();
      batch.setLength(0);
      lines.append(batch, link, summaries.get(i).links());
      writeBatch(target.startOfSpan(link.closedMs()), 1, summaries.size() - i);
    }
  }

  private void writeQueued() throws IOException {
    for (LinkRecord first = peek(); first != null; first = peek()) {
      long spanStartMs = target.startOfSpan(first.closedMs());
      int count = takeBatch(first, spanStartMs);
      try {
        writeBatch(spanStartMs, count, count);
      } finally {
        queue.release(count);
      }
    }
  }

  /// @param lost records that are lost if this fails
  private void writeBatch(long spanStartMs, int count, int lost) throws IOException {
    try {
      target.write(spanStartMs, batch.toString().getBytes(StandardCharsets.US_ASCII));
      written.addAndGet(count);
    } catch (IOException e) {
      problems.addDropped(lost, e);
      throw e;
    }
  }

  /// Returns the next record that needs a line of its own, without removing it; null if there is
  /// none.
  private @Nullable LinkRecord peek() {
    LinkRecord next = queue.peek();
    while (next != null && checks.add(next)) {
      queue.remove();
      queue.release(1);
      next = queue.peek();
    }
    return next;
  }

  /// Fills the batch with records of one time span.
  ///
  /// @return the number of records
  private int takeBatch(LinkRecord first, long spanStartMs) {
    batch.setLength(0);
    int count = 0;
    @Nullable LinkRecord link = first;
    while (link != null
        && batch.length() + LinkLines.MAX_BYTES <= BATCH_BYTES
        && target.startOfSpan(link.closedMs()) == spanStartMs) {
      lines.append(batch, link);
      queue.remove();
      count++;
      link = peek();
    }
    return count;
  }

  private long maintain() throws IOException {
    try {
      return target.maintain();
    } catch (IOException e) {
      problems.add("cannot be written", e);
      throw e;
    }
  }

  private void dropQueued(IOException why) {
    int count = 0;
    for (; queue.peek() != null; count++) {
      queue.remove();
    }
    problems.addDropped(count, why);
    queue.release(count);
  }

  private void pause() {
    long untilNs = System.nanoTime() + PAUSE_AFTER_FAILURE.toNanos();
    long leftNs = PAUSE_AFTER_FAILURE.toNanos();
    while (leftNs > 0 && !stopping) {
      LockSupport.parkNanos(this, leftNs);
      leftNs = untilNs - System.nanoTime();
    }
  }

  private void close() {
    try {
      target.close();
    } catch (IOException e) {
      problems.add("cannot be closed", e);
    }
  }
}
