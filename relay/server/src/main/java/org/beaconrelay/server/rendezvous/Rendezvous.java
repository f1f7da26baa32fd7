package org.beaconrelay.server.rendezvous;

import java.util.Set;
import java.util.function.LongSupplier;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// Pairs the links of a shard (docs/protocol.md, section 5).
///
/// - A new link is paired with a waiting link of the other role whose tag suits it, and that is
///   alive; if there is none, with a suspect one; never with one that is gone.
/// - A broker gets the newest bridge link. That search passes each bridge link of the info_hash
///   once, so their limit bounds its time.
/// - A bridge gets the broker link that [BrokerTurns] selects.
/// - When the limit for one info_hash and role is reached, the oldest link is removed and the new
///   one waits. Otherwise the stale links of a restarted endpoint would lock it out.
///
/// **Thread:** shard-confined.
public final class Rendezvous {
  /// Fewer waiting links can come from one broker, and a busy bridge serves them within a second.
  public static final int QUEUE_LENGTH = 16;

  private final WaitingTable bridges = new WaitingTable();
  private final WaitingTable brokers = new WaitingTable();
  private final BrokerTurns turns = new BrokerTurns();
  private final BusyBridges busy;
  private final int maxBridges;
  private final int maxBrokers;
  private boolean draining;

  /// @param maxBridges waiting bridge links of one info_hash, at least 1
  /// @param maxBrokers the same for broker links
  public Rendezvous(int maxBridges, int maxBrokers, LongSupplier clockNs) {
    this.busy = new BusyBridges(clockNs);
    this.maxBridges = maxBridges;
    this.maxBrokers = maxBrokers;
  }

  /// Finds a counterpart for a link, or adds it to the waiting links.
  public MatchResult announce(WaitingEntry arriving) {
    if (draining) {
      return new MatchResult.Rejected(RejectReason.DRAINING);
    }
    boolean isBridge = arriving.role() == Role.BRIDGE;
    WaitingEntry counterpart = isBridge ? takeBroker(arriving) : takeBridge(arriving);
    if (counterpart != null) {
      return new MatchResult.Paired(counterpart);
    }
    WaitingTable waiting = tableOf(arriving);
    WaitingEntry newest = waiting.newest(arriving);
    WaitingEntry displaced = null;
    if (newest != null && WaitingTable.count(newest) >= (isBridge ? maxBridges : maxBrokers)) {
      displaced = WaitingTable.oldest(newest);
      withdraw(displaced);
    }
    waiting.add(arriving);
    if (!isBridge) {
      turns.add(arriving);
    }
    return new MatchResult.Waiting(displaced);
  }

  private WaitingTable tableOf(WaitingEntry link) {
    return link.role() == Role.BRIDGE ? bridges : brokers;
  }

  /// Removes the bridge link that a broker link would be paired with; null if there is none.
  private @Nullable WaitingEntry takeBridge(WaitingEntry broker) {
    WaitingEntry bridge = liveliest(bridges.newest(broker), broker);
    if (bridge != null) {
      withdraw(bridge);
    }
    return bridge;
  }

  private static @Nullable WaitingEntry liveliest(
      @Nullable WaitingEntry newest, WaitingEntry link) {
    WaitingEntry suspect = null;
    for (WaitingEntry each = newest;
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
  @Nullable WaitingEntry takeBroker(WaitingEntry bridge) {
    WaitingEntry broker = draining ? null : turns.next(bridge);
    if (broker != null) {
      if (isQueued(broker)) {
        busy.onServed(bridge);
      }
      turns.endTurn(broker);
      withdraw(broker);
    }
    return broker;
  }

  /// Whether a broker link waits here that a bridge link could be paired with.
  boolean hasBroker(WaitingEntry bridge) {
    return !draining && turns.next(bridge) != null;
  }

  /// The oldest link of the other role that waits for the info_hash of `arriving`, if it is not the
  /// only one.
  public @Nullable WaitingEntry spareCounterpart(WaitingEntry arriving) {
    WaitingEntry newest = (arriving.role() == Role.BRIDGE ? brokers : bridges).newest(arriving);
    return newest == null || WaitingTable.count(newest) < 2 ? null : WaitingTable.oldest(newest);
  }

  /// Whether a link is a broker link, and more than [#QUEUE_LENGTH] of its info_hash wait.
  public boolean isQueued(WaitingEntry link) {
    WaitingEntry newest = link.role() == Role.BROKER ? brokers.newest(link) : null;
    return newest != null && WaitingTable.count(newest) > QUEUE_LENGTH;
  }

  /// Adds the tags of the waiting and the busy bridges with the info_hash of `link`, up to the size
  /// of a list.
  public void collectTags(WaitingEntry link, Set<Integer> tags) {
    bridges.collectTags(link, tags);
    busy.collectTags(link, tags);
  }

  /// Removes a link. Does nothing if it does not wait.
  public void withdraw(WaitingEntry link) {
    if (link.isWaiting()) {
      boolean wasQueued = isQueued(link);
      tableOf(link).remove(link);
      if (link.role() == Role.BROKER) {
        turns.remove(link);
      }
      if (wasQueued && !isQueued(link)) {
        busy.onQueueEnded(link);
      }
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
