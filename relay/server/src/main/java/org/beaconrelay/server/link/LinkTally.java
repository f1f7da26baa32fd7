package org.beaconrelay.server.link;

import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.splice.Flow;

/// Counts the open links of a shard one by one, to verify its counters: see [LinkList#beginTally].
///
/// **Thread:** shard-confined.
public final class LinkTally {
  public final PhaseCounts phases = new PhaseCounts();

  /// The waiting links that a counterpart can find.
  public int places;

  /// Pairs with at least one of these links.
  public int pairs;

  /// Closed links that are still in the list, which is a defect.
  public int closed;

  /// Directions of pairs that hold bytes in a pipe.
  public int flowsHoldingBytes;

  /// Bytes that the open pairs have delivered.
  public long deliveredBytes;

  void count(Link link) {
    phases.add(link.phase(), 1);
    switch (link.phase()) {
      case Opening _, Rejection _ -> {}
      case Waiting phase -> places += phase.place().isWaiting() ? 1 : 0;
      case Paired phase -> {
        if (phase.pair().isCountedBy(phase)) {
          pairs++;
          count(phase.pair().flowFrom(Role.BRIDGE));
          count(phase.pair().flowFrom(Role.BROKER));
        }
      }

      case null -> closed++;
    }
  }

  private void count(Flow flow) {
    deliveredBytes += flow.deliveredBytes();
    flowsHoldingBytes += flow.inPipeBytes() > 0 ? 1 : 0;
  }
}
