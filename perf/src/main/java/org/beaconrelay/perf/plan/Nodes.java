package org.beaconrelay.perf.plan;

import java.util.OptionalLong;
import org.beaconrelay.app.options.OptionValues;

/// What the user has for each relay, or for each bridge.
///
/// @param gbit of its network, in each direction
/// @param openFiles empty if the plan may choose that limit
/// @param localPorts the size of `net.ipv4.ip_local_port_range`
/// @param config the plan keeps what it sets
record Nodes(
    double cores,
    long memoryBytes,
    double gbit,
    OptionalLong openFiles,
    int localPorts,
    OptionValues config) {
  /// No lower limit on descriptors is worth setting.
  private static final long USUAL_OPEN_FILES = 65_536;

  long openFilesFor(long needed) {
    return openFiles.orElse(Math.max(USUAL_OPEN_FILES, needed));
  }

  /// Enough memory for a container, as far as the node has it.
  long memoryBytesFor(double neededBytes) {
    long mib = (long) Math.ceil(neededBytes / (1 << 20));
    return Math.min(memoryBytes >> 20, mib) << 20;
  }
}
