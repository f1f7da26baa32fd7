package org.beaconrelay.app.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The task of a [RecordLog]'s thread. It takes records from the queue, and writes their lines.
///
/// **Thread:** the caller of [#run]; [#written] and [#stop] on any. **Owns:** the target.
final class LogWriter<R> implements Runnable {
  /// PIPE_BUF, see pipe(7): writes up to this size to a pipe are atomic.
  static final int BATCH_BYTES = 4096;

  /// A queue that never gets empty must not hold back the summaries, which say what is missing.
  static final int BATCHES_PER_ROUND = 64;

  private static final Duration MAX_WAIT = Duration.ofSeconds(10);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

  private final RecordQueue<R> queue;
  private final LineTarget target;
  private final LineFormat<R> lines;
  private final InstantSource clock;
  private final LogProblems problems;
  private final StringBuilder batch = new StringBuilder(BATCH_BYTES);
  private final AtomicLong written = new AtomicLong();
  private volatile boolean stopping;

  /// Records that have left the queue, and still count as held.
  private int taken;

  LogWriter(
      RecordQueue<R> queue,
      LineTarget target,
      LineFormat<R> lines,
      InstantSource clock,
      LogProblems problems) {
    this.queue = queue;
    this.target = target;
    this.lines = lines;
    this.clock = clock;
    this.problems = problems;
  }

  long written() {
    return written.get();
  }

  /// Lets [#run] write what is queued, and return. Its thread has to be unparked.
  void stop() {
    stopping = true;
  }

  /// Writes the records in batches. A batch that cannot be written is dropped. The next one is
  /// tried after a pause. Meanwhile records queue up.
  @Override
  public void run() {
    boolean last;
    do {
      last = stopping;
      long totalsDueMs = lines.writeTotals(target, false);
      try {
        writeSummaries(lines.takeDue(clock.millis()));
        writeQueued(last ? Long.MAX_VALUE : BATCHES_PER_ROUND);
        if (last) {
          writeSummaries(lines.takeDue(Long.MAX_VALUE));
        }
        long dueMs = Math.min(maintain(), totalsDueMs);
        if (!stopping) { // a wait inside the write can have used up the stop's wake-up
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
    lines.writeTotals(target, true);
    close();
  }

  private void writeSummaries(List<LineFormat.Summary> summaries) throws IOException {
    int left = summaries.stream().mapToInt(LineFormat.Summary::records).sum();
    for (LineFormat.Summary summary : summaries) {
      batch.setLength(0);
      batch.append(summary.line());
      writeBatch(target.startOfSpan(summary.timeMs()), 1, left);
      left -= summary.records();
      summary.onWritten().run();
    }
  }

  private void writeQueued(long maxBatches) throws IOException {
    try {
      writeBatches(maxBatches);
    } catch (RuntimeException | Error e) {
      if (queue.peek() != null) { // it may be the cause, and would fail again
        queue.remove();
        taken++;
      }
      problems.addDropped(taken, new IOException("the writer has failed", e));
      releaseTaken();
      throw e;
    }
  }

  private void writeBatches(long maxBatches) throws IOException {
    long batches = 0;
    for (R first = peek(); first != null && batches++ < maxBatches; first = peek()) {
      long spanStartMs = target.startOfSpan(lines.timeMs(first));
      takeBatch(first, spanStartMs);
      try {
        writeBatch(spanStartMs, taken, taken);
      } catch (IOException e) {
        releaseTaken();
        throw e;
      }
      releaseTaken();
    }
  }

  private void releaseTaken() {
    queue.release(taken);
    taken = 0;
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
  private @Nullable R peek() {
    R next = queue.peek();
    while (next != null && lines.summarizes(next)) {
      queue.remove();
      queue.release(1);
      next = queue.peek();
    }
    return next;
  }

  /// Fills the batch with records of one time span.
  private void takeBatch(R first, long spanStartMs) {
    batch.setLength(0);
    @Nullable R next = first;
    while (next != null
        && batch.length() + LinkLines.MAX_BYTES <= BATCH_BYTES
        && target.startOfSpan(lines.timeMs(next)) == spanStartMs) {
      lines.append(batch, next);
      queue.remove();
      taken++;
      next = peek();
    }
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
    for (; queue.peek() != null; taken++) {
      queue.remove();
    }
    problems.addDropped(taken, why);
    releaseTaken();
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
