package org.beaconrelay.endpoint.dial;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import org.beaconrelay.endpoint.net.Buffers;
import org.beaconrelay.endpoint.net.LinkHandler;
import org.beaconrelay.endpoint.net.LinkSocket;
import org.beaconrelay.endpoint.tls.EndToEndTls;
import org.beaconrelay.endpoint.tls.EndToEndTls.Agreement;
import org.jspecify.annotations.Nullable;

/// The handler of a link until the end-to-end handshake is done. Then the handler of a tunnel takes
/// its place, before the first frame is read.
///
/// **Thread:** the loop of its socket.
final class EndToEndHandshake implements LinkHandler {
  private final LinkSocket socket;
  private final EndToEndTls endToEnd;
  private final Function<Agreement, LinkHandler> factory;
  private final CompletableFuture<LinkHandler> tunnel = new CompletableFuture<>();
  private @Nullable SSLEngine engine;

  EndToEndHandshake(
      LinkSocket socket, EndToEndTls endToEnd, Function<Agreement, LinkHandler> factory) {
    this.socket = socket;
    this.endToEnd = endToEnd;
    this.factory = factory;
  }

  /// @param early the bytes that the counterpart has sent so far
  /// @return fails if the counterpart does not prove its role
  CompletableFuture<LinkHandler> begin(ByteBuffer early) {
    engine = endToEnd.newEngine(Buffers.ALLOCATOR);
    socket.setHandler(this);
    socket.becomeTunnel();
    socket.probe(false);
    socket.setReading(true);
    socket.startTls(engine, early);
    return tunnel;
  }

  @Override
  public void onHandshake() throws IOException {
    LinkHandler handler = factory.apply(endToEnd.check(requireNonNull(engine)));
    socket.setHandler(handler);
    tunnel.complete(handler);
  }

  /// Never called: TLS has no data before its handshake is done.
  @Override
  public void onReceived(ByteBuf data) {
    data.release();
  }

  @Override
  public void onInputEnd() {
    onFailure(new EOFException("the peer closed the link"));
  }

  /// Closes instead of resetting, because a reset could discard a TLS alert that is still unsent.
  @Override
  public void onFailure(Throwable problem) {
    tunnel.completeExceptionally(problem);
    socket.close();
  }

  @Override
  public void onClosed() {
    onInputEnd();
  }
}
