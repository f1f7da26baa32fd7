package org.beaconrelay.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Proof;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;

/// An endpoint's connection to a relay, which can also do what an endpoint should not do. It trusts
/// any relay. Calls block until the test's timeout interrupts them.
///
/// **Thread:** one that sends and one that receives. **Owns:** its socket.
public final class TestLink extends RelayLink {
  private TestLink(Socket socket) {
    super(socket);
  }

  // ---- connect

  /// Opens a link from a new source address.
  public static TestLink connect(InetSocketAddress relay) throws IOException {
    return connectFrom(SourceAddresses.next().getAddress(), relay);
  }

  /// Opens a link from the given source address.
  public static TestLink connectFrom(InetAddress source, InetSocketAddress relay)
      throws IOException {
    SocketChannel channel = SocketChannel.open();
    try {
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.bind(new InetSocketAddress(source, 0));
      channel.connect(relay);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    return new TestLink(channel.socket());
  }

  /// Opens a link and sends an announce.
  ///
  /// @param earlyData sent in the same segment as the announce
  public static TestLink announce(
      InetSocketAddress relay, Role role, InfoHash infoHash, byte... earlyData) throws IOException {
    return announce(relay, Announce.of(role, infoHash), earlyData);
  }

  /// Opens a link and sends an announce.
  ///
  /// @param earlyData sent in the same segment as the announce
  public static TestLink announce(InetSocketAddress relay, Announce wanted, byte... earlyData)
      throws IOException {
    byte[] announce = wanted.toBytes();
    ByteBuffer all = ByteBuffer.allocate(announce.length + earlyData.length);
    return connect(relay).sendOrClose(all.put(announce).put(earlyData).array());
  }

  /// Opens a link with outer TLS and sends an announce.
  public static TestLink announceTls(InetSocketAddress relay, Announce announce)
      throws IOException {
    return connect(relay).secure().sendOrClose(announce.toBytes());
  }

  /// A relay that stops can reset a link before its first message, and no caller has it yet.
  private TestLink sendOrClose(byte[] bytes) throws IOException {
    try {
      send(bytes);
      return this;
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  // ---- outer TLS

  /// Adds outer TLS. Closes the link if the handshake fails.
  ///
  /// @return this link
  public TestLink secure() throws IOException {
    try {
      secure(trustingAll(), "localhost", false);
      return this;
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /// Creates TLS that offers other protocols than an endpoint does, and performs no handshake.
  ///
  /// @param alpn offered protocols, the preferred one first
  public SSLSocket foreignTls(String... alpn) throws IOException {
    Socket socket = socket();
    SSLSocket tls =
        (SSLSocket)
            trustingAll()
                .getSocketFactory()
                .createSocket(socket, "localhost", socket.getPort(), false);
    SSLParameters parameters = tls.getSSLParameters();
    parameters.setApplicationProtocols(alpn);
    tls.setSSLParameters(parameters);
    return tls;
  }

  /// Creates a TLS context that trusts any relay.
  public static SSLContext trustingAll() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new TrustingAll()}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every Java platform has TLS", e);
    }
  }

  /// The outer TLS, which must not have ended.
  @Override
  public SSLSocket tls() {
    return Objects.requireNonNull(super.tls());
  }

  /// The same connection without its TLS. JSSE reads TLS records exactly, so this link can receive
  /// what follows the relay's close_notify.
  public TestLink raw() {
    return new TestLink(socket());
  }

  /// Receives the relay's close_notify.
  public void awaitCloseNotify() throws IOException {
    if (!isAtEnd()) {
      throw new IOException("expected close_notify, got a byte");
    }
  }

  /// Receives the relay's close_notify, which accepts the announce, and answers it.
  ///
  /// @return this link, whose next byte is not TLS
  public TestLink accepted() throws IOException {
    awaitCloseNotify();
    endTls();
    return this;
  }

  // ---- frames

  /// Receives the CHALLENGE frame.
  ///
  /// @return the nonce after the frame
  public byte[] awaitChallenge() throws IOException {
    expect(new Frame.Challenge());
    return receive(Proof.NONCE_LENGTH);
  }

  /// Receives the WAITING frame.
  public void awaitWaiting() throws IOException {
    expect(new Frame.Waiting());
  }

  private void expect(Frame expected) throws IOException {
    Frame frame = receiveFrame();
    if (!expected.equals(frame)) {
      throw new IOException("expected %s, got %s".formatted(expected, frame));
    }
  }

  /// Receives frames up to PAIRED.
  ///
  /// @return the pair id
  public long awaitPaired() throws IOException {
    Frame frame = receiveFrame();
    return switch (frame) {
      case Frame.Waiting() -> awaitPaired();
      case Frame.Paired(long pairId) -> pairId;
      case null, default -> throw new IOException("expected PAIRED, got " + frame);
    };
  }

  /// Receives frames up to REJECTED, and the end of the stream.
  public RejectReason awaitRejected() throws IOException {
    Frame frame = receiveFrame();
    return switch (frame) {
      case Frame.Waiting() -> awaitRejected();
      case Frame.Rejected(RejectReason reason, _) -> {
        if (!isAtEnd()) {
          throw new IOException("bytes behind REJECTED");
        }
        yield reason;
      }
      case null, default -> throw new IOException("expected REJECTED, got " + frame);
    };
  }

  // ---- the connection

  /// The connection below the outer TLS.
  public SocketChannel channel() {
    return socket().getChannel();
  }

  /// The local address.
  public InetSocketAddress source() {
    return (InetSocketAddress) socket().getLocalSocketAddress();
  }

  /// Whether the stream, or its outer TLS, has ended. Blocks until a byte or the end arrives.
  public boolean isAtEnd() throws IOException {
    return in().read() < 0;
  }

  /// Whether the connection was reset. Blocks until a byte, the end or a reset arrives.
  public boolean isReset() throws IOException {
    try {
      in().read();
      return false;
    } catch (SocketException e) {
      return true;
    }
  }

  /// Sends a FIN. The link can still receive.
  public void halfClose() throws IOException {
    socket().shutdownOutput();
  }

  /// Closes the link with a reset.
  public void reset() throws IOException {
    socket().setSoLinger(true, 0);
    close();
  }
}
