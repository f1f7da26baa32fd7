package org.beaconrelay.endpoint.broker.plan;

import java.util.Set;
import org.beaconrelay.protocol.BridgeTag;

/// The bridges that a broker reaches on any of its loops, by their tags.
///
/// @param connected those to which it has a tunnel
/// @param busy those that may be slow to answer because of other brokers
/// @param missing those that the relays no longer list
record Reach(Set<Integer> connected, Set<Integer> busy, Set<Integer> missing) {
  static final Reach NONE = new Reach(Set.of(), Set.of(), Set.of());

  /// Whether a bridge without a tunnel seems to have gone. If no other one answers, the network may
  /// be down instead.
  boolean misses(int tag) {
    return !busy.contains(tag) && hasOthersThan(tag);
  }

  boolean hasOthersThan(int tag) {
    return connected.stream().anyMatch(other -> other != tag || tag == BridgeTag.UNTAGGED);
  }
}
