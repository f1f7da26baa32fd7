package org.beaconrelay.perf.plan;

import java.util.stream.IntStream;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.server.DescriptorPlan;
import org.beaconrelay.server.HeapNeeds;
import org.beaconrelay.server.HostLimits;

/// Calculates how many replicas a load needs.
///
/// @param factor by which the load is multiplied
/// @param costs one for everything in the load
/// @param processBytes memory of a relay without links
record CapacityPlan(Workload workload, double factor, Costs costs, double processBytes, Node node) {
  private static final int MAX_REPLICAS = 1_000;
  private static final int BISECTIONS = 40;

  /// The host of a replica.
  ///
  /// @param headroom the share of cores and memory that stays free
  /// @param pipeBytes what its pipes may take
  record Node(int cores, long memoryBytes, double headroom, long pipeBytes) {
    /// With the configuration of its relay.
    static Node of(int cores, long memoryBytes, double headroom, OptionValues relay) {
      long pipeBytes = new HostLimits(0, 0, 0, true, memoryBytes).defaultPipeBudgetBytes();
      return new Node(
          Math.min(cores, relay.get(RelayOptions.EVENT_LOOPS, cores)),
          memoryBytes,
          headroom,
          relay.get(RelayOptions.PIPE_BUDGET, pipeBytes));
    }

    double usableCores() {
      return (1 - headroom) * cores;
    }

    double usableBytes() {
      return (1 - headroom) * memoryBytes;
    }
  }

  CapacityPlan scaled(double by) {
    return new CapacityPlan(workload, factor * by, costs, processBytes, node);
  }

  /// The smallest number of replicas that can carry the load, without a spare one.
  ///
  /// @throws IllegalArgumentException if no number of these nodes can carry it
  int replicas() {
    return IntStream.rangeClosed(1, MAX_REPLICAS)
        .filter(this::isEnough)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "no number of replicas carries this load: choose nodes with more "
                        + (hasCores(MAX_REPLICAS) ? "memory" : "cores")));
  }

  boolean isEnough(int replicas) {
    return hasCores(replicas) && usedBytes(replicas) <= node.usableBytes();
  }

  boolean hasCores(int replicas) {
    return busyCores(replicas) <= node.usableCores();
  }

  /// The lowest multiple of the load for which [#replicas] are too few.
  double limit() {
    int replicas = replicas();
    double enough = 1;
    double tooMuch = 2;
    while (scaled(tooMuch).isEnough(replicas)) {
      enough = tooMuch;
      tooMuch *= 2;
    }
    for (int i = 0; i < BISECTIONS; i++) {
      double middle = (enough + tooMuch) / 2;
      if (scaled(middle).isEnough(replicas)) {
        enough = middle;
      } else {
        tooMuch = middle;
      }
    }
    return tooMuch;
  }

  Demand perReplica(int replicas) {
    return workload.perReplica(replicas).times(factor);
  }

  double busyCores(int replicas) {
    return costs.busyCores(perReplica(replicas));
  }

  /// The memory that each replica uses, in its process and in the kernel.
  double usedBytes(int replicas) {
    return processBytes + node.pipeBytes() + costs.bytes(perReplica(replicas));
  }

  /// The number of links of each replica, with headroom.
  int maxLinks(int replicas) {
    return (int) Math.ceil(perReplica(replicas).links() / (1 - node.headroom()));
  }

  long openFiles(int replicas) {
    return DescriptorPlan.openFilesFor(maxLinks(replicas), node.cores());
  }

  long heapBytes(int replicas) {
    return HeapNeeds.heapBytesFor(maxLinks(replicas));
  }
}
