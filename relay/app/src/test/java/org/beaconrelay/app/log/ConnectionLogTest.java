package org.beaconrelay.app.log;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConnectionLogTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int CAPACITY = 100;
  private static final String TOO_FAST =
      "23 records dropped: they come faster than they can be logged";
  private static final long SPAN_MS = 3_600_000;

  private final ManualClock clock = new ManualClock("2026-11-26T10:00:00Z");
  private final List<String> reported = Collections.synchronizedList(new ArrayList<>());

  private ConnectionLog log(LineTarget target) {
    LogProblems problems = new LogProblems(this::report, System::nanoTime);
    return new ConnectionLog(
        CAPACITY,
        target,
        Links.fullLines(clock),
        new PortChecks(Duration.ofMillis(SPAN_MS)),
        clock,
        problems);
  }

  private void report(String what, IOException why) {
    reported.add(what + ": " + why.getMessage());
  }

  /// A target in memory with spans of one hour.
  private static class Memory implements LineTarget {
    final List<String> lines = Collections.synchronizedList(new ArrayList<>());
    final List<Integer> batches = Collections.synchronizedList(new ArrayList<>());
    volatile boolean closed;

    @Override
    public long startOfSpan(long ms) {
      return ms - Math.floorMod(ms, SPAN_MS);
    }

    @Override
    public void write(long spanStartMs, byte[] text) throws IOException {
      assertThat(text).hasSizeLessThanOrEqualTo(LogWriter.BATCH_BYTES);
      List<String> batch = new String(text, US_ASCII).lines().toList();
      assertThat(batch)
          .allSatisfy(
              line ->
                  assertThat(WrittenRecord.closed(line))
                      .isBetween(
                          Instant.ofEpochMilli(spanStartMs),
                          Instant.ofEpochMilli(spanStartMs + SPAN_MS - 1)));
      batches.add(batch.size());
      lines.addAll(batch);
    }

    @Override
    public long maintain() throws IOException {
      return Long.MAX_VALUE;
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  private void close(ConnectionLog log, int links) {
    for (int i = 0; i < links; i++) {
      log.onClosed(Links.closed(clock.instant().plus(Duration.ofMinutes(i))));
    }
  }

  @Test
  void writesRecords() throws InterruptedException {
    Memory memory = new Memory();
    ConnectionLog log = log(memory);
    log.start();
    close(log, CAPACITY);
    Patience.until(PATIENCE, "all records are written", () -> log.written() == CAPACITY);
    assertThat(memory.lines).hasSize(CAPACITY).isSorted();
    log.stop(PATIENCE);
    assertThat(memory.closed).isTrue();
    assertThat(reported).isEmpty();
  }

  @Test
  @Tag("slow")
  void countsWhatADefectLosesAndGoesOn() throws InterruptedException {
    AtomicBoolean fails = new AtomicBoolean(true);
    ConnectionLog log =
        log(
            new Memory() {
              @Override
              public void write(long spanStartMs, byte[] text) {
                if (fails.getAndSet(false)) {
                  throw new IllegalStateException("planted by the test");
                }
              }
            });
    close(log, CAPACITY);
    log.start();
    Patience.until(PATIENCE, "the queue is free", () -> log.unwritten() == 0);
    close(log, CAPACITY);
    log.stop(PATIENCE);
    assertThat(log.dropped()).as("one batch").isBetween(1L, 20L);
    assertThat(log.written() + log.dropped()).isEqualTo(2 * CAPACITY);
  }

  @Test
  void writesRecordsFromBeforeTheStart() throws InterruptedException {
    Memory memory = new Memory();
    ConnectionLog log = log(memory);
    close(log, 3);
    log.start();
    log.stop(PATIENCE);
    assertThat(memory.lines).hasSize(3);
  }

  @Test
  void writesBatchesThatFitIntoAPipe() throws InterruptedException {
    Memory memory = new Memory();
    ConnectionLog log = log(memory);
    close(log, 50);
    log.start();
    log.stop(PATIENCE);
    assertThat(memory.batches.getFirst()).isBetween(6, 15);
    assertThat(memory.lines).hasSize(50);
  }

  @Test
  @Tag("slow")
  void dropsAndCountsRecordsWhileTheQueueIsFull() throws InterruptedException {
    CountDownLatch held = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    Memory slow =
        new Memory() {
          @Override
          public void write(long spanStartMs, byte[] text) throws IOException {
            held.countDown();
            await(release);
            super.write(spanStartMs, text);
          }
        };
    ConnectionLog log = log(slow);
    log.start();
    close(log, 1);
    held.await();
    close(log, CAPACITY + 22);
    assertThat(log.dropped()).isEqualTo(23);
    assertThat(log.unwritten()).as("the record that is being written counts").isEqualTo(CAPACITY);
    Patience.until(PATIENCE, "it is reported", () -> reported.contains(TOO_FAST));
    release.countDown();
    log.stop(PATIENCE);
    assertThat(log.written()).isEqualTo(CAPACITY);
    assertThat(log.unwritten()).isZero();
    assertThat(reported).containsExactly(TOO_FAST);
  }

  @Test
  void stopsWhileTheWriterIsBlocked() throws InterruptedException {
    CountDownLatch held = new CountDownLatch(1);
    Memory stuck =
        new Memory() {
          @Override
          public long maintain() {
            held.countDown();
            await(new CountDownLatch(1));
            return 0;
          }
        };
    ConnectionLog log = log(stuck);
    log.start();
    held.await();
    close(log, 5);
    log.stop(Duration.ofMillis(1));
    assertThat(log.written()).isZero();
    assertThat(log.dropped()).isEqualTo(5);
  }

  @Test
  void losesNoRecordWhenAllLinksCloseAtOnce(@TempDir Path folder) throws InterruptedException {
    int links = 3 * RecordLog.CAPACITY;
    LogSettings settings =
        new LogSettings(
            new Destination.Files(folder.resolve("log")),
            Privacy.FULL,
            Privacy.FULL,
            Retention.DEFAULT);
    ConnectionLog log = Objects.requireNonNull(ConnectionLog.of(settings, links, this::report));
    for (int i = 0; i < links; i++) {
      log.onClosed(Links.closed(Instant.now()));
    }
    log.start();
    log.stop(PATIENCE);
    assertThat(log.written()).isEqualTo(links);
  }

  @Test
  void dropsRecordsThatCannotBeWrittenAndRetries() throws InterruptedException {
    CountDownLatch full = new CountDownLatch(1);
    Memory failing =
        new Memory() {
          @Override
          public void write(long spanStartMs, byte[] text) throws IOException {
            if (full.getCount() > 0) {
              throw new IOException("no space left");
            }
            super.write(spanStartMs, text);
          }
        };
    ConnectionLog log = log(failing);
    log.start();
    close(log, 1);
    Patience.until(
        PATIENCE, "it is reported", () -> reported.contains("1 record dropped: no space left"));
    full.countDown();
    close(log, 1);
    Patience.until(PATIENCE, "the next one is written", () -> log.written() == 1);
    log.stop(PATIENCE);
    assertThat(log.dropped()).isEqualTo(1);
  }

  @Test
  void countsRecordsDroppedAtTheStop() throws InterruptedException {
    Memory failing =
        new Memory() {
          @Override
          public void write(long spanStartMs, byte[] text) throws IOException {
            throw new IOException("no space left");
          }
        };
    ConnectionLog log = log(failing);
    close(log, 50);
    log.start();
    log.stop(PATIENCE);
    assertThat(log.dropped()).isEqualTo(50);
    assertThat(reported).last().asString().endsWith(": no space left");
  }

  @Test
  void reportsProblemsWithoutRecords() throws InterruptedException {
    Memory failing =
        new Memory() {
          @Override
          public long maintain() throws IOException {
            throw new IOException("permission denied");
          }
        };
    ConnectionLog log = log(failing);
    log.start();
    Patience.until(
        PATIENCE,
        "it is reported",
        () -> reported.contains("cannot be written: permission denied"));
    log.stop(PATIENCE);
    assertThat(log.dropped()).isZero();
  }

  private void check(ConnectionLog log, String source, int times) {
    for (int i = 0; i < times; i++) {
      log.onClosed(Links.unannounced(source, clock.instant().plusSeconds(i)));
    }
  }

  /// A load balancer checks the port all day. A stranger comes once.
  @Test
  void summarizesPortChecks() throws InterruptedException {
    Memory memory = new Memory();
    ConnectionLog log = log(memory);
    check(log, "192.0.2.1", 50);
    check(log, "192.0.2.66", 1);
    log.start();
    Patience.until(PATIENCE, "the first of each is written", () -> log.written() == 2);
    Patience.until(PATIENCE, "one summary is open", () -> log.unwritten() == 1);
    assertThat(memory.lines)
        .anyMatch(line -> line.contains("\"192.0.2.1:"))
        .anyMatch(line -> line.contains("\"192.0.2.66:"))
        .noneMatch(line -> line.contains("links"));
    log.stop(PATIENCE);
    assertThat(memory.lines)
        .hasSize(3)
        .last()
        .asString()
        .contains("\"192.0.2.1:", "\"opened\":\"2026-11-26T10:00:00.999Z\"")
        .contains("\"closed\":\"2026-11-26T10:00:49.000Z\"")
        .endsWith("\"close_reason\":\"unannounced\",\"links\":49}");
    assertThat(JsonLine.parse(memory.lines.getLast())).containsEntry(LinkLines.LINKS, "49");
    assertThat(log.unwritten()).isZero();
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
