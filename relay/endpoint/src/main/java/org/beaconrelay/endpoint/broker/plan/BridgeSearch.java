package org.beaconrelay.endpoint.broker.plan;

import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.protocol.BridgeTag;

/// Decides when a broker asks the relays which bridges wait: after a relay has chosen another
/// bridge for it, and from then on while callers come or a bridge is full. Each list costs the
/// relay a handshake, so in a fleet it asks less and less often while it learns nothing.
///
/// **Thread:** the loop of the plan.
final class BridgeSearch {
  /// While a caller waits for its service, the interval between lists is the spread divided by this
  /// number. It is at most a third of the caller's timeout.
  private static final int AWAITED_LISTS = 8;

  private final Dials dials;
  private final Pace pace;
  private final Pace.Turn turn;
  private final long waitTimeoutMs;
  private final Alarm alarm;
  private long askedMs = Alarm.LONG_AGO;
  private long dueMs = Alarm.NEVER;
  private long intervalMs = Timeouts.LIST_MS;

  /// When it has last asked without waiting for its turn.
  private long hurriedMs = Alarm.LONG_AGO;

  /// Whether it has asked because the interval was over, and has no answer yet.
  private boolean isRoutine;

  private boolean insists;

  /// Whether it asks before its turn, because a caller waits for its service.
  private boolean isAwaited;

  /// The bridge that a relay has chosen last.
  private int chosenTag = BridgeTag.UNTAGGED;

  /// @param alarm makes the plan reconcile
  BridgeSearch(Dials dials, Pace pace, long waitTimeoutMs, Alarm alarm) {
    this.dials = dials;
    this.pace = pace;
    this.turn = pace.newTurn();
    this.waitTimeoutMs = waitTimeoutMs;
    this.alarm = alarm;
  }

  /// Asks as soon as that is allowed.
  void askSoon() {
    dueMs = Math.min(dueMs, askedMs + Timeouts.QUICK_LIST_MS);
    intervalMs = Timeouts.LIST_MS;
  }

  /// A caller waits for a bridge with its service. Its deadline can come before the next turn.
  void onServiceMissing(long nowMs) {
    askSoon();
    isAwaited = nowMs - askedMs >= Math.min(pace.spreadMs() / AWAITED_LISTS, waitTimeoutMs / 3);
  }

  /// The bridge that the broker knows does not help, so it asks even while it waits for a tunnel.
  void insist() {
    insists = true;
  }

  /// A relay has answered with at least one bridge.
  void onListed(boolean hasNews) {
    if (hasNews || !pace.isOfFleet()) {
      intervalMs = Timeouts.LIST_MS;
    } else if (isRoutine) {
      intervalMs = Math.min(2 * intervalMs, Timeouts.MAX_LIST_MS);
    }
    isRoutine = false;
  }

  /// A relay has chosen a bridge for the broker.
  void onChosen(int tag) {
    if (tag != chosenTag || tag == BridgeTag.UNTAGGED) {
      askSoon();
    }
    chosenTag = tag;
  }

  void onCaller(long nowMs) {
    isRoutine |= askIfOlderThan(intervalMs, nowMs);
  }

  /// Asks unless it has done so lately.
  ///
  /// @return whether it asks
  boolean askIfOlderThan(long ageMs, long nowMs) {
    boolean asks = askedMs != Alarm.LONG_AGO && nowMs - askedMs >= ageMs && dueMs > nowMs;
    if (asks) {
      dueMs = nowMs;
      alarm.addDeadline(nowMs);
    }
    return asks;
  }

  /// Call it at each reconcile for as long as it should go on asking.
  void askRegularly(long nowMs) {
    askIfOlderThan(Timeouts.LIST_MS, nowMs);
    long nextMs = askedMs + Timeouts.LIST_MS;
    alarm.addDeadline(nextMs > nowMs ? nextMs : nowMs + Timeouts.LIST_MS);
  }

  /// @param loop for the links
  /// @param waitsForOnlyBridge the relay then gives the broker whichever bridge waits, so a list
  ///   would tell nothing more
  /// @return whether an answer can come soon
  boolean reconcile(LoopSessions loop, boolean waitsForOnlyBridge, long nowMs) {
    if (waitsForOnlyBridge && !insists) {
      return false;
    }
    // If a service is down, the callers of all brokers are refused for as long.
    boolean hurries = pace.isHurried(nowMs) && nowMs - hurriedMs >= pace.spreadMs();
    if (nowMs < dueMs) {
      alarm.addDeadline(dueMs);
    } else if (hurries || isAwaited || turn.hasCome(nowMs)) {
      if (!dials.askForLists(loop, hurries || !pace.isOfFleet(), nowMs)) {
        return true;
      }
      askedMs = nowMs;
      hurriedMs = hurries ? nowMs : hurriedMs;
      dueMs = Alarm.NEVER;
      insists = false;
      isAwaited = false;
      turn.end();
    }
    long overdueMs = askedMs + Timeouts.QUICK_LIST_MS;
    boolean waits = nowMs < overdueMs && dials.awaitsList();
    alarm.addDeadline(waits ? overdueMs : Alarm.NEVER);
    return waits;
  }
}
