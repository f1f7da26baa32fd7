package org.beaconrelay.simulation;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;

/// One end of a TCP connection, modelled on Linux.
final class TcpEnd {
  private static final int SEGMENT_BYTES = 1 << 14;

  private final Timeline time;
  private final Line line;
  private final int bufferBytes;
  private TcpEnd peer = this;

  /// The delay of each segment beyond the time that its line needs.
  long detourUs;

  /// How much may wait to be read. Unlike Linux, it never drops what a larger size has allowed.
  private int receiveBufferBytes;

  /// Runs after each change that epoll would report.
  Runnable onEvent = () -> {};

  /// Runs when a part of a segment has arrived. As in a TLS record, it cannot be read yet.
  Runnable onPart = () -> {};

  private final Queue<byte[]> unsent = new ArrayDeque<>();
  private int unsentBytes;
  private int inFlightBytes;
  private final Queue<ByteBuffer> received = new ArrayDeque<>();
  private int receivedBytes;
  private long carriedBytes;

  private boolean finQueued;
  private boolean finSent;
  private boolean finReceived;
  private boolean wasReset;
  private boolean closed;
  private long closedMs = Excuses.LASTS;
  private boolean isCut;
  private long pausedUntilUs;

  private TcpEnd(Timeline time, Line line, int bufferBytes) {
    this.time = time;
    this.line = line;
    this.bufferBytes = bufferBytes;
    this.receiveBufferBytes = bufferBytes;
  }

  /// Returns the end that sends through `out`.
  ///
  /// @param bufferBytes the size of each send and receive buffer
  static TcpEnd connect(Timeline time, Line out, Line back, int bufferBytes) {
    TcpEnd one = new TcpEnd(time, out, bufferBytes);
    one.peer = new TcpEnd(time, back, bufferBytes);
    one.peer.peer = one;
    return one;
  }

  TcpEnd peer() {
    return peer;
  }

  long roundTripUs() {
    return line.delayUs + peer.line.delayUs;
  }

  // ---- sending

  int roomBytes() {
    return bufferBytes - queuedBytes();
  }

  int queuedBytes() {
    return unsentBytes + inFlightBytes;
  }

  /// The bytes sent in both directions.
  long carriedBytes() {
    return carriedBytes + peer.carriedBytes;
  }

  void send(byte[] from, int offset, int length) {
    for (int at = offset; at < offset + length; at += SEGMENT_BYTES) {
      unsent.add(Arrays.copyOfRange(from, at, Math.min(offset + length, at + SEGMENT_BYTES)));
    }
    unsentBytes += length;
    carriedBytes += length;
    transmit();
  }

  void shutdownOutput() {
    finQueued = true;
    transmit();
  }

  private void transmit() {
    while (!unsent.isEmpty()
        && inFlightBytes < line.windowBytes()
        && inFlightBytes + peer.receivedBytes < peer.receiveBufferBytes) {
      byte[] segment = unsent.remove();
      unsentBytes -= segment.length;
      inFlightBytes += segment.length;
      int leftBytes = segment.length;
      for (; leftBytes > line.burstBytes; leftBytes -= line.burstBytes) {
        travel(line.burstBytes, () -> peer.onPart.run());
      }
      travel(leftBytes, () -> arrive(segment));
    }
    if (finQueued && !finSent && unsent.isEmpty() && !wasReset) {
      finSent = true;
      travel(0, peer::onFin);
    }
  }

  private void travel(int bytes, Runnable arrival) {
    if (!isCut) {
      time.atUs(
          Math.max(pausedUntilUs, line.send(time.nowUs(), bytes) + detourUs),
          () -> {
            if (!isCut) {
              arrival.run();
            }
          });
    }
  }

  private void arrive(byte[] segment) {
    inFlightBytes = Math.max(0, inFlightBytes - segment.length);
    if (peer.closed) {
      peer.abort();
    } else if (!peer.wasReset) {
      peer.received.add(ByteBuffer.wrap(segment));
      peer.receivedBytes += segment.length;
      peer.onEvent.run();
    }
    transmit();
    onEvent.run();
  }

  // ---- receiving

  int receiveBufferBytes() {
    return receiveBufferBytes;
  }

  void setReceiveBufferBytes(int bytes) {
    receiveBufferBytes = bytes;
    peer.transmit();
  }

  /// Data that has arrived can be read even after a reset.
  int readableBytes() {
    return receivedBytes;
  }

  void read(byte[] into, int offset, int length) {
    for (int done = 0; done < length; ) {
      ByteBuffer first = received.element();
      int part = Math.min(length - done, first.remaining());
      first.get(into, offset + done, part);
      done += part;
      if (!first.hasRemaining()) {
        received.remove();
      }
    }
    receivedBytes -= length;
    peer.transmit();
  }

  private void onFin() {
    finReceived |= !wasReset;
    onEvent.run();
  }

  /// Whether a FIN has arrived, and no reset before it.
  boolean hasFin() {
    return finReceived;
  }

  // ---- the end

  boolean wasReset() {
    return wasReset;
  }

  boolean isClosed() {
    return closed;
  }

  /// [Excuses#LASTS] while it is open.
  long closedMs() {
    return closedMs;
  }

  /// Whether neither end has closed the connection, and it still carries data.
  boolean isIntact() {
    return !(isCut || closed || wasReset || peer.closed);
  }

  /// As close(2): unread data also leads to a reset.
  void close(boolean resets) {
    if (closed) {
      return;
    }
    closed = true;
    closedMs = time.nowMs();
    onEvent = () -> {};
    boolean isOver = finSent && finReceived && queuedBytes() == 0;
    if ((resets || receivedBytes > 0) && !isOver) {
      abort();
    } else {
      shutdownOutput();
    }
  }

  private void abort() {
    if (!wasReset) {
      discardOutput();
      travel(0, peer::onReset);
    }
  }

  void onReset() {
    discardOutput();
    onEvent.run();
  }

  private void discardOutput() {
    wasReset = true;
    unsent.clear();
    unsentBytes = 0;
    inFlightBytes = 0;
  }

  /// No further packet of this end arrives before this time.
  void pauseUntil(long ms) {
    pausedUntilUs = ms * 1_000;
  }

  /// Silently drops all further packets in both directions.
  void cut() {
    isCut = true;
    peer.isCut = true;
  }

  boolean isCut() {
    return isCut;
  }
}
