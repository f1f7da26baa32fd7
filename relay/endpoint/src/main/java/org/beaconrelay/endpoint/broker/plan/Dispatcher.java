package org.beaconrelay.endpoint.broker.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.SequencedCollection;
import java.util.function.Predicate;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.CallerRefusal;
import org.beaconrelay.endpoint.machine.Events;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.session.PeerBudget;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.tunnel.Call;

/// Opens a connection for each caller of an event loop, at the first bridge of the [BridgeRanking].
/// After a refusal it tries the next one, or lets the caller wait while the plan looks for more.
/// Nothing of a refused connection has reached a service.
///
/// **Thread:** its loop.
final class Dispatcher {
  private final Loop loop;
  private final LoopSessions.Plan plan;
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
      LoopSessions.Plan plan,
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

  /// @param deadlineMs how long the caller may wait for a bridge
  /// @return false if no session can begin a connection
  boolean begin(Call call, long deadlineMs) {
    Attempts caller = new Attempts(call, deadlineMs);
    withdrawals.onCaller(caller.service());
    if (begin(caller)) {
      return true;
    }
    boolean waitsHere = sessions.stream().anyMatch(SessionRow::canBegin);
    if (waitsHere) {
      caller.dueMs = Math.min(loop.nowMs() + searchMs, deadlineMs);
      queue(caller); // for a bridge that has its service, and can reach it
    }
    return waitsHere;
  }

  private boolean begin(Attempts caller) {
    List<BridgeRanking.Choice> choices = ranking.choicesOf(caller);
    if (choices.isEmpty()) {
      return false;
    }
    SessionRow row = choices.getFirst().row();
    long nowMs = loop.nowMs();
    boolean hasAlternative =
        choices.size() > 1
            && choices.getFirst().drawback() == Drawback.NONE
            && choices.get(1).drawback().compareTo(Drawback.FULL) <= 0
            && !budget.isTight();
    boolean mayWait = !hasAlternative && !caller.isLate(nowMs);
    events.onDecision(() -> BridgeRanking.explain(choices));
    caller.begunMs = Math.min(caller.begunMs, nowMs);
    row.lastCaller = ++count;
    if (mayWait) {
      row.mayWaitUntilMs = nowMs + Timeouts.ROOM_MS;
    }
    row.session.begin(
        caller.call.socket(),
        row.defaultService.requestFor(caller.call.request(), row.offer).toBytes(),
        mayWait,
        reason -> onRefused(caller, row, mayWait ? nowMs : Alarm.NEVER, reason));
    if (!row.session.hasNumbers() || (mayWait && row.notice().isFull())) {
      alarm.addDeadline(nowMs);
    }
    return true;
  }

  // ---- after a refusal

  /// @param waitingSinceMs [Alarm#NEVER] if the connection was not allowed to wait for room
  private void onRefused(Attempts caller, SessionRow by, long waitingSinceMs, RefuseReason reason) {
    events.onDecision(() -> "%s has refused a caller: %s".formatted(by, reason.text()));
    caller.onRefused(by, waitingSinceMs, reason);
    caller.dueMs = loop.nowMs() + (caller.hasSearched ? 0 : searchMs);
    queue(caller);
  }

  private void queue(Attempts caller) {
    caller.heldBytes = caller.call.socket().earlyBytes();
    budget.hold(caller.heldBytes);
    caller.hasWaited = true;
    refused.add(caller);
    alarm.addDeadline(loop.nowMs());
  }

  /// See [BridgeRanking#noteLostServices].
  void noteLostServices(long nowMs) {
    ranking.noteLostServices(nowMs);
  }

  /// Gives refused callers to other bridges. For those that have tried all, the plan looks for
  /// more.
  void reconcile(long nowMs) {
    settle(caller -> nowMs >= caller.dueMs && !ranking.awaitsService(caller));
    for (Attempts caller : refused) {
      boolean awaitsService = ranking.awaitsService(caller);
      alarm.addDeadline(
          awaitsService
              ? Math.min(caller.deadlineMs, nowMs + Timeouts.QUICK_RETRY_MS)
              : caller.dueMs);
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
    settle(caller -> !ranking.awaitsService(caller));
  }

  /// Resets the refused callers, because the broker stops.
  void close() {
    isClosed = true;
    settle(_ -> true);
  }

  /// @param givesUp whether a caller without another bridge waits no longer
  private void settle(Predicate<Attempts> givesUp) {
    long nowMs = loop.nowMs();
    refused.removeIf(
        caller -> {
          boolean hasChoice = !ranking.choicesOf(caller).isEmpty();
          if (!hasChoice && !givesUp.test(caller)) {
            return false;
          }
          boolean isLast = !hasChoice && !ranking.fallsBackOnUnhealthy(caller, nowMs);
          caller.hasSearched |= ranking.hasSearchFailedAt(nowMs); // it has waited for that search
          budget.hold(-caller.heldBytes);
          loop.execute(() -> beginAgain(caller, isLast));
          return true;
        });
  }

  private void beginAgain(Attempts caller, boolean isLast) {
    LocalSocket socket = caller.call.socket();
    if (!socket.socket().isOpen()) {
      return; // the caller has gone
    }
    if (isLast || isClosed) {
      RefuseReason reason = caller.refusal;
      events.onClosed(
          reason == null ? CallerRefusal.NO_BRIDGE : reason.countedAs(), whyRefused(caller));
      socket.abort();
    } else if (!begin(caller)) {
      queue(caller);
    }
  }

  private String whyRefused(Attempts caller) {
    RefuseReason reason = caller.refusal;
    if (caller.service().isEmpty() && (reason == null || reason == RefuseReason.UNKNOWN_SERVICE)) {
      for (SessionRow row : sessions) {
        if (row.defaultService.isMistakenBy(row.offer)) {
          return row.defaultService.explain(row.offer);
        }
      }
    }
    return reason == null ? "the bridge that offers its service has gone" : reason.text();
  }
}
