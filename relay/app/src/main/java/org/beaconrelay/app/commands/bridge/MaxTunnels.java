package org.beaconrelay.app.commands.bridge;

import org.beaconrelay.server.HostLimits;

/// The default of `--max-tunnels`, derived from heap, memory and file descriptors.
public final class MaxTunnels {
  /// The memory of an idle tunnel, as `perf/fleet` measures it, with room for garbage.
  private static final long TUNNEL_BYTES = 40 << 10;

  private static final long TUNNEL_HEAP_BYTES = 20 << 10;

  /// The memory of a busy bridge without its tunnels.
  private static final long BASE_BYTES = 160L << 20;

  private static final long BASE_HEAP_BYTES = 16L << 20;

  /// A small container has less than [#BASE_BYTES], and yet serves some brokers.
  private static final int MIN_WITHIN_MEMORY = 1_024;

  private static final int MIN = 16;

  /// The largest value of the option.
  public static final int MAX = 200_000;

  /// One in so many file descriptors is left for connections to services.
  private static final int FILES_DIVISOR = 8;

  private MaxTunnels() {}

  static int ofThisHost() {
    HostLimits host = HostLimits.read();
    return derive(Runtime.getRuntime().maxMemory(), host.memoryBytes(), host.openFiles());
  }

  /// @param memoryBytes of the container, or else of the host
  public static int derive(long heapBytes, long memoryBytes, int openFiles) {
    long withinMemory = Math.max(MIN_WITHIN_MEMORY, (memoryBytes - BASE_BYTES) / TUNNEL_BYTES);
    long withinHeap = (heapBytes - BASE_HEAP_BYTES) / TUNNEL_HEAP_BYTES;
    int withinFiles = openFiles - openFiles / FILES_DIVISOR;
    return Math.clamp(Math.min(withinFiles, Math.min(withinMemory, withinHeap)), MIN, MAX);
  }

  /// The memory that a bridge needs for this limit. The default heap is then large enough.
  public static long memoryBytesFor(int maxTunnels) {
    return BASE_BYTES + maxTunnels * TUNNEL_BYTES;
  }

  /// The file descriptors that a bridge needs for this limit.
  public static long openFilesFor(int maxTunnels) {
    return (long) maxTunnels * FILES_DIVISOR / (FILES_DIVISOR - 1);
  }
}
