package org.beaconrelay.endpoint.net;

import io.netty.channel.ChannelException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Makes each peek at a Unix socket continue behind the last one: SO_PEEK_OFF (socket(7)).
///
/// gVisor accepts this option and ignores it, and a peek would then repeat bytes. So it is used
/// only after it has worked at a socket pair of this process.
///
/// **Thread:** any.
final class PeekOffset {
  // socket(7)
  private static final int SO_OOBINLINE = 10;
  private static final int SO_PEEK_OFF = 42;

  /// Null until a test has had its sockets: a lack of descriptors says nothing about the kernel.
  private static volatile @Nullable Boolean works;

  private PeekOffset() {}

  /// @return false if the socket must be read without peeks
  static boolean tryToEnable(Descriptor unix) {
    if (works == null) {
      testOnce();
    }
    return Boolean.TRUE.equals(works) && trySet(unix);
  }

  private static boolean trySet(Descriptor unix) {
    // Otherwise a peek would show an urgent byte that a read skips.
    return unix.trySet(Descriptor.SOL_SOCKET, SO_OOBINLINE, 1)
        && unix.trySet(Descriptor.SOL_SOCKET, SO_PEEK_OFF, 0);
  }

  private static synchronized void testOnce() {
    UnixSocketCalls.SocketPair pair = works == null ? UnixSocketCalls.socketPair() : null;
    if (pair == null) {
      return;
    }
    boolean hasWorked;
    try (pair) {
      hasWorked = worksAt(pair.first(), pair.second(), ByteBuffer.allocateDirect(Long.BYTES));
    }
    works = hasWorked;
    if (!hasWorked) {
      System.getLogger(PeekOffset.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "this kernel lacks SO_PEEK_OFF, so at a Unix socket, a cut looks like a normal end."
                  + " Use TCP if that matters");
    }
  }

  /// Takes the steps of [UnreadByte].
  private static boolean worksAt(Descriptor writer, Descriptor reader, ByteBuffer direct) {
    try {
      return trySet(reader)
          && reader.getIntOpt(Descriptor.SOL_SOCKET, SO_OOBINLINE) != 0
          && writer.send(direct.put(0, new byte[] {1, 2}), 0, 2) == 2
          && UnixSocketCalls.peek(reader, direct) == 2
          && reader.recv(direct, 0, 1) == 1
          && UnixSocketCalls.peek(reader, direct) == 0
          && writer.send(direct.put(1, (byte) 3), 1, 2) == 1
          && UnixSocketCalls.peek(reader, direct) == 1
          && direct.get(0) == 3
          && reader.recv(direct, 0, 1) == 1
          && direct.get(0) == 2;
    } catch (IOException | ChannelException _) {
      return false;
    }
  }
}
