package org.beaconrelay.perf.load;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/// One direction of one pair: a thread that sends as much as it can, and a thread that receives.
final class BulkStream {
  private static final int SEND_BYTES = 64 << 10;
  private static final int RECEIVE_BYTES = 256 << 10;

  /// As a tunnel confirms a fast stream.
  private static final int CONFIRMED_BYTES = 256 << 10;

  private static final int CONFIRMATION_BYTES = 48;

  // Shared by all streams, because the content does not matter, and copying is fastest within the
  // CPU cache.
  private static final ByteBuffer SENT = ByteBuffer.allocateDirect(SEND_BYTES);
  private static final ByteBuffer RECEIVED = ByteBuffer.allocateDirect(RECEIVE_BYTES);

  private final SocketChannel source;
  private final SocketChannel sink;
  private final Load load;
  private final Semaphore turns;
  private final long intervalNs;
  private final boolean confirms;
  private final Thread sender = Thread.ofPlatform().daemon().unstarted(this::send);
  private final Thread receiver = Thread.ofPlatform().daemon().unstarted(this::receive);
  private final AtomicLong sentBytes = new AtomicLong();
  private final AtomicLong receivedBytes = new AtomicLong();

  /// @param load receives failures
  /// @param turns a sender holds one while it writes
  /// @param bytesPerSecond 0 for as many as the relay takes
  /// @param confirms whether the receiver sends small confirmations back
  BulkStream(
      SocketChannel source,
      SocketChannel sink,
      Load load,
      Semaphore turns,
      long bytesPerSecond,
      boolean confirms) {
    this.turns = turns;
    this.confirms = confirms;
    this.source = source;
    this.sink = sink;
    this.load = load;
    this.intervalNs = bytesPerSecond == 0 ? 0 : SEND_BYTES * 1_000_000_000L / bytesPerSecond;
  }

  void start() {
    receiver.start();
    sender.start();
    if (confirms) {
      Thread.ofPlatform().daemon().start(this::takeConfirmations);
    }
  }

  long receivedBytes() {
    return receivedBytes.get();
  }

  boolean isDelivered() {
    return !sender.isAlive() && receivedBytes.get() == sentBytes.get();
  }

  void end() throws IOException {
    source.shutdownOutput();
  }

  /// Whether the FIN has arrived after exactly the sent bytes.
  boolean hasEnded() {
    return !receiver.isAlive() && isDelivered();
  }

  private void send() {
    ByteBuffer chunk = SENT.duplicate();
    long dueNs = System.nanoTime();
    try {
      while (!load.isStopping()) {
        Load.sleepUntil(dueNs);
        dueNs = load.skipBacklog(dueNs, intervalNs) + intervalNs;
        sendInTurn(chunk.clear());
      }
    } catch (IOException e) {
      load.fail(e);
    }
  }

  private void sendInTurn(ByteBuffer chunk) throws IOException {
    turns.acquireUninterruptibly();
    try {
      while (chunk.hasRemaining()) {
        sentBytes.lazySet(sentBytes.getPlain() + source.write(chunk));
      }
    } finally {
      turns.release();
    }
  }

  private void takeConfirmations() {
    ByteBuffer chunk = RECEIVED.duplicate();
    try {
      while (source.read(chunk.clear()) >= 0) {
        // Only their traffic matters.
      }
    } catch (IOException _) {
      // The pair is closed, or sender and receiver report the failure.
    }
  }

  private void receive() {
    ByteBuffer chunk = RECEIVED.duplicate();
    ByteBuffer confirmation = SENT.slice(0, CONFIRMATION_BYTES);
    long confirmedBytes = 0;
    try {
      for (int length = 0; length >= 0; length = sink.read(chunk.clear())) {
        receivedBytes.lazySet(receivedBytes.getPlain() + length);
        if (confirms
            && receivedBytes.getPlain() - confirmedBytes >= CONFIRMED_BYTES
            && !load.isStopping()) {
          confirmedBytes = receivedBytes.getPlain();
          sink.write(confirmation.clear());
        }
      }
      if (!load.isStopping()) {
        throw new EOFException("a stream ended before its sender stopped");
      }
    } catch (IOException e) {
      load.fail(e);
    }
  }
}
