package org.beaconrelay.perf.pairs;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.endpoint.tls.RelayKeyManager;
import org.beaconrelay.protocol.Proof;
import org.jspecify.annotations.Nullable;

/// Outer TLS by BoringSSL on a blocking socket. It reads one record at a time, so it never takes
/// what follows the end of TLS.
///
/// **Thread:** one at a time. **Owns:** the engine; not the socket.
final class BlockingTls implements AutoCloseable {
  /// RFC 8446, section 5.1: the header of a record ends with its length.
  private static final int HEADER_BYTES = 5;

  /// The lowest and the highest type of a record.
  private static final int CHANGE_CIPHER_SPEC = 20;

  private static final int APPLICATION_DATA = 23;

  /// More than an endpoint sends at once.
  private static final int FLIGHT_BYTES = 4096;

  private final SSLEngine engine;
  private final Socket socket;
  private final ByteBuffer output = ByteBuffer.allocate(FLIGHT_BYTES);
  private ByteBuffer input = ByteBuffer.allocate(0);

  BlockingTls(SslContext context, Socket socket) {
    this.engine = context.newEngine(ByteBufAllocator.DEFAULT);
    this.socket = socket;
  }

  void handshake() throws IOException {
    engine.beginHandshake();
    for (proceed(); engine.getHandshakeStatus() == HandshakeStatus.NEED_UNWRAP; proceed()) {
      readRecord();
    }
    if (!RelayLink.ALPN.equals(engine.getApplicationProtocol())) {
      throw new IOException("TLS ends in front of the relay. Connect to the relay itself");
    }
  }

  /// Does all that needs no input.
  private void proceed() throws IOException {
    while (true) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> {
          Objects.requireNonNull(engine.getDelegatedTask()).run();
          wrap(new byte[0]); // continues the handshake, although the status asks for input
        }
        case NEED_WRAP -> wrap(new byte[0]);
        default -> {
          flush();
          return;
        }
      }
    }
  }

  private void wrap(byte[] bytes) throws IOException {
    if (engine.wrap(ByteBuffer.wrap(bytes), output).getStatus() == Status.BUFFER_OVERFLOW) {
      throw new SSLException("a message does not fit into %d bytes".formatted(FLIGHT_BYTES));
    }
  }

  private void flush() throws IOException {
    socket.getOutputStream().write(output.array(), 0, output.position());
    output.clear();
  }

  private void readRecord() throws IOException {
    byte[] header = GeneratorLink.read(socket, HEADER_BYTES);
    if (header[0] < CHANGE_CIPHER_SPEC || header[0] > APPLICATION_DATA) {
      throw new SSLException("the relay does not speak TLS: omit --relay-pin");
    }
    int length = Short.toUnsignedInt(ByteBuffer.wrap(header).getShort(HEADER_BYTES - Short.BYTES));
    ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + length);
    record.put(header).put(GeneratorLink.read(socket, length)).flip();
    input = ByteBuffer.allocate(input.remaining() + length).put(input);
    engine.unwrap(record, input);
    input.flip();
  }

  /// Whether the relay has asked for the certificate. Then no challenge will come.
  boolean hasShownCertificate() {
    return RelayKeyManager.hasShown(engine);
  }

  /// See [Proof#binding].
  byte[] binding() throws IOException {
    try {
      return Proof.binding((X509Certificate) engine.getSession().getPeerCertificates()[0]);
    } catch (CertificateEncodingException e) {
      throw new IOException("the relay's certificate cannot be encoded", e);
    }
  }

  /// @param isLast whether close_notify follows
  void send(byte[] bytes, boolean isLast) throws IOException {
    wrap(bytes);
    if (isLast) {
      engine.closeOutbound();
    }
    proceed();
  }

  /// @return null at the relay's close_notify, which is answered
  byte @Nullable [] receive(int length) throws IOException {
    while (input.remaining() < length) {
      if (engine.isInboundDone()) {
        engine.closeOutbound();
        proceed();
        return null;
      }
      readRecord();
    }
    byte[] bytes = new byte[length];
    input.get(bytes);
    return bytes;
  }

  @Override
  public void close() {
    ReferenceCountUtil.release(engine);
  }
}
