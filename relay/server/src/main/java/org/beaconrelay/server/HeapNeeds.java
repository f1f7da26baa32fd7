package org.beaconrelay.server;

/// Computes the heap that links need. A relay that accepted more links would run out of memory
/// while it relays.
public final class HeapNeeds {
  /// A waiting link or half a pair takes about 400 bytes. The rest is room for garbage, for TLS
  /// handshakes, and for the records that wait for the connection log.
  private static final long LINK_BYTES = 1024;

  /// The heap of a relay without links.
  private static final long BASE_BYTES = 8L << 20;

  /// With garbage, links may take this much before a full collection is worth its pause.
  private static final long LINK_WITH_GARBAGE_BYTES = 700;

  /// What an idle link takes, most of it in the kernel.
  public static final long MEMORY_PER_LINK_BYTES = 5 << 10;

  /// The lowest default, however little memory the host has.
  private static final int MIN_DEFAULT_LINKS = 181_888;

  private HeapNeeds() {}

  /// The number of links that fit into a heap, at least 2.
  public static int maxLinks(long heapBytes) {
    return Math.clamp((heapBytes - BASE_BYTES) / LINK_BYTES, 2, Integer.MAX_VALUE);
  }

  /// The number of links that a relay takes by default if it has enough descriptors.
  ///
  /// @param memoryBytes of the container, or else of the host
  public static int defaultMaxLinks(long heapBytes, long memoryBytes) {
    return (int)
        Math.min(
            maxLinks(heapBytes), Math.max(MIN_DEFAULT_LINKS, memoryBytes / MEMORY_PER_LINK_BYTES));
  }

  /// How much heap may be in use, with garbage, while so many links are open.
  public static long usualBytesFor(int links) {
    return BASE_BYTES + links * LINK_WITH_GARBAGE_BYTES;
  }

  /// The heap for `maxLinks` links.
  public static long heapBytesFor(int maxLinks) {
    return BASE_BYTES + maxLinks * LINK_BYTES;
  }
}
