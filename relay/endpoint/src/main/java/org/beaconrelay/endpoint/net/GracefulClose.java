package org.beaconrelay.endpoint.net;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Lets the last bytes of a tunnel arrive. A close with unread data sends a reset, which can
/// destroy what is on its way to the peer, such as a TLS alert. So this handler first sends a FIN,
/// and reads for up to a second. [Resets] still close at once.
///
/// **Thread:** the event loop of its channel.
public final class GracefulClose extends ChannelDuplexHandler {
  private static final long TIMEOUT_S = 1;

  private @Nullable ChannelPromise closing;

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    DuplexChannel channel = (DuplexChannel) context.channel();
    Integer linger = channel.isOpen() ? channel.config().getOption(ChannelOption.SO_LINGER) : null;
    boolean resets = linger != null && linger == 0;
    boolean stops = channel.eventLoop().isShuttingDown();
    if (closing != null || resets || stops || !channel.isActive() || channel.isInputShutdown()) {
      context.close(promise);
      return;
    }
    closing = promise;
    context.flush();
    channel.shutdownOutput();
    channel.config().setAutoRead(true);
    channel.eventLoop().schedule(() -> context.close(promise), TIMEOUT_S, TimeUnit.SECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (closing == null) {
      context.fireChannelRead(message);
    } else {
      ReferenceCountUtil.release(message);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (closing != null && event == ChannelInputShutdownEvent.INSTANCE) {
      context.close(closing);
    } else {
      context.fireUserEventTriggered(event);
    }
  }
}
