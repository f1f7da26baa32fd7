package org.beaconrelay.server;

import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.server.link.LinkTally;
import org.beaconrelay.server.link.PhaseCounts;

/// Compares the open links of a shard, counted one by one, with the counters that were updated when
/// links opened and closed.
final class ShardAudit {
  /// The counters of the shard.
  ///
  /// @param phases a copy
  /// @param links expected open links: accepted or taken over from other shards, less the links
  ///   closed or handed over
  /// @param onTheWay links handed over to other shards, less the links taken over; may be negative
  /// @param pairs pairs opened, less the pairs closed
  /// @param endedBytes see [org.beaconrelay.server.splice.ShardSplices#endedBytes]
  /// @param movedBytes bytes delivered by all pairs
  /// @param cpuNs see [LoopStatus]
  record Books(
      PhaseCounts phases,
      long links,
      int onTheWay,
      int pairs,
      long endedBytes,
      long movedBytes,
      long cpuNs) {}

  private final List<String> faults = new ArrayList<>();

  private ShardAudit() {}

  /// @param found the links counted one by one
  /// @param held waiting links and pipes
  static Census take(LinkTally found, ShardStatus held, Books books) {
    return new ShardAudit().compare(found, held, books);
  }

  private Census compare(LinkTally found, ShardStatus held, Books books) {
    PhaseCounts kept = books.phases();
    require("closed links among the open ones", found.closed, 0);
    require("open links", found.phases.links(), books.links());
    require("pending links", found.phases.opening, kept.opening);
    require("links in the waiting phase", found.phases.waiting, kept.waiting);
    require("waiting brokers", found.phases.waitingBrokers, kept.waitingBrokers);
    require("paired links", found.phases.paired, kept.paired);
    require("rejected links", found.phases.rejected, kept.rejected);
    require("waiting links", found.places, held.waitingLinks());
    require("pairs", found.pairs, books.pairs());
    require("leased pipes", found.flowsHoldingBytes, held.leasedPipes());
    require("delivered bytes", found.deliveredBytes + books.endedBytes(), books.movedBytes());
    return census(found.phases, found.pairs, held, books, faults);
  }

  /// A census from the counters alone, without verification.
  static Census trust(ShardStatus held, Books books) {
    return census(books.phases(), books.pairs(), held, books, List.of());
  }

  private static Census census(
      PhaseCounts links, int pairs, ShardStatus held, Books books, List<String> faults) {
    return new Census(
        links.opening,
        links.waiting,
        links.waitingBrokers,
        links.paired,
        pairs,
        links.rejected,
        books.onTheWay(),
        held,
        List.of(new LoopStatus(links.links(), pairs, books.movedBytes(), books.cpuNs())),
        faults);
  }

  private void require(String what, long found, long counted) {
    if (found != counted) {
      faults.add("%s: %d found, %d counted".formatted(what, found, counted));
    }
  }
}
