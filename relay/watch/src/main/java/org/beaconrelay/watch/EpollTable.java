package org.beaconrelay.watch;

import java.util.Arrays;

/// The set of descriptors in Netty's table of the registrations of an epoll loop.
///
/// That is a hash table with linear probing, in the order of the descriptors. To remove one, Netty
/// passes all that follow without a gap. If one loop has most sockets, each close would thus take
/// time in proportion to their number. So a registration in front of a long run stays in the table,
/// cancelled, until its descriptor is used again.
///
/// **Thread:** the loop's.
public final class EpollTable {
  /// A run is long if so many words of 64 descriptors follow without a gap.
  private static final int LONG_RUN_WORDS = 4;

  /// A reference in each watch would make every link 8 bytes larger.
  private static final ThreadLocal<EpollTable> OF_LOOP = ThreadLocal.withInitial(EpollTable::new);

  /// One bit for each descriptor.
  private long[] words = new long[0];

  public static EpollTable ofThisLoop() {
    return OF_LOOP.get();
  }

  public void add(int fd) {
    int word = fd / Long.SIZE;
    if (word >= words.length) {
      words = Arrays.copyOf(words, 2 * word + 1);
    }
    words[word] |= 1L << fd;
  }

  /// Decides about the registration of a watch that ends.
  ///
  /// @return whether Netty should remove it
  public boolean removes(int fd) {
    int word = fd / Long.SIZE;
    for (int next = word + 1; next <= word + LONG_RUN_WORDS; next++) {
      if (next == words.length || words[next] != -1L) {
        words[word] &= ~(1L << fd);
        return true;
      }
    }
    return false;
  }
}
