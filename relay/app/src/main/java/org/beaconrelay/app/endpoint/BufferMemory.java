package org.beaconrelay.app.endpoint;

import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.values.Sizes;
import org.beaconrelay.server.HostLimits;

/// `--buffer-memory`: the limit on Netty's direct memory, from which bridge and broker derive their
/// budget.
public final class BufferMemory {
  private static final long MIB = 1 << 20;

  /// The default of `--buffer-memory`. Connections get two thirds of it: 128 MiB.
  public static final long DEFAULT_BYTES = 192 * MIB;

  private BufferMemory() {}

  /// Call it before any class of Netty is used: Netty reads its limit once.
  public static void apply(EndpointConfig config, Findings findings) {
    long bytes = check(config, HostLimits.read().memoryBytes(), findings);
    System.setProperty("io.netty.maxDirectMemory", Long.toString(bytes));
  }

  /// @param memoryBytes of the container, or else of the host
  public static long check(EndpointConfig config, long memoryBytes, Findings findings) {
    long bytes =
        findings.orDerived(
            EndpointOptions.BUFFER_MEMORY, config.bufferMemoryBytes(), defaultBytes(memoryBytes));
    if (bytes > memoryBytes) {
      findings.warn(
          "buffer-memory %s: this host or container has only %d MiB. Lower it"
              .formatted(Sizes.format(bytes), memoryBytes / MIB));
    }
    return bytes;
  }

  /// Half of a small container. The other half is for Java itself, and for the minimum that each
  /// socket has in the kernel.
  private static long defaultBytes(long memoryBytes) {
    long halfInWholeMib = memoryBytes / 2 / MIB * MIB; // so that the config line shows no odd bytes
    return Math.clamp(halfInWholeMib, EndpointOptions.MIN_BUFFER_MEMORY_BYTES, DEFAULT_BYTES);
  }
}
