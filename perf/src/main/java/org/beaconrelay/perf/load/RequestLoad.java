package org.beaconrelay.perf.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.perf.pairs.PairSource;

/// Callers that each send one request after another. The service sends every request back. Latency
/// is measured from when a request was due until its answer is complete. On a new connection, it
/// includes opening the connection.
final class RequestLoad extends Load {
  private static final int ECHO_BYTES = 64 << 10;

  private final PairSource source;
  private final boolean keepsConnections;
  private final long intervalNs;
  private final int sizeBytes;
  private final ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();
  private final CountDownLatch stopped = new CountDownLatch(1);

  /// @param interval between the requests of a caller, after the warm-up. All callers send at the
  ///   same time. Zero: each sends as soon as it has its answer
  RequestLoad(
      PairSource source, int callers, boolean keepsConnections, Duration interval, int sizeBytes) {
    this.source = source;
    this.keepsConnections = keepsConnections;
    this.intervalNs = interval.toNanos();
    this.sizeBytes = sizeBytes;
    for (int i = 0; i < callers; i++) {
      this.callers.execute(this::call);
    }
  }

  private void call() {
    try {
      long dueNs = nextDueNs(intervalNs);
      while (awaitDue(dueNs)) {
        try (SocketChannel connection = source.call(RequestLoad::echo)) {
          do {
            PairingLoad.transfer(connection, connection, sizeBytes, dueNs);
            complete(dueNs);
            dueNs = nextDueNs(intervalNs);
          } while (keepsConnections && awaitDue(dueNs));
        }
      }
    } catch (IOException e) {
      fail(e);
    } catch (InterruptedException _) {
      // The load is closed.
    }
  }

  /// @return false if the load stops before
  private boolean awaitDue(long dueNs) throws InterruptedException {
    if (stopped.await(dueNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
      return false;
    }
    recordDelay(dueNs);
    return true;
  }

  private static void echo(SocketChannel caller) {
    ByteBuffer buffer = ByteBuffer.allocate(ECHO_BYTES);
    try (caller) {
      while (caller.read(buffer.clear()) >= 0) {
        buffer.flip();
        while (buffer.hasRemaining()) {
          caller.write(buffer);
        }
      }
    } catch (IOException _) {
      // The caller notices if it misses an answer.
    }
  }

  @Override
  void finish() throws IOException, InterruptedException {
    stopped.countDown();
    awaitLast(callers, FINISH_TIMEOUT);
  }

  @Override
  public void close() {
    callers.shutdownNow();
  }
}
