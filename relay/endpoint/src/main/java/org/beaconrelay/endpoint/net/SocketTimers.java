package org.beaconrelay.endpoint.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import java.time.Duration;
import org.beaconrelay.endpoint.machine.Loop;

/// Timers that end with their channel. A timer that stayed would keep the channel and its
/// connection on the heap, and thousands close each second.
public final class SocketTimers {
  private SocketTimers() {}

  /// Runs a task on the channel's present loop, unless the channel closes before.
  public static Loop.Scheduled schedule(Channel channel, Duration delay, Runnable task) {
    return schedule(channel, new ChannelLoop(channel.eventLoop()), delay, task);
  }

  static Loop.Scheduled schedule(Channel channel, Loop loop, Duration delay, Runnable task) {
    Timer timer = new Timer(channel.closeFuture());
    timer.scheduled =
        loop.schedule(
            delay,
            () -> {
              timer.closed.removeListener(timer);
              task.run();
            });
    timer.closed.addListener(timer);
    return timer;
  }

  private static final class Timer implements ChannelFutureListener, Loop.Scheduled {
    final ChannelFuture closed;
    volatile Loop.Scheduled scheduled = () -> {};

    Timer(ChannelFuture closed) {
      this.closed = closed;
    }

    @Override
    public void operationComplete(ChannelFuture future) {
      scheduled.cancel();
    }

    @Override
    public void cancel() {
      closed.removeListener(this);
      scheduled.cancel();
    }
  }
}
