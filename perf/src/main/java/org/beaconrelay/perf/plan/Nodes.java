package org.beaconrelay.perf.plan;

import java.util.List;
import java.util.OptionalLong;
import org.beaconrelay.app.options.OptionValues;

/// The node of each relay, or of each bridge.
///
/// @param gbit of its network, in each direction
/// @param openFiles empty if the plan may choose that limit
/// @param localPorts the size of `net.ipv4.ip_local_port_range`
/// @param config the plan keeps the options that it sets
record Nodes(
    double cores,
    long memoryBytes,
    double gbit,
    OptionalLong openFiles,
    int localPorts,
    OptionValues config) {
  /// No lower limit on descriptors is worth setting.
  private static final long USUAL_OPEN_FILES = 65_536;

  Nodes withCores(double count) {
    return new Nodes(count, memoryBytes, gbit, openFiles, localPorts, config);
  }

  Nodes withMemoryGib(long gib) {
    return new Nodes(cores, gib << 30, gbit, openFiles, localPorts, config);
  }

  Nodes withGbit(double network) {
    return new Nodes(cores, memoryBytes, network, openFiles, localPorts, config);
  }

  /// The use of the node's memory, and of the container's limit if it is lower.
  List<Usage> memoryUsages(String name, double bytes, long limitBytes, Usage.Remedy remedy) {
    Usage ofNode = Usage.bytes(name, bytes, memoryBytes, remedy);
    return limitBytes < memoryBytes
        ? List.of(ofNode, Usage.bytes(name + " limit", bytes, limitBytes, remedy))
        : List.of(ofNode);
  }

  long openFilesFor(long needed) {
    return openFiles.orElse(Math.max(USUAL_OPEN_FILES, needed));
  }

  /// Enough memory for a container, as far as the node has it.
  long memoryBytesFor(double neededBytes) {
    long mib = (long) Math.ceil(neededBytes / (1 << 20));
    return Math.min(memoryBytes >> 20, mib) << 20;
  }
}
