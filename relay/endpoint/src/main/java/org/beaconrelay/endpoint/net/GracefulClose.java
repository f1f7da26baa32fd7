package org.beaconrelay.endpoint.net;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;

/// Lets the last bytes of a tunnel arrive. A close with unread data sends a reset, which can
/// destroy what is on its way to the peer, such as a TLS alert. So this handler first sends a FIN,
/// and reads for up to a second. [Resets] still close at once.
///
/// **Thread:** the event loop of its channel.
public final class GracefulClose extends ChannelDuplexHandler {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private boolean isClosing;

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    DuplexChannel channel = (DuplexChannel) context.channel();
    Integer linger = channel.isOpen() ? channel.config().getOption(ChannelOption.SO_LINGER) : null;
    boolean resets = linger != null && linger == 0;
    boolean stops = channel.eventLoop().isShuttingDown();
    if (isClosing || resets || stops || !channel.isActive() || channel.isInputShutdown()) {
      context.close(promise);
      return;
    }
    isClosing = true;
    channel.closeFuture().addListener(_ -> promise.trySuccess());
    context.flush();
    channel.shutdownOutput();
    channel.config().setAutoRead(true);
    SocketTimers.schedule(channel, TIMEOUT, context::close);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!isClosing) {
      context.fireChannelRead(message);
    } else {
      ReferenceCountUtil.release(message);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (isClosing && event == ChannelInputShutdownEvent.INSTANCE) {
      context.close();
    } else {
      context.fireUserEventTriggered(event);
    }
  }
}
