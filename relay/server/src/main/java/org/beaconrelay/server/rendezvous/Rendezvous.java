package org.beaconrelay.server.rendezvous;

import java.util.Set;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// Pairs the links of a shard (docs/protocol.md, section 5).
///
/// - A new link is paired with the newest waiting link of the other role whose tag suits it, and
///   that is alive; if there is none, with the newest suspect one; never with one that is gone.
/// - A search passes each link of one info_hash and role once. So the limit bounds its time,
///   whatever the tags are.
/// - When the limit for one info_hash and role is reached, the oldest link is removed and the new
///   one waits. Otherwise the stale links of a restarted endpoint would lock it out.
///
/// **Thread:** shard-confined.
public final class Rendezvous {
  private final WaitingTable bridges = new WaitingTable();
  private final WaitingTable brokers = new WaitingTable();
  private final int maxWaitingPerHash;
  private boolean draining;

  /// @param maxWaitingPerHash waiting links per info_hash and role, at least 1
  public Rendezvous(int maxWaitingPerHash) {
    this.maxWaitingPerHash = maxWaitingPerHash;
  }

  /// Finds a counterpart for a link, or adds it to the waiting links.
  public MatchResult announce(WaitingLink arriving) {
    if (draining) {
      return new MatchResult.Rejected(RejectReason.DRAINING);
    }
    WaitingLink counterpart = take(arriving.role() == Role.BRIDGE ? brokers : bridges, arriving);
    if (counterpart != null) {
      return new MatchResult.Paired(counterpart);
    }
    WaitingTable waiting = tableOf(arriving);
    WaitingLink newest = waiting.newest(arriving);
    WaitingLink displaced = null;
    if (newest != null && WaitingTable.count(newest) >= maxWaitingPerHash) {
      displaced = WaitingTable.oldest(newest);
      waiting.remove(displaced);
    }
    waiting.add(arriving);
    return new MatchResult.Waiting(displaced);
  }

  private WaitingTable tableOf(WaitingLink link) {
    return link.role() == Role.BRIDGE ? bridges : brokers;
  }

  /// Removes and returns the best counterpart of a link; null if there is none.
  private static @Nullable WaitingLink take(WaitingTable from, WaitingLink link) {
    WaitingLink counterpart = liveliest(from.newest(link), link);
    if (counterpart != null) {
      from.remove(counterpart);
    }
    return counterpart;
  }

  private static @Nullable WaitingLink liveliest(@Nullable WaitingLink newest, WaitingLink link) {
    WaitingLink suspect = null;
    for (WaitingLink each = newest;
        each != null;
        each = WaitingTable.nextOlderBefore(newest, each)) {
      switch (each.suits(link) ? each.waiter().liveness() : Liveness.GONE) {
        case ALIVE -> {
          return each;
        }
        case SUSPECT -> suspect = suspect == null ? each : suspect;
        case GONE -> {}
      }
    }
    return suspect;
  }

  /// Removes the broker link that a bridge link would be paired with.
  ///
  /// @return null if there is none
  @Nullable WaitingLink takeBroker(WaitingLink bridge) {
    return draining ? null : take(brokers, bridge);
  }

  /// Whether a broker link waits here that a bridge link could be paired with.
  boolean hasBroker(WaitingLink bridge) {
    return !draining && liveliest(brokers.newest(bridge), bridge) != null;
  }

  /// Adds the tags of the bridge links with the info_hash of `link`, up to the size of a list.
  public void collectTags(WaitingLink link, Set<Integer> tags) {
    bridges.collectTags(link, tags);
  }

  /// Removes a link. Does nothing if it does not wait.
  public void withdraw(WaitingLink link) {
    if (link.isWaiting()) {
      tableOf(link).remove(link);
    }
  }

  /// Rejects every later announce, and pairs no link any more. The waiting links stay until they
  /// are withdrawn.
  public void drain() {
    draining = true;
  }

  public boolean isDraining() {
    return draining;
  }

  /// The number of waiting links.
  public int waitingCount() {
    return bridges.linkCount() + brokers.linkCount();
  }
}
