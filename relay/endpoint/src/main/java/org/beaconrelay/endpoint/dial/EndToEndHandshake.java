package org.beaconrelay.endpoint.dial;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.beaconrelay.endpoint.machine.TunnelVersion;
import org.beaconrelay.endpoint.net.ChannelSocket;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.tls.EndToEndTls;
import org.beaconrelay.endpoint.tunnel.shared.SecuredLink;

/// The last handler of a pipeline until the end-to-end handshake is done. Then the handler of a
/// tunnel takes its place, before the first frame is read.
///
/// **Thread:** the event loop of its channel.
final class EndToEndHandshake extends ChannelInboundHandlerAdapter {
  private final EndToEndTls endToEnd;
  private final SslHandler tls;
  private final Replica replica;
  private final DialledLink.TunnelFactory factory;
  private final CompletableFuture<ChannelHandler> tunnel = new CompletableFuture<>();

  EndToEndHandshake(
      EndToEndTls endToEnd, SslHandler tls, Replica replica, DialledLink.TunnelFactory factory) {
    this.endToEnd = endToEnd;
    this.tls = tls;
    this.replica = replica;
    this.factory = factory;
  }

  /// Fails if the counterpart does not prove its role.
  CompletableFuture<ChannelHandler> tunnel() {
    return tunnel;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws IOException {
    if (event instanceof SslHandshakeCompletionEvent done && !tunnel.isDone()) {
      if (done.isSuccess()) {
        begin(context.channel());
      } else {
        exceptionCaught(context, done.cause());
      }
    } else if (event == ChannelInputShutdownEvent.INSTANCE) {
      throw new EOFException("the peer closed the link");
    }
  }

  private void begin(Channel channel) throws IOException {
    TunnelVersion version = EndToEndTls.check(channel, tls);
    SecuredLink link =
        new SecuredLink(
            new ChannelSocket(channel, channel.eventLoop()),
            replica,
            version,
            endToEnd.recordExpiry(channel).toEpochMilli());
    ChannelHandler handler = factory.create(link);
    channel.pipeline().replace(this, null, handler);
    tunnel.complete(handler);
  }

  /// Data arrives here only after a refused handshake.
  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ReferenceCountUtil.release(message);
  }

  /// Closes instead of resetting, because a reset could discard a TLS alert that is still unsent.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
    tunnel.completeExceptionally(ErrorText.withoutDecoder(problem));
    context.channel().close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    tunnel.completeExceptionally(new EOFException("the peer closed the link"));
  }
}
