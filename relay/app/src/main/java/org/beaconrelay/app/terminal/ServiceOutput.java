package org.beaconrelay.app.terminal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.beaconrelay.base.threads.Failures;

/// Standard output or standard error of a service. Writing never blocks, because a log driver that
/// hangs must not stop the service. Lines that do not fit into the queue, or cannot be written, are
/// dropped and counted.
///
/// **Thread:** any.
final class ServiceOutput extends OutputStream {
  /// The default capacity of a pipe, so twice that much can wait for the reader.
  private static final int MAX_QUEUED_BYTES = 1 << 16;

  private static final List<ServiceOutput> OPEN = new CopyOnWriteArrayList<>();

  private final FileOutputStream target;
  private final LongFunction<String> dropNotice;
  private final Queue<byte[]> queue = new ArrayDeque<>();
  private int queuedBytes;
  private long dropped;
  private boolean writing;

  private ServiceOutput(FileDescriptor target, LongFunction<String> dropNotice) {
    this.target = new FileOutputStream(target);
    this.dropNotice = dropNotice;
  }

  /// Opens a stream.
  ///
  /// @param replaced the stream whose encoding it takes
  /// @param dropNotice the line for a number of dropped lines
  static PrintStream open(
      FileDescriptor target, PrintStream replaced, LongFunction<String> dropNotice) {
    ServiceOutput output = new ServiceOutput(target, dropNotice);
    OPEN.add(output);
    // Now, because the first line can be about a lack of threads.
    Failures.startDaemon("beacon-output", output::writeQueued);
    return new PrintStream(output, true, replaced.charset());
  }

  /// Waits until the lines of all streams are written, but not for long.
  static void awaitWritten(Duration atMost) {
    long endNs = System.nanoTime() + atMost.toNanos();
    OPEN.forEach(output -> output.awaitWritten(endNs));
  }

  private synchronized void awaitWritten(long endNs) {
    try {
      while (writing && endNs - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, endNs - System.nanoTime());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void write(int single) {
    write(new byte[] {(byte) single}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    if (queuedBytes + length > MAX_QUEUED_BYTES) {
      drop();
      return;
    }
    if (dropped > 0) {
      add((dropNotice.apply(dropped) + System.lineSeparator()).getBytes(US_ASCII));
      dropped = 0;
    }
    add(Arrays.copyOfRange(bytes, offset, offset + length));
  }

  private void add(byte[] line) {
    queue.add(line);
    queuedBytes += line.length;
    writing = true;
    notifyAll();
  }

  private void writeQueued() throws InterruptedException {
    while (true) {
      try {
        target.write(next());
      } catch (IOException _) {
        drop(); // the disk is full, or the reader has closed the pipe
      }
    }
  }

  /// Waits for the next line.
  private synchronized byte[] next() throws InterruptedException {
    while (queue.isEmpty()) {
      writing = false;
      notifyAll();
      wait();
    }
    byte[] line = queue.remove();
    queuedBytes -= line.length;
    return line;
  }

  private synchronized void drop() {
    dropped++;
  }
}
