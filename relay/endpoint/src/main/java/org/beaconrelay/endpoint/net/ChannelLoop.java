package org.beaconrelay.endpoint.net;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.endpoint.machine.Loop;

/// An event loop of Netty, for state machines. After the loop has shut down, tasks are dropped: the
/// endpoint has stopped, and nobody waits for them.
public record ChannelLoop(EventLoop netty) implements Loop {
  /// All loops of a group.
  public static List<ChannelLoop> of(EventLoopGroup group) {
    List<ChannelLoop> all = new ArrayList<>();
    group.forEach(loop -> all.add(new ChannelLoop((EventLoop) loop)));
    return all;
  }

  /// The Netty event loop that a [Loop] wraps.
  public static EventLoop unwrap(Loop loop) {
    return ((ChannelLoop) loop).netty;
  }

  @Override
  public long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(netty.ticker().nanoTime());
  }

  @Override
  public long wallMs() {
    return System.currentTimeMillis();
  }

  @Override
  public long busyMs() {
    return nowMs() - TimeUnit.NANOSECONDS.toMillis(HalfCloseIoHandler.idleNs());
  }

  @Override
  public void execute(Runnable task) {
    try {
      netty.execute(task);
    } catch (RejectedExecutionException _) {
      // The loop has shut down.
    }
  }

  @Override
  public Scheduled schedule(Duration delay, Runnable task) {
    try {
      // Netty would keep the exception of a task in its future, which nobody reads.
      Future<?> future = netty.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> future.cancel(false);
    } catch (RejectedExecutionException _) {
      return () -> {}; // the loop has shut down
    }
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      Thread.currentThread()
          .getUncaughtExceptionHandler()
          .uncaughtException(Thread.currentThread(), e);
    }
  }

  /// Runs a task on this loop, and waits for it with a timeout.
  public void await(Runnable task) {
    try {
      netty.submit(() -> run(task)).awaitUninterruptibly(EndpointLoops.STOP_TIMEOUT_MS);
    } catch (RejectedExecutionException _) {
      // The loop has shut down.
    }
  }
}
