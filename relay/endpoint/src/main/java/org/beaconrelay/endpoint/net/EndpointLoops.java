package org.beaconrelay.endpoint.net;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The threads that move the bytes of an endpoint.
public final class EndpointLoops {
  private static final long RESET_TIMEOUT_MS = 1_000;

  /// Without a quiet period, a loop of Netty 4.2.18 can end before it has closed its channels.
  private static final long QUIET_PERIOD_MS = 1;

  static final long STOP_TIMEOUT_MS = 5_000;

  private EndpointLoops() {}

  public static EventLoopGroup start(String name) {
    return new MultiThreadIoEventLoopGroup(
        Runtime.getRuntime().availableProcessors(),
        new DefaultThreadFactory(name, true),
        HalfCloseIoHandler.newFactory());
  }

  /// Whether every loop runs a task in time.
  public static boolean respond(EventLoopGroup loops, Duration atMost) throws InterruptedException {
    List<EventExecutor> all = new ArrayList<>();
    loops.forEach(all::add);
    CountDownLatch left = new CountDownLatch(all.size());
    all.forEach(loop -> loop.execute(left::countDown));
    return left.await(atMost.toMillis(), TimeUnit.MILLISECONDS);
  }

  /// Waits until channels that are closing have sent their last bytes. Those that take longer are
  /// reset.
  public static void awaitClosed(Collection<Channel> channels) {
    long dueNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RESET_TIMEOUT_MS);
    channels.forEach(
        channel ->
            channel
                .closeFuture()
                .awaitUninterruptibly(
                    Math.max(0, dueNs - System.nanoTime()), TimeUnit.NANOSECONDS));
    reset(channels.stream().filter(Channel::isOpen).toList());
  }

  /// Resets channels, and waits until that is done.
  public static void reset(Collection<Channel> channels) {
    List<Channel> registered = channels.stream().filter(Channel::isRegistered).toList();
    registered.forEach(Resets::reset);
    registered.forEach(channel -> channel.closeFuture().awaitUninterruptibly(RESET_TIMEOUT_MS));
  }

  /// Closes all channels, and returns when that is done.
  public static void stop(EventLoopGroup loops) {
    loops
        .shutdownGracefully(QUIET_PERIOD_MS, STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .awaitUninterruptibly();
  }
}
