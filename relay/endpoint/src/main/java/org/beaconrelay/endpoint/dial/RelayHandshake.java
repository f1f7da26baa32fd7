package org.beaconrelay.endpoint.dial;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.beaconrelay.client.RelayExchange;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.endpoint.tls.RelayKeyManager;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.Proof;
import org.jspecify.annotations.Nullable;

/// Moves the messages between a relay and a [RelayExchange]. Bytes behind PAIRED stay in this
/// handler until it is removed.
///
/// **Thread:** the event loop of its channel.
final class RelayHandshake extends ByteToMessageDecoder {
  private final Function<Channel, @Nullable SslHandler> newTls;
  private final CompletableFuture<Void> connected = new CompletableFuture<>();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> paired = new CompletableFuture<>();
  private @Nullable RelayExchange exchange;
  private Runnable onWaiting = () -> {};
  private volatile boolean isQueued;
  private volatile @Nullable BridgeList list;
  private volatile @Nullable OuterTls outerTls;

  /// @param newTls see [LinkDialler#newTlsHandler]. It runs only when TCP leads to the relay, so
  ///   that the dials to a relay that is down cost little.
  RelayHandshake(Function<Channel, @Nullable SslHandler> newTls) {
    this.newTls = newTls;
  }

  /// Completes when TCP leads to the relay, through the proxy if there is one.
  CompletableFuture<Void> connected() {
    return connected;
  }

  /// Null until [#ready], and without outer TLS.
  @Nullable OuterTls outerTls() {
    return outerTls;
  }

  /// Completes when the link can announce. Fails if the relay is not trusted.
  CompletableFuture<Void> ready() {
    return ready;
  }

  /// Whether the outer TLS of a link ends at the relay, and not in front of it (docs/protocol.md,
  /// section 6).
  static boolean endsAtRelay(SslHandler tls) {
    return RelayLink.ALPN.equals(tls.applicationProtocol());
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    connected.complete(null);
    SslHandler tls = newTls.apply(context.channel());
    if (tls == null) {
      ready.complete(null);
    } else {
      context.pipeline().addBefore(context.name(), null, tls);
    }
    context.fireChannelActive();
  }

  /// Announces. Any thread.
  ///
  /// @param binding see [org.beaconrelay.protocol.Proof#binding]; empty without outer TLS
  /// @param onWaitingFrame runs when the relay reports that there is no counterpart yet
  /// @return completes when the link is paired or has its [#list], and fails if the relay rejects
  ///   it
  CompletableFuture<Void> announce(
      Channel channel,
      Announce announce,
      BridgeTag tag,
      RelayExchange.Prover prover,
      byte[] binding,
      Runnable onWaitingFrame) {
    channel
        .eventLoop()
        .execute(
            () -> {
              exchange = new RelayExchange(prover, binding);
              onWaiting = onWaitingFrame;
              channel.writeAndFlush(Unpooled.wrappedBuffer(announce.toBytes(tag)));
              SslHandler tls = channel.pipeline().get(SslHandler.class);
              if (tag.equals(BridgeTag.LIST)) {
                exchange.expectList(); // it comes inside the outer TLS
              } else if (tls != null && RelayKeyManager.hasShown(tls.engine())) {
                tls.closeOutbound(); // no challenge will come
              }
            });
    return paired;
  }

  boolean isQueued() {
    return isQueued;
  }

  @Nullable BridgeList list() {
    return list;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws IOException {
    if (exchange == null) {
      readEarlyRejection(in);
      return;
    }
    if (exchange.isPaired() || in.readableBytes() < exchange.nextLength()) {
      return;
    }
    byte[] answer = exchange.receive(ByteBufUtil.getBytes(in.readSlice(exchange.nextLength())));
    if (answer.length > 0) {
      context.writeAndFlush(Unpooled.wrappedBuffer(answer));
    }
    if (exchange.isWaiting()) {
      isQueued = exchange.isQueued();
      onWaiting.run();
    } else if (exchange.isPaired()) {
      context.channel().config().setAutoRead(false);
      paired.complete(null);
    } else if (exchange.list() != null) {
      list = exchange.list();
      paired.complete(null);
    }
  }

  private static Proof proveNothing(byte[] nonce, byte[] binding) throws IOException {
    throw new IOException("the relay wants a proof before the announce");
  }

  /// A relay that is full does not wait for the announce.
  private static void readEarlyRejection(ByteBuf in) throws IOException {
    if (in.readableBytes() >= Frame.LENGTH) {
      byte[] frame = ByteBufUtil.getBytes(in.readSlice(Frame.LENGTH));
      new RelayExchange(RelayHandshake::proveNothing, new byte[0]).receive(frame);
      throw new IOException("the relay answered before the announce");
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof SslHandshakeCompletionEvent handshake) {
      if (handshake.isSuccess()) {
        outerTls = OuterTls.of(context.pipeline().get(SslHandler.class));
        ready.complete(null);
      } else {
        fail(handshake.cause());
      }
    } else if (event == SslCloseCompletionEvent.SUCCESS
        && exchange != null
        && endsAtRelay(context.pipeline().get(SslHandler.class))) {
      exchange.endTls();
      // The TLS handler has sent the endpoint's own close_notify. What follows is not TLS.
      context.pipeline().remove(SslHandler.class);
      context.flush();
    }
    super.userEventTriggered(context, event);
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      fail(
          new EOFException(
              exchange == null
                  ? "the relay closed the link during the TLS handshake"
                  : "the relay closed the link"));
      context.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
    fail(problem.getCause() instanceof IOException cause ? cause : problem);
    context.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    fail(new EOFException("the relay closed the link"));
  }

  private void fail(Throwable problem) {
    connected.completeExceptionally(problem);
    ready.completeExceptionally(problem);
    paired.completeExceptionally(problem);
  }
}
