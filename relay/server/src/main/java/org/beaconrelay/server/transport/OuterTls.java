package org.beaconrelay.server.transport;

import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.beaconrelay.protocol.Proof;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.linux.Syscalls;
import org.jspecify.annotations.Nullable;

/// The relay's side of the outer TLS of one link. It protects the announce, and ends before the
/// link waits (docs/protocol.md, section 6).
///
/// Handshake messages with signatures and key exchanges are processed on another thread, so that
/// the pairs of the shard do not wait for a handshake.
///
/// **Owns:** the native memory of the TLS connection, until [#close].
///
/// **Thread:** shard-confined.
public final class OuterTls {
  /// The name of BRP/1 in ALPN (RFC 7301).
  public static final String ALPN = "brp/1";

  /// Records that an endpoint may send inside outer TLS. It needs half a dozen; thousands of empty
  /// ones, or of key updates, would be an attack.
  private static final int MAX_RECORDS = 64;

  /// The bytes that an endpoint may send until the handshake is done. Its hello and its
  /// certificates need 3 KiB; BoringSSL would keep 100 KiB.
  private static final int MAX_HANDSHAKE_BYTES = 32 << 10;

  /// Enough for what follows an endpoint's certificates: its signature and its Finished.
  private static final int PEEK_BYTES = 1 << 10;

  /// A fatal alert, not encrypted: no_application_protocol (RFC 7301, section 3.2).
  private static final byte[] NO_APPLICATION_PROTOCOL = {21, 3, 3, 0, 2, 2, 120};

  private static final byte[] NOTHING = {};
  private static final byte[][] NO_CERTIFICATES = {};
  private static final ByteBuffer NO_PLAINTEXT = ByteBuffer.allocate(0);
  private static final Answer NO_ANSWER = new Answer(NO_PLAINTEXT, true, 0);

  /// The buffers of the crypto threads.
  private static final ThreadLocal<TlsBuffers> HANDSHAKE_BUFFERS =
      ThreadLocal.withInitial(() -> new TlsBuffers(new Syscalls()));

  private final SSLEngine engine;
  private final boolean asksForCertificate;
  private final Executor crypto;
  private final Executor shard;
  private final Runnable onProgress;
  private final TlsRecords records = new TlsRecords();
  private byte[] plaintext = NOTHING;
  private int plaintextOffset;
  private int recordCount;
  private int handshakeBytes;
  private @Nullable Answer answer;
  private boolean computing;
  private boolean established;
  private boolean closeNotified;
  private boolean failed;

  /// Read by the crypto thread while the shard may write it.
  private volatile boolean closed;

  /// The relay's answer to a handshake message, which can be empty.
  ///
  /// @param isLast whether the handshake has failed, and `bytes` are an alert
  /// @param peekedBytes the length of further records that it answers, which are still in the
  ///   socket
  private record Answer(ByteBuffer bytes, boolean isLast, int peekedBytes) {}

  /// @param asksForCertificate whether the endpoint may show a certificate
  /// @param crypto runs the long computations of the handshake, on threads that are not the shard's
  /// @param shard runs actions on the shard's thread
  /// @param onProgress is run on the shard's thread after such a computation
  public OuterTls(
      TlsServer server,
      boolean asksForCertificate,
      Executor crypto,
      Executor shard,
      Runnable onProgress) {
    this.asksForCertificate = asksForCertificate;
    this.crypto = crypto;
    this.shard = shard;
    this.onProgress = onProgress;
    this.engine = server.newEngine(asksForCertificate);
  }

  /// Reads up to `length` bytes into `target`, from `offset` on. Continues the handshake first.
  ///
  /// @return bytes read, 0 at the end of the stream (see [#isCloseNotified]), or `-errno`: EAGAIN
  ///   (nothing yet), EPROTO (see [#hasFailed])
  public int receive(TlsBuffers buffers, int fd, byte[] target, int offset, int length) {
    int there = await(buffers, fd);
    if (there <= 0) {
      return there;
    }
    int taken = Math.min(length, there);
    System.arraycopy(plaintext, plaintextOffset, target, offset, taken);
    plaintextOffset += taken;
    if (plaintextOffset == plaintext.length) {
      plaintext = NOTHING;
      plaintextOffset = 0;
    }
    return taken;
  }

  /// Continues until the endpoint has sent something, and leaves it for [#receive].
  ///
  /// @return bytes that [#receive] can read, or its other results
  public int await(TlsBuffers buffers, int fd) {
    while (plaintextOffset == plaintext.length) {
      if (failed) {
        return -Errno.EPROTO;
      }
      if (closeNotified) {
        return 0;
      }
      int progress = step(buffers, fd);
      if (progress <= 0) {
        return progress;
      }
    }
    return plaintext.length - plaintextOffset;
  }

  /// @return 1 after a step, otherwise the result of [#await]
  private int step(TlsBuffers buffers, int fd) {
    if (computing) {
      return -Errno.EAGAIN;
    }
    if (answer != null) {
      return sendAnswer(buffers, fd, answer);
    }
    int length = records.take(buffers.syscalls, fd, buffers.inbound);
    if (length <= 0 && length != -Errno.EPROTO) {
      return length;
    }
    if (length < 0 || !admitRecord(length)) {
      return fail(buffers, fd);
    }
    return isCostly(buffers.inbound) ? startAnswer(buffers, fd) : unwrap(buffers, fd, length);
  }

  /// Counts a record. Once one is over a limit, so are all further ones.
  private boolean admitRecord(int length) {
    handshakeBytes += established ? 0 : length;
    return ++recordCount <= MAX_RECORDS && handshakeBytes <= MAX_HANDSHAKE_BYTES;
  }

  // ---- handshake messages with signatures or key exchanges

  /// Whether a record has the endpoint's hello or, encrypted, its certificate.
  private boolean isCostly(ByteBuffer handshakeRecord) {
    return !established
        && (ClientHello.isIn(handshakeRecord)
            || (asksForCertificate && TlsRecords.isEncrypted(handshakeRecord)));
  }

  /// Computes the answer to a message on another thread. The link stays with its shard until then.
  private int startAnswer(TlsBuffers buffers, int fd) {
    ByteBuffer message = buffers.inbound;
    if (ClientHello.isIn(message) && ClientHello.offersOnlyOthers(message, ALPN)) {
      answer = new Answer(ByteBuffer.wrap(NO_APPLICATION_PROTOCOL), true, 0);
      return 1;
    }
    ByteBuffer copy = ByteBuffer.allocate(message.remaining()).put(message).flip();
    ByteBuffer next =
        TlsRecords.isEncrypted(message) ? peek(buffers, fd) : ByteBuffer.wrap(NOTHING);
    computing = true;
    crypto.execute(
        () -> {
          // A link can time out while its message is in the queue.
          Answer computed = closed ? NO_ANSWER : answer(copy, next);
          shard.execute(() -> onAnswer(computed));
        });
    return -Errno.EAGAIN;
  }

  /// Many libraries send each message in its own record, and a change of thread for each is costly.
  /// The bytes stay in the socket, because only TLS can tell which of them belong to the handshake.
  private static ByteBuffer peek(TlsBuffers buffers, int fd) {
    byte[] bytes = new byte[PEEK_BYTES];
    return ByteBuffer.wrap(bytes, 0, Math.max(0, buffers.syscalls.peek(fd, bytes, 0, PEEK_BYTES)));
  }

  /// Processes a record, and then the records in `next` until the handshake is done.
  private Answer answer(ByteBuffer first, ByteBuffer next) {
    TlsBuffers buffers = HANDSHAKE_BUFFERS.get();
    ByteBuffer out = buffers.outbound.clear();
    boolean isValid = process(first, buffers);
    while (isValid && !established) {
      int length = TlsRecords.encryptedLength(next);
      if (length == 0 || !admitRecord(length)) {
        break; // the shard reads this record
      }
      isValid = process(next.slice(next.position(), length), buffers);
      next.position(next.position() + length);
    }
    out.flip();
    return new Answer(
        ByteBuffer.allocate(out.remaining()).put(out).flip(), !isValid, next.position());
  }

  /// @return false if the handshake has failed
  private boolean process(ByteBuffer tlsRecord, TlsBuffers buffers) {
    ByteBuffer message = buffers.inbound.clear().put(tlsRecord).flip();
    try {
      noteFinished(engine.unwrap(message, buffers.plaintext.clear()));
      produce(NO_PLAINTEXT, buffers.outbound);
      return !message.hasRemaining();
    } catch (SSLException e) {
      return false;
    }
  }

  private void onAnswer(Answer computed) {
    computing = false;
    answer = computed;
    if (closed) {
      ReferenceCountUtil.release(engine);
    } else {
      onProgress.run();
    }
  }

  private int sendAnswer(TlsBuffers buffers, int fd, Answer computed) {
    answer = null;
    boolean isSent = flush(buffers, fd, buffers.outbound.clear().put(computed.bytes()));
    int peeked = computed.peekedBytes();
    boolean isRead = peeked == 0 || buffers.syscalls.discard(fd, peeked) == peeked;
    failed = computed.isLast() || !isSent || !isRead;
    return failed ? -Errno.EPROTO : 1;
  }

  // ---- everything else

  private int unwrap(TlsBuffers buffers, int fd, int length) {
    ByteBuffer opened = buffers.plaintext.clear();
    try {
      SSLEngineResult result = engine.unwrap(buffers.inbound, opened);
      noteFinished(result);
    } catch (SSLException e) {
      return fail(buffers, fd);
    }
    closeNotified = engine.isInboundDone();
    boolean isPadded = established && opened.position() == 0 && length > TlsRecords.SHORT_LENGTH;
    if (buffers.inbound.hasRemaining() || isPadded) {
      return fail(buffers, fd);
    }
    if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
      // An alert, unless it is BoringSSL's own answer to a close_notify.
      return closeNotified && wrap(buffers, fd, NO_PLAINTEXT) ? 1 : fail(buffers, fd);
    }
    if (!established && !wrap(buffers, fd, NO_PLAINTEXT)) { // notices the end of the handshake
      return fail(buffers, fd);
    }
    if (opened.position() > 0) {
      plaintext = new byte[opened.position()];
      opened.flip().get(plaintext);
    }
    return 1;
  }

  /// Sends `source` and any pending handshake messages. They always fit in the empty send buffer of
  /// a socket; if they do not, the endpoint does not read.
  ///
  /// @return false if the link is broken
  private boolean wrap(TlsBuffers buffers, int fd, ByteBuffer source) {
    ByteBuffer out = buffers.outbound.clear();
    try {
      produce(source, out);
    } catch (SSLException e) {
      boolean _ = flush(buffers, fd, out); // an alert
      return false;
    }
    return flush(buffers, fd, out);
  }

  /// Encrypts `source`. If an alert is pending, the last call, which produces nothing, throws its
  /// cause.
  private void produce(ByteBuffer source, ByteBuffer out) throws SSLException {
    SSLEngineResult result;
    do {
      result = engine.wrap(source, out);
      noteFinished(result);
    } while (result.bytesProduced() > 0);
  }

  private static boolean flush(TlsBuffers buffers, int fd, ByteBuffer out) {
    out.flip();
    return !out.hasRemaining() || buffers.syscalls.send(fd, out) == out.limit();
  }

  /// Remembers the end of the handshake, which the engine reports only once.
  private void noteFinished(SSLEngineResult result) {
    established |= result.getHandshakeStatus() == HandshakeStatus.FINISHED;
  }

  /// Sends a TLS alert if one is pending. The connection cannot be used after that.
  private int fail(TlsBuffers buffers, int fd) {
    failed = true;
    engine.closeOutbound(); // a pending alert replaces the close_notify
    boolean _ = wrap(buffers, fd, NO_PLAINTEXT);
    return -Errno.EPROTO;
  }

  /// Sends bytes inside TLS.
  ///
  /// @return false if the link is broken
  public boolean send(TlsBuffers buffers, int fd, byte[] bytes) {
    ByteBuffer source = ByteBuffer.wrap(bytes);
    return wrap(buffers, fd, source) && !source.hasRemaining();
  }

  /// Sends close_notify: the relay sends nothing more inside TLS.
  ///
  /// @return false if the connection is broken
  public boolean sendCloseNotify(TlsBuffers buffers, int fd) {
    engine.closeOutbound();
    return wrap(buffers, fd, NO_PLAINTEXT);
  }

  /// Releases the native memory, as soon as no other thread uses it. Nothing may be called after
  /// that.
  public void close() {
    closed = true;
    if (!computing) {
      ReferenceCountUtil.release(engine);
    }
  }

  /// The handshake is done, so that frames can be sent.
  public boolean isEstablished() {
    return established && !failed;
  }

  /// Whether the endpoint has sent close_notify: the next byte from the socket is not TLS.
  public boolean isCloseNotified() {
    return closeNotified;
  }

  /// Whether the TLS connection has failed. The endpoint was sent an alert.
  public boolean hasFailed() {
    return failed;
  }

  /// The certificates that the endpoint has shown in the handshake, in DER, its own first. It has
  /// the key of that one. Nothing else is verified.
  ///
  /// @return empty if it has shown none
  public byte[][] clientCertificates() {
    try {
      Certificate[] shown = engine.getSession().getPeerCertificates();
      byte[][] encoded = new byte[shown.length][];
      for (int i = 0; i < shown.length; i++) {
        encoded[i] = shown[i].getEncoded();
      }
      return encoded;
    } catch (SSLPeerUnverifiedException | CertificateEncodingException _) {
      return NO_CERTIFICATES;
    }
  }

  /// The value that binds a proof to this relay: see [Proof#binding]. It is computed from the
  /// certificate of this handshake, even if the relay has been given a new one since.
  ///
  /// @throws IllegalStateException if the handshake is not done
  public byte[] binding() {
    Certificate[] presented = engine.getSession().getLocalCertificates();
    if (presented == null) {
      throw new IllegalStateException("the handshake is not done");
    }
    try {
      return Proof.binding((X509Certificate) presented[0]);
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("TLS has presented a certificate without a DER form", e);
    }
  }
}
