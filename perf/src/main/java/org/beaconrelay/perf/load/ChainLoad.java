package org.beaconrelay.perf.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.perf.fleet.Brokers;

/// A load whose callers take brokers in turn, and reach a test service through them.
abstract class ChainLoad extends Load {
  /// Stricter than for a relay alone, because this load confirms a plan.
  private static final double MIN_SHARE_OF_RATE = 0.95;

  private static final double MAX_PAUSE_S = 0.5;

  /// The ends of a measurement can each cut off an operation.
  private static final int CUT_OFF = 2;

  private final String operation;
  private final List<InetSocketAddress> brokers;
  private final AtomicInteger turn = new AtomicInteger();
  private final ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();

  interface Caller {
    void run() throws IOException;
  }

  /// @param operation the name of one operation in messages, such as `a request`
  ChainLoad(String operation, List<InetSocketAddress> brokers) {
    this.operation = operation;
    this.brokers = brokers;
  }

  final InetSocketAddress nextBroker() {
    return brokers.get(Math.floorMod(turn.getAndIncrement(), brokers.size()));
  }

  /// Runs a caller on a thread of its own. Its failure ends the load.
  final void start(Caller caller) {
    callers.execute(
        () -> {
          try {
            caller.run();
          } catch (IOException e) {
            fail(new IOException("%s has failed: %s".formatted(operation, e.getMessage()), e));
          }
        });
  }

  @Override
  final boolean isSlow(double wantedPerSecond, double perSecond, double seconds) {
    double pauseS = Math.min(MAX_PAUSE_S, seconds / 4);
    return perSecond < MIN_SHARE_OF_RATE * wantedPerSecond
        && (wantedPerSecond - perSecond) * seconds > Math.max(CUT_OFF, wantedPerSecond * pauseS);
  }

  @Override
  void finish() throws IOException, InterruptedException {
    stop();
    callers.shutdown();
    boolean hasEnded =
        callers.awaitTermination(Brokers.ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    throwFailure();
    if (!hasEnded) {
      throw new IOException(
          "%s still waits for bytes, %d s after the end of the load"
              .formatted(operation, Brokers.ANSWER_TIMEOUT.toSeconds()));
    }
  }

  @Override
  public void close() throws IOException {
    stop();
    callers.shutdownNow(); // an interrupt closes the connection that a thread uses
    callers.close();
  }
}
