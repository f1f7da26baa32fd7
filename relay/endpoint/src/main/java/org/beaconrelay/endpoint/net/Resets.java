package org.beaconrelay.endpoint.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;

/// Closes connections with a reset, so that the peer does not take its data for complete.
public final class Resets {
  private Resets() {}

  /// Closes a channel that was registered with an event loop. Idempotent. Any thread.
  public static void reset(Channel channel) {
    EventLoop loop = channel.eventLoop();
    if (loop.inEventLoop()) {
      resetIfOpen(channel);
    } else {
      loop.execute(() -> resetIfOpen(channel));
    }
  }

  /// Sets whether close(2) sends a reset. That also holds if the process is killed. Call it on the
  /// event loop of the channel, or before it has one.
  public static void setOnClose(Channel channel, boolean resets) {
    // Netty sets options of closed channels too. Another connection may have the same descriptor by
    // then. Only the event loop closes channels, so it can check.
    if (channel.isOpen()) {
      channel.config().setOption(ChannelOption.SO_LINGER, resets ? 0 : -1);
    }
  }

  private static void resetIfOpen(Channel channel) {
    if (channel.isOpen()) {
      setOnClose(channel, true);
      // Not through the pipeline: TLS would wait for seconds to send its close_notify.
      channel.unsafe().close(channel.newPromise());
    }
  }
}
