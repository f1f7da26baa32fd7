package org.beaconrelay.server.link;

import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.splice.Flow;

/// Counts the open links of a shard one by one, to verify its counters: see [LinkList#beginTally].
///
/// **Thread:** shard-confined.
public final class LinkTally {
  /// Links that have no accepted announce yet.
  public int opening;

  /// Links that wait for a counterpart.
  public int waiting;

  /// Of the waiting links, those of brokers.
  public int waitingBrokers;

  /// Of the waiting links, those that a counterpart can find.
  public int places;

  /// Links that are an end of a pair.
  public int paired;

  /// Pairs with at least one of these links.
  public int pairs;

  /// Links that have received REJECTED and are not closed yet.
  public int rejected;

  /// Closed links that are still in the list, which is a defect.
  public int closed;

  /// Directions of pairs that hold bytes in a pipe.
  public int flowsHoldingBytes;

  /// Bytes that the open pairs have delivered.
  public long deliveredBytes;

  void count(Link link) {
    switch (link.phase()) {
      case Opening _ -> opening++;
      case Waiting phase -> {
        waiting++;
        waitingBrokers += phase.role() == Role.BROKER ? 1 : 0;
        places += phase.place().isWaiting() ? 1 : 0;
      }
      case Paired phase -> {
        paired++;
        if (phase.pair().isCountedBy(phase)) {
          pairs++;
          count(phase.pair().flowFrom(Role.BRIDGE));
          count(phase.pair().flowFrom(Role.BROKER));
        }
      }
      case Rejection _ -> rejected++;
      case null -> closed++;
    }
  }

  private void count(Flow flow) {
    deliveredBytes += flow.deliveredBytes();
    flowsHoldingBytes += flow.inPipeBytes() > 0 ? 1 : 0;
  }
}
