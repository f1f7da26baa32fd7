package org.beaconrelay.endpoint.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.beaconrelay.protocol.SilentPeer;
import org.jspecify.annotations.Nullable;

/// Resets a TCP connection whose peer has died while data waits for it. A slow peer is left alone:
/// see [SilentPeer]. While nothing waits, the kernel's keepalive finds dead peers.
///
/// **Thread:** the event loop of its channel, which can change.
final class SilenceHandler extends ChannelOutboundHandlerAdapter {
  private final long limitMs;

  private @Nullable SilentPeer peer;
  private boolean checking;

  SilenceHandler(long limitMs) {
    this.limitMs = limitMs;
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    context.flush();
    if (!checking) {
      checking = true;
      schedule(context);
    }
  }

  private void schedule(ChannelHandlerContext context) {
    SocketTimers.schedule(
        context.channel(),
        Duration.ofMillis(SilentPeer.intervalMs(limitMs)),
        // The channel may have moved meanwhile.
        () -> context.channel().eventLoop().execute(() -> check(context)));
  }

  private void check(ChannelHandlerContext context) {
    if (!context.channel().isActive()) {
      return;
    }
    ByteBuffer info = TcpInfo.of(context.channel());
    if (!SilentPeer.hasUnanswered(info)) {
      checking = false;
      peer = null;
      return;
    }
    if (peer == null) {
      peer = new SilentPeer(limitMs);
    }
    peer.update(info);
    if (peer.isDead()) {
      context.fireExceptionCaught(
          new SocketTimeoutException("no answer for %d s".formatted(limitMs / 1_000)));
      Resets.reset(context.channel());
    } else {
      schedule(context);
    }
  }
}
