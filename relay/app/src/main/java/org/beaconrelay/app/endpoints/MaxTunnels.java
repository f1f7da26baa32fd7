package org.beaconrelay.app.endpoints;

import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.server.HostLimits;

/// `--max-tunnels`: what heap, memory and file descriptors allow a bridge.
final class MaxTunnels {
  /// What an idle tunnel takes, as `perf/fleet` measures it, with room for garbage.
  private static final long TUNNEL_BYTES = 40 << 10;

  private static final long TUNNEL_HEAP_BYTES = 20 << 10;

  /// What a busy bridge takes without tunnels.
  private static final long BASE_BYTES = 160L << 20;

  private static final long BASE_HEAP_BYTES = 16L << 20;

  /// A small container has less than [#BASE_BYTES], and yet serves some brokers.
  private static final int MIN_WITHIN_MEMORY = 1_024;

  private static final int MIN = 16;
  private static final int MAX = 200_000;

  private MaxTunnels() {}

  static int read(OptionValues values) {
    HostLimits host = HostLimits.read();
    int derived = derive(Runtime.getRuntime().maxMemory(), host.memoryBytes(), host.openFiles());
    return values.get(BridgeOptions.MAX_TUNNELS, derived);
  }

  /// @param memoryBytes of the container, or else of the host
  static int derive(long heapBytes, long memoryBytes, int openFiles) {
    long withinMemory = Math.max(MIN_WITHIN_MEMORY, (memoryBytes - BASE_BYTES) / TUNNEL_BYTES);
    long withinHeap = (heapBytes - BASE_HEAP_BYTES) / TUNNEL_HEAP_BYTES;
    int withinFiles = openFiles - openFiles / 8; // the rest is for connections to services
    return Math.clamp(Math.min(withinFiles, Math.min(withinMemory, withinHeap)), MIN, MAX);
  }
}
