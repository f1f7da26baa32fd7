package org.beaconrelay.perf.pairs;

import io.netty.handler.ssl.SslContext;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.client.RelayExchange;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Proof;
import org.jspecify.annotations.Nullable;

/// One link of the generator to a relay. Calls block.
///
/// **Thread:** one at a time; any may close [#channel]. **Owns:** its connection.
final class GeneratorLink implements Closeable {
  static final int TIMEOUT_MS = 10_000;

  private final Tenant.Member member;
  private final SocketChannel channel;
  private @Nullable BlockingTls tls;
  private @Nullable RelayExchange exchange;
  private boolean hasProved;

  private GeneratorLink(Tenant.Member member, SocketChannel channel) {
    this.member = member;
    this.channel = channel;
  }

  /// Connects, and completes the handshake of the outer TLS.
  static GeneratorLink connect(Tenant.Member member, InetSocketAddress relay) throws IOException {
    GeneratorLink link = new GeneratorLink(member, SocketChannel.open());
    try {
      Socket socket = link.channel.socket();
      socket.setTcpNoDelay(true);
      socket.connect(relay, TIMEOUT_MS);
      socket.setSoTimeout(TIMEOUT_MS);
      if (member.tls() != null) {
        link.secure(member.tls());
      }
      return link;
    } catch (IOException e) {
      link.close();
      throw e;
    }
  }

  private void secure(SslContext context) throws IOException {
    tls = new BlockingTls(context, channel.socket());
    try {
      tls.handshake();
    } catch (EOFException | SocketException e) {
      throw LimitException.duringHandshake(e);
    }
    hasProved = tls.hasShownCertificate();
  }

  /// Announces, and returns when the link waits or is paired.
  ///
  /// @return the nanoseconds until the first answer
  long announce() throws IOException {
    exchange = new RelayExchange(this::prove, tls == null ? new byte[0] : tls.binding());
    long sentNs = System.nanoTime();
    send(new Announce(member.role(), true, member.infoHash(), 0).toBytes(), hasProved);
    receive(exchange);
    long answeredNs = System.nanoTime();
    while (!exchange.isWaiting() && !exchange.isPaired()) {
      receive(exchange);
    }
    return answeredNs - sentNs;
  }

  /// @return the pair_id
  long awaitPaired() throws IOException {
    RelayExchange begun = Objects.requireNonNull(exchange);
    while (!begun.isPaired()) {
      receive(begun);
    }
    return begun.pairId();
  }

  /// Like [#awaitPaired], but without a timeout: a relay pairs the newest link first. Closes the
  /// link if it fails.
  long awaitBroker() throws IOException {
    try {
      channel.socket().setSoTimeout(0);
      return awaitPaired();
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  private Proof prove(byte[] nonce, byte[] binding) throws IOException {
    hasProved = true;
    return member.signer().prove(member.role(), nonce, binding);
  }

  private void receive(RelayExchange from) throws IOException {
    int length = from.nextLength();
    byte[] message = tls == null ? read(channel.socket(), length) : tls.receive(length);
    if (message == null) {
      from.endTls();
      endTls();
      return;
    }
    try {
      byte[] answer = from.receive(message);
      if (answer.length > 0) {
        send(answer, false);
      }
    } catch (RejectedException e) {
      throw LimitException.of(e);
    }
  }

  private void send(byte[] bytes, boolean endsTls) throws IOException {
    if (tls == null) {
      channel.socket().getOutputStream().write(bytes);
    } else {
      tls.send(bytes, endsTls);
    }
  }

  static byte[] read(Socket socket, int length) throws IOException {
    byte[] bytes = socket.getInputStream().readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("the relay closed the link");
    }
    return bytes;
  }

  /// Whether the relay has demanded a proof of its role.
  boolean hasProved() {
    return hasProved;
  }

  SocketChannel channel() {
    return channel;
  }

  private void endTls() {
    if (tls != null) {
      tls.close();
      tls = null;
    }
  }

  @Override
  public void close() throws IOException {
    endTls();
    channel.close();
  }
}
