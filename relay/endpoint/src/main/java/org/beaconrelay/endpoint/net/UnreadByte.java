package org.beaconrelay.endpoint.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;

/// A reader for a Unix socket that only peeks at the last byte, so that it stays in the kernel.
/// Linux resets the peer if a socket is closed with unread data, also when the process dies. There
/// is no other way to reset a Unix socket.
///
/// The peer is charged for the whole packet of that byte, and Linux lets it write on only while at
/// most a quarter of its send buffer is in use. So the byte is given up if its packet is larger.
///
/// Only the kernel knows that buffer, and to ask it is expensive ([UnixPeer]). So a packet that
/// leaves room in the default buffer gets [#QUESTION_DELAY] first, in which most calls end.
///
/// **Thread:** the loop of its socket.
final class UnreadByte {
  /// A peer with a small send buffer can wait this long, once for each connection.
  static final Duration QUESTION_DELAY = Duration.ofMillis(100);

  private static final int MIN_SEND_BUFFER_BYTES = 4_608;
  private static final int DEFAULT_SEND_BUFFER_BYTES = 212_992;

  /// A packet costs at most twice its data, and this.
  private static final int PACKET_OVERHEAD_BYTES = 1_024;

  /// If the peer's send buffer is unknown. Such a packet leaves room in the smallest one.
  static final int MAX_BLIND_BYTES = 192;

  private enum Delay {
    NONE,
    RUNNING,
    OVER
  }

  private final Descriptor socket;
  private final UnixPeer peer;
  private final Runnable startDelay;
  private Delay delay = Delay.NONE;
  private boolean isKept;

  /// The bytes read between two times at which the queue was empty. The last packet is no larger.
  private long burstBytes;

  private boolean hasBurstEnded;

  /// How much more the packet may cost before the kernel has to be asked.
  private long spareBytes = MIN_SEND_BUFFER_BYTES / 4;

  private boolean isPeerUnknown;

  /// Whether the peer's buffer is known to be smaller than the default.
  private boolean isPeerTight;

  /// @param socket has a [PeekOffset]
  /// @param startDelay has to call [#endDelay] after [#QUESTION_DELAY]
  UnreadByte(Descriptor socket, UnixPeer peer, Runnable startDelay) {
    this.socket = socket;
    this.peer = peer;
    this.startDelay = startDelay;
    this.isPeerUnknown = !peer.canAsk();
  }

  /// Call it until it returns 0 before you wait for more: that call may have to wake the peer.
  ///
  /// @param into a direct buffer, which gets the bytes from its position on
  /// @param scratch a direct buffer, whose content is lost
  /// @return 0 if nothing is there, and -1 at the end
  int receive(ByteBuffer into, ByteBuffer scratch) throws IOException {
    int length = UnixSocketCalls.peek(socket, into);
    if (length > 0) {
      discard(isKept ? length : length - 1, scratch);
      isKept = true;
      burstBytes = hasBurstEnded ? length : burstBytes + length;
      spareBytes -= maxCostBytes(length);
    } else if (length == 0 && isKept && !mayKeep()) {
      release(scratch);
    }
    hasBurstEnded = length == 0;
    return length;
  }

  /// Call [#receive] again after this, also without new input.
  void endDelay() {
    delay = Delay.OVER;
  }

  private static long maxCostBytes(long dataBytes) {
    return 2 * dataBytes + PACKET_OVERHEAD_BYTES;
  }

  private boolean mayKeep() {
    if (spareBytes < 0 && !isPeerUnknown) {
      if (mayDelayQuestion()) {
        if (delay == Delay.NONE) {
          delay = Delay.RUNNING;
          startDelay.run();
        }
        return true;
      }
      ask();
    }
    if (delay == Delay.OVER) {
      delay = Delay.NONE;
    }
    return isPeerUnknown ? burstBytes <= MAX_BLIND_BYTES : spareBytes >= 0;
  }

  private boolean mayDelayQuestion() {
    return delay != Delay.OVER
        && !isPeerTight
        && maxCostBytes(burstBytes) < DEFAULT_SEND_BUFFER_BYTES / 4;
  }

  private void ask() {
    UnixPeer.SendBuffer buffer = peer.sendBuffer();
    if (buffer == null) {
      isPeerUnknown = true;
    } else {
      // The kernel counts one more than it tells.
      spareBytes = buffer.sizeBytes() / 4 - (buffer.usedBytes() + 1L);
      isPeerTight = buffer.sizeBytes() < DEFAULT_SEND_BUFFER_BYTES;
    }
  }

  /// Takes the byte out of the kernel. An ordinary read then continues behind it.
  void release(ByteBuffer scratch) throws IOException {
    if (isKept) {
      isKept = false;
      discard(1, scratch);
    }
  }

  private void discard(int bytes, ByteBuffer scratch) throws IOException {
    for (int left = bytes; left > 0; ) {
      int length = socket.recv(scratch, 0, Math.min(left, scratch.capacity()));
      if (length <= 0) {
        throw new IOException("the kernel has lost bytes that it has shown");
      }
      left -= length;
    }
  }
}
