package org.beaconrelay.server.transport;

import io.netty.channel.IoEventLoop;
import java.util.Arrays;

/// An event loop that watches descriptors with epoll.
///
/// Netty keeps its registrations in a hash table with linear probing, in the order of their
/// descriptors. To remove one, it passes all that follow without a gap. If one loop has most
/// sockets, each close would thus take time in proportion to their number. So this class knows the
/// gaps, and a registration in front of a long run stays in the table, cancelled, until its
/// descriptor is used again.
final class EpollLoop extends NettyEventLoop {
  /// A run is long if so many words of 64 descriptors follow without a gap.
  private static final int LONG_RUN_WORDS = 4;

  /// One bit for each descriptor in Netty's table.
  private long[] inTable = new long[0];

  EpollLoop(IoEventLoop loop) {
    super(loop);
  }

  @Override
  public Watch watch(int fd, int readiness, ReadyListener listener) {
    onAdded(fd);
    return EpollWatch.begin(this, fd, readiness, listener);
  }

  void onAdded(int fd) {
    int word = fd / Long.SIZE;
    if (word >= inTable.length) {
      inTable = Arrays.copyOf(inTable, 2 * word + 1);
    }
    inTable[word] |= 1L << fd;
  }

  /// Decides about the registration of a watch that ends.
  ///
  /// @return whether to remove it from Netty's table
  boolean removes(int fd) {
    int word = fd / Long.SIZE;
    for (int next = word + 1; next <= word + LONG_RUN_WORDS; next++) {
      if (next == inTable.length || inTable[next] != -1L) {
        inTable[word] &= ~(1L << fd);
        return true;
      }
    }
    return false;
  }
}
