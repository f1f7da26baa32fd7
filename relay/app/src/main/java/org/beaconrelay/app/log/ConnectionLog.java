package org.beaconrelay.app.log;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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

  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

  private final RecordQueue queue;
  private final PortChecks checks;
  private final LogProblems problems;
  private final LogWriter writer;
  private final Thread writing;
  private final Thread reporting =
      Thread.ofPlatform().daemon().name("beacon-log-problem").unstarted(this::reportRegularly);

  private final CountDownLatch started = new CountDownLatch(1);

  /// @param capacity maximum number of queued records
  ConnectionLog(
      int capacity,
      LineTarget target,
      LinkLines lines,
      PortChecks checks,
      InstantSource clock,
      LogProblems problems) {
    this.queue = new RecordQueue(capacity);
    this.checks = checks;
    this.problems = problems;
    this.writer = new LogWriter(queue, target, lines, checks, clock, problems);
    this.writing = Thread.ofPlatform().daemon().name("beacon-log").unstarted(writer);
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
    return writer.written();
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
    writer.stop();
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
}
