package org.beaconrelay.perf.load;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.perf.Progress;

/// Turns Ctrl-C and SIGTERM into an interrupt of the thread that has created it. The process ends
/// when that has closed it.
final class StopSignal implements AutoCloseable {
  private static final int MAX_WAIT_S = 20;

  private final Thread worker = Thread.currentThread();
  private final Thread hook = new Thread(this::interruptAndWait);
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile boolean hasArrived;

  StopSignal() {
    Runtime.getRuntime().addShutdownHook(hook);
  }

  private void interruptAndWait() {
    hasArrived = true;
    worker.interrupt();
    try {
      if (!closed.await(MAX_WAIT_S, TimeUnit.SECONDS)) {
        Progress.say("The run does not stop, so its result is lost.");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  boolean hasArrived() {
    return hasArrived;
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The process is ending.
    }
  }
}
