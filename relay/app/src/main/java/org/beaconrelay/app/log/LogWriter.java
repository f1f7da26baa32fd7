package org.beaconrelay.app.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.beaconrelay.server.link.LinkRecord;
import org.jspecify.annotations.Nullable;

/// Takes the records of the [ConnectionLog] from its queue, and writes their lines.
///
/// **Thread:** that of [#run]; [#written] and [#stop] on any. **Owns:** the target.
final class LogWriter implements Runnable {
  /// PIPE_BUF, see pipe(7): writes up to this size to a pipe are atomic.
  static final int BATCH_BYTES = 4096;

  private static final Duration MAX_WAIT = Duration.ofSeconds(10);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

  private final RecordQueue queue;
  private final LineTarget target;
  private final LinkLines lines;
  private final PortChecks checks;
  private final InstantSource clock;
  private final LogProblems problems;
  private final StringBuilder batch = new StringBuilder(BATCH_BYTES);
  private final AtomicLong written = new AtomicLong();
  private volatile boolean stopping;

  LogWriter(
      RecordQueue queue,
      LineTarget target,
      LinkLines lines,
      PortChecks checks,
      InstantSource clock,
      LogProblems problems) {
    this.queue = queue;
    this.target = target;
    this.lines = lines;
    this.checks = checks;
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
