package org.beaconrelay.server.splice;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import org.beaconrelay.server.linux.Loopback;
import org.beaconrelay.server.linux.Syscalls;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Counters;
import org.beaconrelay.watch.Readiness;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A running splice allocates no memory, so a wake-up causes no garbage collection.
@Tag("slow")
final class AllocationTest {
  private static final int MESSAGE_BYTES = 64;
  private static final int WARM_UP_MESSAGES = 30_000;
  private static final int MESSAGES = 10_000;

  /// Long enough for a clock of low resolution.
  private static final long BYTES_PER_SECOND = 1L << 40;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private @Nullable IOException failure;

  @Test
  void allocatesNothingOnAWakeUp() throws InterruptedException, IOException {
    assertAllocatesNothing(null);
  }

  @Test
  void allocatesNothingWithARateLimit() throws InterruptedException, IOException {
    TotalRate total = new TotalRate(BYTES_PER_SECOND, 0);
    assertAllocatesNothing(new RateLimiter(() -> {}, BYTES_PER_SECOND, total, total));
  }

  private void assertAllocatesNothing(@Nullable RateLimiter rates)
      throws InterruptedException, IOException {
    Syscalls syscalls = new Syscalls();
    RunQueue runQueue = new RunQueue(() -> {});
    PipePool pipes = new PipePool(syscalls, runQueue, false, 65_536, 1 << 20, 4);
    try (Loopback loopback = new Loopback()) {
      Loopback.Connection bridge = loopback.connect();
      Loopback.Connection broker = loopback.connect();
      Splice splice =
          new Splice(
              new SpliceEngine(
                  syscalls,
                  pipes,
                  runQueue,
                  new PauseQueue(() -> {}),
                  rates,
                  new WorkMeter(() -> {}),
                  new Counters<>(Counter.class)),
              Splice.Listener.none(),
              SpliceEnd.unwatched(bridge.fd()),
              SpliceEnd.unwatched(broker.fd()),
              0);
      Thread endpoints = new Thread(() -> exchange(bridge, broker), "endpoints");
      endpoints.start();
      relay(splice, runQueue, WARM_UP_MESSAGES);
      long probeBytes = -allocatedBytes() + allocatedBytes();
      long beforeBytes = allocatedBytes();
      relay(splice, runQueue, WARM_UP_MESSAGES + MESSAGES);
      long allocatedBytes = allocatedBytes() - beforeBytes - probeBytes;
      endpoints.join();
      splice.close();
      assertThat(allocatedBytes).isZero();
      if (failure != null) {
        throw failure;
      }
    } finally {
      pipes.close();
    }
  }

  private long allocatedBytes() {
    return threads.getCurrentThreadAllocatedBytes();
  }

  /// Wakes the splice up until it has delivered `messages` in total.
  private static void relay(Splice splice, RunQueue runQueue, int messages) {
    long nowNs = 1;
    while (splice.toBroker().deliveredBytes() < (long) messages * MESSAGE_BYTES) {
      splice.onBridgeReady(Readiness.READABLE | Readiness.WRITABLE, nowNs++);
      runQueue.run(nowNs);
    }
  }

  /// Sends one message at a time, so that each causes a wake-up.
  private void exchange(Loopback.Connection bridge, Loopback.Connection broker) {
    ByteBuffer message = ByteBuffer.allocateDirect(MESSAGE_BYTES);
    try {
      bridge.endpoint().configureBlocking(true);
      broker.endpoint().configureBlocking(true);
      for (int i = 0; i < WARM_UP_MESSAGES + MESSAGES; i++) {
        message.clear();
        bridge.endpoint().write(message);
        message.clear();
        while (message.hasRemaining()) {
          broker.endpoint().read(message);
        }
      }
    } catch (IOException e) {
      failure = e;
    }
  }
}
