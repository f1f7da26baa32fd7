package org.beaconrelay.machines.broker;

import java.util.ArrayList;
import java.util.List;
import java.util.SequencedCollection;
import java.util.function.Predicate;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.session.PeerBudget;
import org.beaconrelay.machines.session.RefuseReason;
import org.beaconrelay.machines.tunnel.BrokerTunnel;

/// The load balancer of one event loop of a broker. It opens each caller's connection at the first
/// bridge of the [BridgeRanking]. After a refusal it tries the next one, or lets the caller wait
/// while the plan looks for more. That is safe, because nothing of a refused connection has reached
/// a service.
///
/// **Thread:** its loop.
final class Dispatcher {
  private final Loop loop;
  private final BrokerPlan.LoopMessages plan;
  private final SequencedCollection<SessionRow> sessions;
  private final PeerBudget budget;
  private final Events events;
  private final long searchMs;
  private final Alarm alarm;
  private final BridgeRanking ranking;
  private final Withdrawals withdrawals;

  /// The callers that are in no session: after a refusal, or because their service has gone.
  private final List<Attempts> refused = new ArrayList<>();

  private long count;

  private long nextAskMs = Alarm.LONG_AGO;
  private boolean isSearching;
  private boolean isClosed;

  /// @param sessions a view of the loop's sessions, the newest first
  /// @param alarm makes the loop call [#reconcile]
  Dispatcher(
      Loop loop,
      BrokerPlan.LoopMessages plan,
      SequencedCollection<SessionRow> sessions,
      PeerBudget budget,
      Events events,
      BrokerLimits limits,
      Alarm alarm) {
    this.loop = loop;
    this.plan = plan;
    this.sessions = sessions;
    this.budget = budget;
    this.events = events;
    this.searchMs = Math.min(Timeouts.SEARCH_MS, limits.waitTimeoutMs());
    this.alarm = alarm;
    this.ranking = new BridgeRanking(loop, sessions);
    this.withdrawals = new Withdrawals(sessions, budget, alarm);
  }

  /// @return false if no session can begin a connection
  boolean begin(Caller caller) {
    Attempts attempts = new Attempts(caller);
    withdrawals.onCaller(attempts.service());
    if (openAtBestBridge(attempts)) {
      return true;
    }
    boolean waitsHere = sessions.stream().anyMatch(SessionRow::canBegin);
    if (waitsHere) {
      attempts.dueMs = Math.min(loop.nowMs() + searchMs, caller.deadlineMs);
      queue(attempts); // for a bridge that has its service, and can reach it
    }
    return waitsHere;
  }

  /// @return false if the ranking names no bridge
  private boolean openAtBestBridge(Attempts attempts) {
    List<BridgeRanking.Choice> choices = ranking.choicesOf(attempts);
    if (choices.isEmpty()) {
      return false;
    }
    SessionRow row = choices.getFirst().row();
    long nowMs = loop.nowMs();
    boolean hasAlternative =
        choices.size() > 1
            && choices.getFirst().drawback().mayHaveRoom()
            && choices.get(1).drawback().compareTo(Drawback.FULL) <= 0
            && !budget.isUnderPressure();
    boolean mayWait = !hasAlternative && !attempts.isLate(nowMs);
    events.onDecision(() -> BridgeRanking.explain(choices));
    attempts.begunMs = Math.min(attempts.begunMs, nowMs);
    row.lastCaller = ++count;
    row.wasAskedForDefault |= attempts.service().isEmpty();
    if (mayWait) {
      row.mayWaitUntilMs = nowMs + Timeouts.ROOM_MS;
    }
    row.session.begin(
        attempts.caller.local,
        BrokerTunnel.requestFor(attempts.caller.request),
        mayWait,
        reason -> onRefused(attempts, row, mayWait ? nowMs : Alarm.NEVER, reason));
    if (!row.session.hasNumbers() || (mayWait && row.notice().isFull())) {
      alarm.addDeadline(nowMs);
    }
    return true;
  }

  // ---- after a refusal

  /// @param waitingSinceMs [Alarm#NEVER] if the connection was not allowed to wait for room
  private void onRefused(
      Attempts attempts, SessionRow by, long waitingSinceMs, RefuseReason reason) {
    events.onDecision(() -> "%s has refused a caller: %s".formatted(by, reason.text()));
    RefuseReason earlier = attempts.refusal;
    attempts.onRefused(by, waitingSinceMs, reason);
    if (reason == RefuseReason.UNKNOWN_SERVICE
        && attempts.hasWaited
        && ranking.awaitsService(attempts)) {
      attempts.refusal = earlier; // the cause is still that its bridge has gone
    }
    attempts.dueMs = loop.nowMs() + (attempts.hasSearched ? 0 : searchMs);
    queue(attempts);
  }

  private void queue(Attempts attempts) {
    attempts.heldBytes = attempts.caller.local.earlyBytes();
    budget.hold(attempts.heldBytes);
    attempts.hasWaited = true;
    refused.add(attempts);
    alarm.addDeadline(loop.nowMs());
  }

  /// See [BridgeRanking#noteLostServices].
  void noteLostServices(long nowMs) {
    ranking.noteLostServices(nowMs);
  }

  /// Gives refused callers to other bridges. For those that have tried all, the plan looks for
  /// more.
  void reconcile(long nowMs) {
    settle(attempts -> nowMs >= attempts.dueMs && !ranking.awaitsService(attempts));
    for (Attempts attempts : refused) {
      boolean awaitsService = ranking.awaitsService(attempts);
      alarm.addDeadline(
          awaitsService
              ? Math.min(attempts.caller.deadlineMs, nowMs + Timeouts.QUICK_RETRY_MS)
              : attempts.dueMs);
      if (awaitsService && nowMs >= nextAskMs) {
        nextAskMs = nowMs + Timeouts.QUICK_RETRY_MS;
        plan.onServiceMissing();
      } else if (!awaitsService && !isSearching) {
        isSearching = true;
        plan.onRefusedByAll();
      }
    }
    withdrawals.reconcile(nowMs);
  }

  /// The broker has a tunnel to every bridge that it can find.
  void onSearchEnd() {
    isSearching = false;
    noteLostServices(loop.nowMs()); // a tunnel can have ended since the last reconcile
    settle(attempts -> !ranking.awaitsService(attempts));
  }

  /// Resets the refused callers, because the broker stops.
  void close() {
    isClosed = true;
    settle(_ -> true);
  }

  /// Retries each refused caller that has another bridge, and resets those that give up.
  ///
  /// @param givesUp whether a caller without another bridge waits no longer
  private void settle(Predicate<Attempts> givesUp) {
    long nowMs = loop.nowMs();
    refused.removeIf(
        attempts -> {
          boolean hasChoice = !ranking.choicesOf(attempts).isEmpty();
          if (!hasChoice && !givesUp.test(attempts)) {
            return false;
          }
          boolean isLast = !hasChoice && !ranking.fallsBackOnUnhealthy(attempts, nowMs);
          attempts.hasSearched |= ranking.hasSearchFailedAt(nowMs); // it has waited for that search
          budget.hold(-attempts.heldBytes);
          loop.execute(() -> beginAgain(attempts, isLast));
          return true;
        });
  }

  private void beginAgain(Attempts attempts, boolean isLast) {
    if (attempts.caller.hasGone()) {
      return;
    }
    if (isLast || isClosed) {
      RefuseReason reason = attempts.refusal;
      attempts.caller.refuse(
          reason == null ? CallerRefusal.NO_BRIDGE : reason.countedAs(),
          whyRefused(attempts),
          events);
    } else if (!openAtBestBridge(attempts)) {
      queue(attempts);
    }
  }

  private String whyRefused(Attempts attempts) {
    RefuseReason reason = attempts.refusal;
    if (attempts.service().isEmpty()
        && (reason == null || reason == RefuseReason.UNKNOWN_SERVICE)) {
      for (SessionRow row : sessions) {
        if (!row.offers("") && !row.offer.names().isEmpty()) {
          return row.offer.explainNoDefault();
        }
      }
    }
    return reason == null ? "the bridge that offers its service has gone" : reason.text();
  }
}
