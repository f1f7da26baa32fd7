package org.beaconrelay.endpoint.broker.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedCollection;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.CallerRefusal;
import org.beaconrelay.endpoint.machine.Events;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.session.Nearest;
import org.beaconrelay.endpoint.session.PeerBudget;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.tunnel.Call;
import org.jspecify.annotations.Nullable;

/// Chooses the bridge for each caller of an event loop, and another one after a refusal. Nothing of
/// a refused connection has reached a service.
///
/// **Thread:** its loop.
final class Dispatcher {
  /// A caller, and what bridges have answered to it.
  private static final class Caller {
    final Call call;

    /// The tags of the bridges that are not asked again.
    final Set<Integer> refusedBy = new HashSet<>(0);

    /// The tags of the bridges at which it would have had to wait.
    final Set<Integer> fullAt = new HashSet<>(0);

    /// The latest one; null before the first.
    @Nullable RefuseReason refusal;

    /// The end of its `--wait-timeout`.
    final long deadlineMs;

    /// When it was first given to a bridge.
    long begunMs = Alarm.NEVER;

    /// When it stops waiting for another bridge.
    long dueMs = Alarm.LONG_AGO;

    int heldBytes;
    boolean hasWaited;

    /// Whether the broker has looked for further bridges for it.
    boolean hasSearched;

    Caller(Call call, long deadlineMs) {
      this.call = call;
      this.deadlineMs = deadlineMs;
    }

    /// Whether it has waited for room long enough. It still tries the bridges that have some.
    boolean isLate(long nowMs) {
      return begunMs <= nowMs - Timeouts.ROOM_MS;
    }

    String service() {
      return call.request().service();
    }
  }

  /// @param isFar whether a bridge with the same drawback is much nearer
  private record Choice(SessionRow row, Drawback drawback, boolean isFar) {
    @Override
    public String toString() {
      return "%s (%s%s, connections: %d)"
          .formatted(row, drawback.text, isFar ? ", far" : "", row.session.size());
    }
  }

  /// @param last the last session of a bridge that takes no callers
  /// @param seenMs when it was last seen
  private record Loss(SessionRow last, long seenMs) {
    boolean isRecent(long nowMs) {
      return nowMs - seenMs < Timeouts.RESUME_MS;
    }
  }

  private static final Comparator<Choice> BEST_FIRST =
      Comparator.comparing(Choice::drawback)
          .thenComparing(Choice::isFar)
          .thenComparingInt(choice -> choice.row.session.size())
          .thenComparingLong(choice -> choice.row.lastCaller);

  private final Loop loop;
  private final LoopSessions.Plan plan;
  private final SequencedCollection<SessionRow> sessions;
  private final PeerBudget budget;
  private final Events events;
  private final long searchMs;
  private final Alarm alarm;
  private final Withdrawals withdrawals;

  /// For each service of `--listen`, because not every bridge offers it.
  private final Map<String, Nearest<SessionRow>> nearest = new HashMap<>();

  /// The callers that are in no session: after a refusal, or because their service has gone.
  private final List<Caller> refused = new ArrayList<>();

  /// The bridges that have stopped or were lost, by their tags.
  private final Map<Integer, Loss> losses = new HashMap<>();

  private long count;

  /// When a search has last found no bridge that reaches the service of a caller.
  private long fruitlessMs = Alarm.LONG_AGO;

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
    this.withdrawals = new Withdrawals(sessions, budget, alarm);
  }

  /// @param deadlineMs how long the caller may wait for a bridge
  /// @return false if no session can begin a connection
  boolean begin(Call call, long deadlineMs) {
    Caller caller = new Caller(call, deadlineMs);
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

  private boolean begin(Caller caller) {
    List<Choice> choices = choicesOf(caller);
    if (choices.isEmpty()) {
      return false;
    }
    SessionRow row = choices.getFirst().row;
    long nowMs = loop.nowMs();
    boolean hasAlternative =
        choices.size() > 1
            && choices.getFirst().drawback == Drawback.NONE
            && choices.get(1).drawback.compareTo(Drawback.FULL) <= 0
            && !budget.isTight();
    boolean mayWait = !hasAlternative && !caller.isLate(nowMs);
    events.onDecision(() -> explain(choices));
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

  private static String explain(List<Choice> choices) {
    return choices.stream()
        .map(Choice::toString)
        .collect(Collectors.joining(", not to ", "gives a caller to ", ""));
  }

  /// The newest session of each bridge that can get the caller, the best first. Even a bridge that
  /// is expected to refuse is asked, because its notice can be out of date. But one with an
  /// unhealthy service would not refuse, so the broker first looks for others.
  private List<Choice> choicesOf(Caller caller) {
    List<Choice> choices = new ArrayList<>(sessions.size());
    for (SessionRow row : sessions) {
      if (row.canBegin()
          && !caller.refusedBy.contains(row.tag)
          && choices.stream().noneMatch(newer -> newer.row.tag == row.tag)) {
        Drawback drawback = Drawback.of(row, caller.service());
        if (drawback == Drawback.NONE && caller.fullAt.contains(row.tag)) {
          drawback = Drawback.FULL;
        }
        if (drawback != Drawback.SERVICE_UNKNOWN || (!caller.hasWaited && !awaitsService(caller))) {
          choices.add(new Choice(row, drawback, false));
        }
      }
    }
    choices.removeIf(choice -> choice.drawback != Drawback.NONE && caller.isLate(loop.nowMs()));
    Drawback least =
        choices.stream().map(Choice::drawback).min(Comparator.naturalOrder()).orElse(null);
    boolean maySearch = !caller.hasSearched && loop.nowMs() - fruitlessMs >= Timeouts.LIST_MS;
    if (least == null || (least == Drawback.SERVICE_UNREACHABLE && maySearch)) {
      return List.of();
    }
    markFar(choices, least, nearest.computeIfAbsent(caller.service(), _ -> new Nearest<>()));
    choices.sort(BEST_FIRST);
    return choices;
  }

  private static void markFar(List<Choice> choices, Drawback among, Nearest<SessionRow> nearest) {
    List<SessionRow> equals =
        choices.stream().filter(choice -> choice.drawback == among).map(Choice::row).toList();
    List<SessionRow> far = nearest.findFar(equals, row -> row.session.distanceMs());
    far.forEach(row -> row.session.refreshDistance());
    choices.replaceAll(
        choice -> far.contains(choice.row) ? new Choice(choice.row, among, true) : choice);
  }

  // ---- after a refusal

  /// @param waitingSinceMs [Alarm#NEVER] if the connection was not allowed to wait for room
  private void onRefused(Caller caller, SessionRow by, long waitingSinceMs, RefuseReason reason) {
    events.onDecision(() -> "%s has refused a caller: %s".formatted(by, reason.text()));
    boolean isFull = reason == RefuseReason.TOO_MANY_CONNECTIONS;
    if (isFull && waitingSinceMs == Alarm.NEVER) {
      caller.fullAt.add(by.tag);
    } else if (isFull && by.withdrawnMs >= waitingSinceMs) {
      // It was withdrawn, because another bridge can serve it now, whatever that has said before.
      caller.refusedBy.clear();
      caller.fullAt.clear();
      caller.fullAt.add(by.tag);
    } else {
      caller.refusedBy.add(by.tag);
    }
    caller.refusal = reason;
    caller.dueMs = loop.nowMs() + (caller.hasSearched ? 0 : searchMs);
    queue(caller);
  }

  private void queue(Caller caller) {
    caller.heldBytes = caller.call.socket().earlyBytes();
    budget.hold(caller.heldBytes);
    caller.hasWaited = true;
    refused.add(caller);
    alarm.addDeadline(loop.nowMs());
  }

  /// Call it before sessions are removed.
  void noteLostServices(long nowMs) {
    losses.values().removeIf(loss -> !loss.isRecent(nowMs));
    for (SessionRow row : sessions.reversed()) {
      if (row.canBegin()) {
        losses.remove(row.tag); // it is back, and what it no longer offers will not return
      } else {
        losses.put(row.tag, new Loss(row, nowMs));
      }
    }
  }

  /// Whether the only bridges with the caller's service have gone lately, so that one can return.
  private boolean awaitsService(Caller caller) {
    long nowMs = loop.nowMs();
    return nowMs < caller.deadlineMs
        && losses.values().stream()
            .anyMatch(loss -> loss.isRecent(nowMs) && loss.last.offers(caller.service()))
        && sessions.stream().noneMatch(row -> row.canBegin() && row.offers(caller.service()));
  }

  /// Gives refused callers to other bridges. For those that have tried all, the plan looks for
  /// more.
  void reconcile(long nowMs) {
    settle(caller -> nowMs >= caller.dueMs && !awaitsService(caller));
    for (Caller caller : refused) {
      boolean awaitsService = awaitsService(caller);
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
    settle(caller -> !awaitsService(caller));
  }

  /// Resets the refused callers, because the broker stops.
  void close() {
    isClosed = true;
    settle(_ -> true);
  }

  /// @param givesUp whether a caller without another bridge waits no longer
  private void settle(Predicate<Caller> givesUp) {
    long nowMs = loop.nowMs();
    refused.removeIf(
        caller -> {
          boolean hasChoice = !choicesOf(caller).isEmpty();
          if (!hasChoice && !givesUp.test(caller)) {
            return false;
          }
          boolean isLast = !hasChoice && !fallsBackOnUnhealthy(caller, nowMs);
          caller.hasSearched |= fruitlessMs == nowMs; // it has waited for the same search
          budget.hold(-caller.heldBytes);
          loop.execute(() -> beginAgain(caller, isLast));
          return true;
        });
  }

  /// Ends the caller's search. Returns whether a bridge with an unhealthy service is left for it.
  private boolean fallsBackOnUnhealthy(Caller caller, long nowMs) {
    caller.hasSearched = true;
    if (choicesOf(caller).isEmpty()) {
      return false;
    }
    fruitlessMs = nowMs;
    return true;
  }

  private void beginAgain(Caller caller, boolean isLast) {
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

  private String whyRefused(Caller caller) {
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
