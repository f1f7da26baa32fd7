package org.beaconrelay.endpoint.dial;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.beaconrelay.client.RelayExchange;
import org.beaconrelay.endpoint.net.Descriptor;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.net.LinkHandler;
import org.beaconrelay.endpoint.net.LinkSocket;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.Proof;
import org.jspecify.annotations.Nullable;

/// The handler of a link until it is paired: proxy, outer TLS, and the messages between the relay
/// and a [RelayExchange]. Bytes behind PAIRED stay [#unread].
///
/// **Thread:** the loop of its socket.
final class RelayHandshake implements LinkHandler {
  final LinkSocket socket;
  private final Supplier<@Nullable SSLEngine> newTls;
  private final ByteBuf unread = Unpooled.buffer(Frame.LENGTH);

  /// Null unless its answer is still to come.
  private @Nullable ProxyConnect proxy;

  /// Null except during the handshake of the outer TLS.
  private @Nullable SSLEngine engine;

  /// Completes when TCP leads to the relay, through the proxy if there is one.
  final CompletableFuture<Void> connected = new CompletableFuture<>();

  /// Completes when the link can announce. Fails if the relay is not trusted.
  final CompletableFuture<Void> ready = new CompletableFuture<>();

  private final CompletableFuture<Void> paired = new CompletableFuture<>();
  private @Nullable RelayExchange exchange;
  private Runnable onWaiting = () -> {};
  volatile boolean isQueued;
  volatile @Nullable BridgeList list;

  /// Null until [#ready], and without outer TLS.
  volatile @Nullable OuterTlsResult outerTls;

  /// @param newTls see [LinkDialler#newEngine]. It runs only when TCP leads to the relay, so that
  ///   the dials to a relay that is down cost little.
  RelayHandshake(IoLoop loop, Descriptor descriptor, Supplier<@Nullable SSLEngine> newTls) {
    this.socket = new LinkSocket(loop, descriptor, this);
    this.newTls = newTls;
  }

  /// TCP has connected.
  void begin(Replica replica) {
    if (replica.proxy() == null) {
      onConnected();
    } else {
      proxy = new ProxyConnect(replica.proxy(), replica.relay());
      send(proxy.request());
    }
  }

  private void onConnected() {
    proxy = null;
    connected.complete(null);
    engine = newTls.get();
    if (engine == null) {
      ready.complete(null);
    } else {
      socket.startTls(engine, takeUnread());
    }
  }

  ByteBuffer takeUnread() {
    return ByteBuffer.wrap(take(unread.readableBytes()));
  }

  private byte[] take(int length) {
    return ByteBufUtil.getBytes(unread.readSlice(length));
  }

  private void send(byte[] bytes) {
    socket.write(Unpooled.wrappedBuffer(bytes));
    socket.flush();
  }

  @Override
  public void onHandshake() throws IOException {
    outerTls = OuterTlsResult.of(requireNonNull(engine));
    engine = null;
    ready.complete(null);
  }

  /// Announces. Any thread.
  ///
  /// @param binding see [org.beaconrelay.protocol.Proof#binding]; empty without outer TLS
  /// @param onWaitingFrame runs when the relay reports that there is no counterpart yet
  /// @return completes when the link is paired or has its [#list], and fails if the relay rejects
  ///   it
  CompletableFuture<Void> announce(
      Announce announce,
      BridgeTag tag,
      RelayExchange.Prover prover,
      byte[] binding,
      Runnable onWaitingFrame) {
    socket.execute(
        () -> {
          exchange = new RelayExchange(prover, binding);
          onWaiting = onWaitingFrame;
          send(announce.toBytes(tag));
          OuterTlsResult tls = outerTls;
          if (tag.equals(BridgeTag.LIST)) {
            exchange.expectList(); // it comes inside the outer TLS
          } else if (tls != null && tls.hasProof()) {
            socket.closeTlsOutput(); // no challenge will come
          }
        });
    return paired;
  }

  @Override
  public void onReceived(ByteBuf data) throws IOException {
    try {
      unread.discardReadBytes().writeBytes(data);
    } finally {
      data.release();
    }
    if (proxy != null) {
      if (!proxy.read(unread)) {
        return;
      }
      onConnected();
    }
    if (exchange == null) {
      readEarlyRejection();
      return;
    }
    while (!paired.isDone() && unread.readableBytes() >= exchange.nextLength()) {
      readMessage(exchange);
    }
  }

  private void readMessage(RelayExchange exchange) throws IOException {
    byte[] answer = exchange.receive(take(exchange.nextLength()));
    if (answer.length > 0) {
      send(answer);
    }
    if (exchange.isWaiting()) {
      isQueued = exchange.isQueued();
      onWaiting.run();
    } else if (exchange.isPaired()) {
      socket.setReading(false);
      paired.complete(null);
    } else if (exchange.list() != null) {
      socket.setReading(false);
      list = exchange.list();
      paired.complete(null);
    }
  }

  private static Proof proveNothing(byte[] nonce, byte[] binding) throws IOException {
    throw new IOException("the relay wants a proof before the announce");
  }

  /// A relay that is full does not wait for the announce.
  private void readEarlyRejection() throws IOException {
    if (unread.readableBytes() >= Frame.LENGTH) {
      byte[] frame = take(Frame.LENGTH);
      new RelayExchange(RelayHandshake::proveNothing, new byte[0]).receive(frame);
      throw new IOException("the relay answered before the announce");
    }
  }

  /// The next bytes are plain, unless TLS ends in front of the relay (docs/protocol.md, section 6).
  @Override
  public boolean onTlsEnd() throws IOException {
    OuterTlsResult tls = outerTls;
    if (exchange == null || tls == null || !tls.endsAtRelay()) {
      return false;
    }
    exchange.endTls();
    return true;
  }

  @Override
  public void onInputEnd() throws IOException {
    throw proxy != null
        ? proxy.closed()
        : new EOFException(
            exchange == null
                ? "the relay closed the link during the TLS handshake"
                : "the relay closed the link");
  }

  @Override
  public void onFailure(Throwable problem) {
    fail(problem);
    socket.close();
  }

  @Override
  public void onClosed() {
    fail(new EOFException("the relay closed the link"));
  }

  private void fail(Throwable problem) {
    connected.completeExceptionally(problem);
    ready.completeExceptionally(problem);
    paired.completeExceptionally(problem);
  }
}
