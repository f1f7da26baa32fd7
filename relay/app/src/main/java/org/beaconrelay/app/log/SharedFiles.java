package org.beaconrelay.app.log;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.locks.LockSupport;

/// [RollingFiles] that several processes write in turns: after a restart, the earlier process goes
/// on for as long as its connections last. `FILE.lock` is locked for each step.
final class SharedFiles implements LineTarget {
  /// A process that is frozen can keep the lock.
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(2);

  private static final long LOCK_RETRY_NS = 1_000_000;

  private interface Step {
    void run() throws IOException;
  }

  private final Path lockFile;
  private final RollingFiles files;
  private final InstantSource clock;
  private long maintainedMs;
  private long dueMs;
  private volatile boolean shouldRemove;
  private boolean removes;
  private volatile long freeBytes = Long.MAX_VALUE;
  private long measuredSecond;

  SharedFiles(Path file, RollingFiles files, InstantSource clock) {
    this.lockFile = file.resolveSibling(file.getFileName() + ".lock");
    this.files = files;
    this.clock = clock;
    files.setRemoving(false);
  }

  /// See [RollingFiles#setRemoving]. It is off at first. Any thread.
  void setRemoving(boolean isRemoving) {
    shouldRemove = isRemoving;
  }

  @Override
  public long freeBytes() {
    return freeBytes;
  }

  @Override
  public long startOfSpan(long ms) {
    return files.startOfSpan(ms);
  }

  @Override
  public void write(long spanStartMs, byte[] lines) throws IOException {
    measureDisk();
    inTurn(
        () -> {
          files.write(spanStartMs, lines);
          dueMs = files.maintain();
        });
  }

  @Override
  public long maintain() throws IOException {
    measureDisk();
    long nowMs = clock.millis();
    if (nowMs >= dueMs || nowMs < maintainedMs || removes != shouldRemove) {
      inTurn(() -> dueMs = files.maintain());
    }
    maintainedMs = nowMs;
    return dueMs;
  }

  private void measureDisk() {
    long second = clock.instant().getEpochSecond();
    if (second != measuredSecond) {
      measuredSecond = second;
      File folder = lockFile.toFile().getParentFile();
      // Some file systems report no size. If the folder is gone, the next write says so.
      freeBytes = folder.getTotalSpace() == 0 ? Long.MAX_VALUE : folder.getUsableSpace();
    }
  }

  private void inTurn(Step step) throws IOException {
    if (removes != shouldRemove) {
      removes = !removes;
      dueMs = 0;
      files.setRemoving(removes);
    }
    try (FileChannel lock = OpenFile.openChannel(lockFile)) {
      long endNs = System.nanoTime() + LOCK_TIMEOUT.toNanos();
      while (lock.tryLock() == null) {
        if (System.nanoTime() - endNs > 0) {
          throw new IOException("another process keeps %s locked".formatted(lockFile));
        }
        LockSupport.parkNanos(LOCK_RETRY_NS);
      }
      try {
        step.run();
      } finally {
        files.close();
      }
    }
  }

  /// Nothing is open between two steps.
  @Override
  public void close() {}
}
