package org.beaconrelay.server.link;

import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// How many links are in each [Phase].
///
/// **Thread:** shard-confined.
public final class PhaseCounts {
  /// Links that have no accepted announce yet.
  public int opening;

  /// Links that wait for a counterpart.
  public int waiting;

  /// The waiting links of brokers.
  public int waitingBrokers;

  /// Links that are an end of a pair.
  public int paired;

  /// Links that have received REJECTED and are not closed yet.
  public int rejected;

  /// @param phase null for a closed link, which does not count
  /// @param links negative to take them away
  void add(@Nullable Phase phase, int links) {
    if (phase instanceof Opening) {
      opening += links;
    } else if (phase instanceof Waiting) {
      waiting += links;
      waitingBrokers += phase.role() == Role.BROKER ? links : 0;
    } else if (phase instanceof Paired) {
      paired += links;
    } else if (phase instanceof Rejection) {
      rejected += links;
    }
  }

  public int links() {
    return opening + waiting + paired + rejected;
  }

  PhaseCounts copy() {
    PhaseCounts copy = new PhaseCounts();
    copy.opening = opening;
    copy.waiting = waiting;
    copy.waitingBrokers = waitingBrokers;
    copy.paired = paired;
    copy.rejected = rejected;
    return copy;
  }
}
