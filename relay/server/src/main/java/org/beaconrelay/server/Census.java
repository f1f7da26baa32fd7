package org.beaconrelay.server;

import java.util.List;
import java.util.stream.Stream;

/// The open links, pairs and pipes of shards at one moment: see [Relay#census] and [Relay#counts].
///
/// @param pendingLinks links without an accepted announce
/// @param waitingLinks links that wait for a counterpart
/// @param waitingBrokers of these, links of brokers: no bridge waits for them
/// @param pairedLinks links that are part of a pair
/// @param pairs open pairs
/// @param refusedLinks rejected links that have up to a second to close
/// @param onTheWay links in transit from one shard to another
/// @param held pipes and their capacity
/// @param loops one for each shard, in the order of their numbers
/// @param faults the differences found; empty if there are none
public record Census(
    int pendingLinks,
    int waitingLinks,
    int waitingBrokers,
    int pairedLinks,
    int pairs,
    int refusedLinks,
    int onTheWay,
    ShardStatus held,
    List<LoopStatus> loops,
    List<String> faults) {
  static final Census NOTHING =
      new Census(0, 0, 0, 0, 0, 0, 0, ShardStatus.NOTHING, List.of(), List.of());

  public Census {
    loops = List.copyOf(loops);
    faults = List.copyOf(faults);
  }

  /// The number of open links.
  public int links() {
    return pendingLinks + waitingLinks + pairedLinks + refusedLinks;
  }

  Census plus(Census other) {
    return new Census(
        pendingLinks + other.pendingLinks,
        waitingLinks + other.waitingLinks,
        waitingBrokers + other.waitingBrokers,
        pairedLinks + other.pairedLinks,
        pairs + other.pairs,
        refusedLinks + other.refusedLinks,
        onTheWay + other.onTheWay,
        held.plus(other.held),
        Stream.concat(loops.stream(), other.loops.stream()).toList(),
        Stream.concat(faults.stream(), other.faults.stream()).toList());
  }

  Census withFault(String fault) {
    return plus(new Census(0, 0, 0, 0, 0, 0, 0, ShardStatus.NOTHING, List.of(), List.of(fault)));
  }
}
