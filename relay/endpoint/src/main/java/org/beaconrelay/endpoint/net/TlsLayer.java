package org.beaconrelay.endpoint.net;

import static java.util.Objects.requireNonNullElse;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.beaconrelay.endpoint.net.LoopBuffers.Scratch;
import org.jspecify.annotations.Nullable;

/// One TLS connection of a link, between buffers of the loop. BoringSSL keeps an incomplete record,
/// except during the handshake.
///
/// **Thread:** the loop of its link. **Owns:** its engine.
final class TlsLayer {
  /// Enough for any record.
  private static final int RECORD_ROOM_BYTES = LoopBuffers.RECORD_BYTES + 1_024;

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final LinkSocket link;
  private final SSLEngine engine;

  /// The TLS that carries this one, if a load balancer ends the outer TLS.
  private final @Nullable TlsLayer outer;

  private @Nullable TlsLayer inner;

  /// The start of a record of the handshake.
  private @Nullable ByteBuf incomplete;

  /// A write can get the error of a damaged record. The engine then looks as if it was closed.
  private @Nullable SSLException failure;

  private boolean hasFinished;
  private boolean isEstablished;

  TlsLayer(LinkSocket link, SSLEngine engine, @Nullable TlsLayer outer) {
    this.link = link;
    this.engine = engine;
    this.outer = outer;
    if (outer != null) {
      outer.inner = this;
    }
  }

  /// Whether the link has no other.
  boolean isAlone() {
    return outer == null && inner == null;
  }

  TlsLayer outermost() {
    return requireNonNullElse(outer, this);
  }

  void beginHandshake() throws SSLException {
    engine.beginHandshake();
    sendOwnRecords();
  }

  // ---- receiving

  /// Takes all of `bytes`, unless the link stops receiving.
  void receive(ByteBuffer bytes) throws IOException {
    ByteBuffer records = incomplete == null ? bytes : incomplete.writeBytes(bytes).nioBuffer();
    boolean hasEnded = decrypt(records);
    if (hasEnded) {
      link.onCloseNotify(this, records);
    } else if (!records.hasRemaining() || !link.isReceiving()) {
      incomplete = null;
    } else if (isEstablished) {
      throw new SSLException("a record was not taken");
    } else if (incomplete == null) {
      incomplete = Unpooled.buffer(records.remaining()).writeBytes(records);
    } else {
      incomplete.readerIndex(incomplete.writerIndex() - records.remaining()).discardReadBytes();
    }
  }

  /// @return whether close_notify has come
  private boolean decrypt(ByteBuffer records) throws IOException {
    Scratch plain = inner == null ? link.loop().buffers.plain : link.loop().buffers.innerReceived;
    while (link.isReceiving()) {
      SSLEngineResult result = unwrap(records, plain);
      if (!link.isReceiving()) {
        break;
      }
      if (failure != null) {
        throw failure;
      }
      if (result.getStatus() == Status.CLOSED && engine.isInboundDone()) {
        return true;
      }
      boolean hasSent =
          result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP && sendOwnRecords();
      boolean wasEstablished = isEstablished;
      reportHandshake();
      boolean isDrained =
          wasEstablished && !records.hasRemaining() && result.getStatus() == Status.OK;
      boolean hasMoved =
          hasSent
              || isEstablished != wasEstablished
              || result.getHandshakeStatus() == HandshakeStatus.FINISHED
              || result.bytesConsumed() + result.bytesProduced() > 0;
      if (isDrained || !hasMoved) {
        break;
      }
    }
    return false;
  }

  /// Passes on what was decrypted, also in front of a damaged record.
  private SSLEngineResult unwrap(ByteBuffer records, Scratch plain) throws IOException {
    try {
      return note(engine.unwrap(records, plain.bytes()));
    } finally {
      passOn(plain);
    }
  }

  private void passOn(Scratch plain) throws IOException {
    ByteBuffer bytes = plain.bytes().flip();
    try {
      reportHandshake();
      if (!bytes.hasRemaining() || !link.isReceiving()) {
        return;
      }
      if (!isEstablished) {
        throw new SSLException("data came before the end of the handshake");
      }
      if (inner == null) {
        link.onPlaintext();
      } else {
        inner.receive(bytes);
      }
    } finally {
      plain.clear();
    }
  }

  private SSLEngineResult note(SSLEngineResult result) {
    hasFinished |= result.getHandshakeStatus() == HandshakeStatus.FINISHED;
    return result;
  }

  private void reportHandshake() throws IOException {
    if (hasFinished && !isEstablished) {
      isEstablished = true;
      sendOwnRecords();
      link.onHandshake();
    }
  }

  // ---- sending

  private Scratch sealed() {
    return outer == null ? link.loop().buffers.sealed : link.loop().buffers.innerSealed;
  }

  /// Encrypts all remaining bytes, and ends their last record. [#flush] must follow, also after an
  /// exception.
  void encrypt(ByteBuffer bytes) throws SSLException {
    while (bytes.hasRemaining()) {
      if (!wrap(bytes)) {
        throw new SSLException("the connection is closed");
      }
    }
  }

  /// @return whether there was anything to send
  private boolean wrap(ByteBuffer bytes) throws SSLException {
    if (sealed().bytes().remaining() < RECORD_ROOM_BYTES) {
      passDown();
    }
    try {
      return note(engine.wrap(bytes, sealed().bytes())).bytesProduced() > 0;
    } catch (SSLException e) {
      failure = e;
      throw e;
    }
  }

  private void passDown() throws SSLException {
    ByteBuffer records = sealed().bytes().flip();
    try {
      if (outer != null) {
        outer.encrypt(records);
      } else if (records.hasRemaining()) {
        link.send(records);
      }
    } finally {
      sealed().clear();
    }
  }

  /// Gives the link all records, and so leaves the buffers of the loop empty.
  void flush() throws SSLException {
    try {
      passDown();
    } finally {
      if (outer != null) {
        outer.flush();
      }
    }
  }

  /// Sends the messages of the handshake, and alerts. After a fatal alert, the engine throws its
  /// cause.
  ///
  /// @return whether there were any
  private boolean sendOwnRecords() throws SSLException {
    boolean hasSent = false;
    try {
      while (wrap(NOTHING)) {
        hasSent = true;
      }
    } finally {
      flush();
    }
    return hasSent;
  }

  // ---- the end

  /// Sends close_notify, also in the outer TLS. Idempotent.
  void closeOutput() throws SSLException {
    if (isEstablished) {
      engine.closeOutbound();
      sendOwnRecords();
    }
    if (outer != null) {
      outer.closeOutput();
    }
  }

  /// Frees BoringSSL's memory, also that of the outer TLS. Call it once.
  void free() {
    ReferenceCountUtil.release(engine);
    if (outer != null) {
      outer.free();
    }
  }
}
