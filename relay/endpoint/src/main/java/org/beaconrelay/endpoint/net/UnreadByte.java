package org.beaconrelay.endpoint.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads a Unix socket so that its last byte stays in the kernel, although the reader gets it at
/// once. Linux resets the peer if a socket is closed with unread data, also by the death of the
/// process. There is no other way to reset a Unix socket.
///
/// The peer is charged for the whole packet of that byte, and Linux lets it write on only while at
/// most a quarter of its send buffer is in use. So the byte is given up if its packet is larger.
///
/// **Thread:** the loop of its socket.
final class UnreadByte {
  // socket(7)
  private static final int SO_OOBINLINE = 10;
  private static final int SO_PEEK_OFF = 42;

  private static final int MIN_SEND_BUFFER_BYTES = 4_608;

  /// A packet costs at most twice its data, and this.
  private static final int PACKET_OVERHEAD_BYTES = 1_024;

  /// If the peer's send buffer is unknown. Such a packet leaves room in the smallest one.
  private static final int MAX_BLIND_BYTES = 192;

  private final Descriptor socket;
  private final UnixPeer peer;
  private boolean isKept;

  /// What was read since the queue was last empty. Its last packet has no more.
  private long burstBytes;

  /// How much more the packet may cost before the kernel has to be asked.
  private long spareBytes = MIN_SEND_BUFFER_BYTES / 4;

  private boolean isPeerUnknown;

  private UnreadByte(Descriptor socket) {
    this.socket = socket;
    this.peer = new UnixPeer(socket);
  }

  /// @return null in a sandbox that lacks the options
  static @Nullable UnreadByte at(Descriptor unix) {
    // Otherwise a peek would show an urgent byte that a read skips.
    return unix.trySet(Descriptor.SOL_SOCKET, SO_OOBINLINE, 1)
            && unix.trySet(Descriptor.SOL_SOCKET, SO_PEEK_OFF, 0)
        ? new UnreadByte(unix)
        : null;
  }

  /// Call it until it returns 0 before you wait for more: that call may have to wake the peer.
  ///
  /// @param into a direct buffer, which gets the bytes from its position on
  /// @param scratch a direct buffer, whose content is lost
  /// @return 0 if nothing is there, and -1 at the end
  int receive(ByteBuffer into, ByteBuffer scratch) throws IOException {
    int length = Libc.peek(socket, into);
    if (length > 0) {
      discard(isKept ? length : length - 1, scratch);
      isKept = true;
      burstBytes += length;
      spareBytes -= 2L * length + PACKET_OVERHEAD_BYTES;
    } else if (length == 0 && burstBytes > 0) {
      if (!leavesRoom()) {
        release(scratch);
      }
      burstBytes = 0;
    }
    return length;
  }

  private boolean leavesRoom() {
    if (spareBytes < 0 && !isPeerUnknown) {
      UnixPeer.SendBuffer buffer = peer.sendBuffer();
      if (buffer == null) {
        isPeerUnknown = true;
      } else {
        // The kernel counts one more than it tells.
        spareBytes = buffer.sizeBytes() / 4 - (buffer.usedBytes() + 1L);
      }
    }
    return isPeerUnknown ? burstBytes <= MAX_BLIND_BYTES : spareBytes >= 0;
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
