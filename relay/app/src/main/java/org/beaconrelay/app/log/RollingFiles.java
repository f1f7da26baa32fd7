package org.beaconrelay.app.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// A log in files. Each file holds the records of one time span and is removed when its retention
/// is over, even if nothing is logged.
///
/// FILE holds the current span. Records of other spans, which arrive late or after a clock change,
/// go to the file of their own span. So the name of a file always shows how old its oldest record
/// can be.
///
/// If the clock was ahead, there are files with a future span. They are renamed to the current
/// span, and are then kept for one retention at most.
///
/// A new file takes over the [GroupAccess] of FILE.
///
/// **Owns:** the open file.
final class RollingFiles implements LineTarget {
  private static final long RETRY_MS = 10_000;

  /// A machine without a clock battery starts in 1970. Before this time the clock must be wrong, so
  /// no file is treated as future.
  private static final long EARLIEST_PLAUSIBLE_MS =
      Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  private final LogFiles files;
  private final Retention retention;
  private final InstantSource clock;
  private final LogProblems problems;
  private final long spanMs;
  private @Nullable OpenFile current;

  /// Of the file that was rotated, until there is a new FILE.
  private @Nullable GroupAccess handedOn;

  private long currentStartMs;
  private long lastRunMs;
  private long nextRunMs;
  private boolean removes = true;

  RollingFiles(Path file, Retention retention, InstantSource clock, LogProblems problems) {
    this.files = new LogFiles(file);
    this.retention = retention;
    this.clock = clock;
    this.problems = problems;
    this.spanMs = retention.span().toMillis();
  }

  @Override
  public long startOfSpan(long ms) {
    return ms - Math.floorMod(ms, spanMs);
  }

  @Override
  public void write(long spanStartMs, byte[] lines) throws IOException {
    maintain();
    OpenFile open = current();
    if (spanStartMs == currentStartMs) {
      open.append(lines);
      return;
    }
    // Not to FILE: its first record determines the age of the file.
    long startMs = isInFuture(spanStartMs, lastRunMs) ? currentStartMs : spanStartMs;
    try (OpenFile other = open(files.rotated(startMs), GroupAccess.of(files.file()))) {
      other.append(lines);
    }
    nextRunMs = Math.min(nextRunMs, retention.dueMs(startMs));
  }

  @Override
  public long maintain() throws IOException {
    long nowMs = clock.millis();
    boolean clockWentBack = nowMs < lastRunMs;
    lastRunMs = nowMs;
    if (clockWentBack || nowMs >= nextRunMs) {
      nextRunMs = nowMs; // retry at the next call if something fails
      long retryMs = Long.MAX_VALUE;
      try {
        roll(nowMs);
        retryMs = renameFutureFiles(nowMs);
      } finally {
        retryMs = Math.min(retryMs, removeDue(nowMs));
      }
      nextRunMs = Math.min(retryMs, currentStartMs + spanMs);
    }
    return nextRunMs;
  }

  /// Sets whether old files are removed, or left to another process with its own retention.
  void setRemoving(boolean isRemoving) {
    removes = isRemoving;
    nextRunMs = 0;
  }

  /// Whether a span starts in the future. Irrelevant if records are kept forever.
  private boolean isInFuture(long spanStartMs, long nowMs) {
    return !retention.isForEver() && nowMs >= EARLIEST_PLAUSIBLE_MS && spanStartMs > nowMs;
  }

  private OpenFile open(Path file, @Nullable GroupAccess access) throws IOException {
    if (access != null) {
      access.create(file, problems);
    }
    return OpenFile.of(file);
  }

  // ---- the current file

  private OpenFile current() throws IOException {
    if (current != null && !current.isInPlace()) {
      close();
    }
    if (current == null) {
      OpenFile opened = open(files.file(), handedOn);
      handedOn = null;
      Instant first = opened.firstClosed();
      currentStartMs = startOfSpan(first == null ? clock.millis() : first.toEpochMilli());
      current = opened;
    }
    return current;
  }

  private void roll(long nowMs) throws IOException {
    long startMs = startOfSpan(nowMs);
    OpenFile open = current();
    if (currentStartMs != startMs && !open.isEmpty()) {
      close();
      long nameMs = isInFuture(currentStartMs, nowMs) ? startMs : currentStartMs;
      GroupAccess access = GroupAccess.of(files.file());
      Files.move(files.file(), files.rotated(unusedStart(nameMs)));
      handedOn = access;
      current();
    }
    currentStartMs = startMs;
  }

  /// Finds an unused file name. If the clock was set back, the span may have a file already; then
  /// the new one gets an earlier time and is removed a little early.
  private long unusedStart(long spanStartMs) {
    long startMs = spanStartMs;
    while (Files.exists(files.rotated(startMs), LinkOption.NOFOLLOW_LINKS)) {
      startMs -= LogFiles.PRECISION_MS;
    }
    return startMs;
  }

  // ---- rotated files

  /// Renames files with a future span to the current span.
  ///
  /// @return when to try again
  private long renameFutureFiles(long nowMs) throws IOException {
    long retryMs = Long.MAX_VALUE;
    long startMs = startOfSpan(nowMs);
    // Newest first, so that the order of the files stays the same.
    for (LogFiles.Rotated file : files.listRotated().reversed()) {
      if (!isInFuture(file.spanStartMs(), nowMs)) {
        return retryMs;
      }
      startMs = unusedStart(startMs);
      try {
        Files.move(file.path(), files.rotated(startMs));
      } catch (IOException e) {
        problems.add("cannot rename %s, which has a future time".formatted(file.path()), e);
        retryMs = nowMs + RETRY_MS;
      }
    }
    return retryMs;
  }

  /// @return when to try again
  private long removeDue(long nowMs) throws IOException {
    long retryMs = Long.MAX_VALUE;
    if (!removes) {
      return retryMs;
    }
    for (LogFiles.Rotated file : files.listRotated()) {
      long dueMs = retention.dueMs(file.spanStartMs());
      if (dueMs > nowMs) {
        return Math.min(retryMs, dueMs);
      }
      try {
        Files.deleteIfExists(file.path());
      } catch (IOException e) {
        problems.add("cannot remove the expired file %s".formatted(file.path()), e);
        retryMs = nowMs + RETRY_MS;
      }
    }
    return retryMs;
  }

  @Override
  public void close() throws IOException {
    OpenFile open = current;
    current = null;
    if (open != null) {
      open.close();
    }
  }
}
