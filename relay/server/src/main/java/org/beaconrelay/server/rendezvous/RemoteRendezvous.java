package org.beaconrelay.server.rendezvous;

import java.util.HashSet;
import java.util.Set;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// Finds bridge links at other replicas for the broker links that wait here.
///
/// The entries are hints: the replica that holds a bridge link decides whether it can still be
/// paired. Links of the same replica are always paired first, by [Rendezvous#announce].
///
/// **Thread:** shard-confined.
public final class RemoteRendezvous {
  /// Connects to other replicas.
  public interface Hops {
    /// Pairs a broker link here with a bridge link elsewhere. Neither is in a table any more. If it
    /// fails, the broker link has to announce again, and [#putBack] is called if the bridge link
    /// may still wait.
    void open(WaitingEntry broker, WaitingEntry bridge);

    /// Calls [#retry] after a moment.
    void retryLater();
  }

  private final Rendezvous local;
  private final Hops hops;
  private final WaitingTable bridges = new WaitingTable();
  private Set<WaitingEntry> unmatched = new HashSet<>();

  public RemoteRendezvous(Rendezvous local, Hops hops) {
    this.local = local;
    this.hops = hops;
  }

  /// Adds a bridge link that waits at another replica.
  ///
  /// @param bridge its [WaitingEntry#waiter] is a [RemoteWaiter]
  public void add(WaitingEntry bridge) {
    bridges.add(bridge);
    match(bridge);
  }

  /// Removes a bridge link. Does nothing if it is not in the table.
  public void remove(WaitingEntry bridge) {
    if (bridge.isWaiting()) {
      bridges.remove(bridge);
    }
  }

  /// Adds a bridge link again that could not be reached. It is matched later.
  public void putBack(WaitingEntry bridge) {
    if (!((RemoteWaiter) bridge.waiter()).isWithdrawn()) {
      bridges.add(bridge);
      if (local.hasBroker(bridge)) {
        matchLater(bridge);
      }
    }
  }

  /// Opens a hop if a link that waits has a counterpart. Call it when a broker link begins to wait.
  ///
  /// @param link a broker link here, or a bridge link elsewhere
  public void match(WaitingEntry link) {
    if (!link.isWaiting() || local.isDraining()) {
      return;
    }
    if (link.role() == Role.BROKER) {
      matchBroker(link);
    } else {
      matchBridge(link);
    }
  }

  private void matchBroker(WaitingEntry broker) {
    WaitingEntry bridge = best(broker);
    if (bridge == null) {
      return;
    }
    if (bridge.waiter().liveness() == Liveness.GONE) {
      matchLater(broker);
    } else if (broker.waiter().liveness() != Liveness.GONE) {
      local.withdraw(broker);
      bridges.remove(bridge);
      hops.open(broker, bridge);
    }
  }

  private void matchBridge(WaitingEntry bridge) {
    WaitingEntry broker =
        bridge.waiter().liveness() == Liveness.GONE ? null : local.takeBroker(bridge);
    if (broker != null) {
      bridges.remove(bridge);
      hops.open(broker, bridge);
    } else if (local.hasBroker(bridge)) {
      matchLater(bridge);
    }
  }

  /// The replica of the bridge link cannot be reached at the moment.
  private void matchLater(WaitingEntry link) {
    if (unmatched.isEmpty()) {
      hops.retryLater();
    }
    unmatched.add(link);
  }

  /// Retries the links that could not be matched.
  public void retry() {
    Set<WaitingEntry> links = unmatched;
    unmatched = new HashSet<>();
    links.forEach(this::match);
  }

  /// Of the bridge links that suit a broker, the newest of the liveliest. It compares times,
  /// because the table is in the order of arrival here, and a new replica learns of links in any
  /// order.
  private @Nullable WaitingEntry best(WaitingEntry broker) {
    WaitingEntry first = bridges.newest(broker);
    WaitingEntry best = null;
    Liveness bestLiveness = Liveness.GONE;
    for (WaitingEntry each = first;
        each != null;
        each = WaitingTable.nextOlderBefore(first, each)) {
      if (each.suits(broker)) {
        Liveness liveness = each.waiter().liveness();
        if (best == null
            || liveness.compareTo(bestLiveness) < 0
            || (liveness == bestLiveness && sinceNs(each) - sinceNs(best) > 0)) {
          best = each;
          bestLiveness = liveness;
        }
      }
    }
    return best;
  }

  private static long sinceNs(WaitingEntry link) {
    return ((RemoteWaiter) link.waiter()).sinceNs();
  }

  /// See [Rendezvous#collectTags].
  public void collectTags(WaitingEntry link, Set<Integer> tags) {
    bridges.collectTags(link, tags);
  }

  /// The number of bridge links known.
  public int count() {
    return bridges.linkCount();
  }
}
