package org.beaconrelay.machines.broker;

import static java.util.Comparator.comparing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.Route;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.session.BrokerSession;
import org.beaconrelay.machines.session.PeerBudget;
import org.beaconrelay.machines.tunnel.BrokerTunnel;
import org.beaconrelay.machines.tunnel.SecuredLink;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.beaconrelay.machines.tunnel.SessionId;
import org.beaconrelay.machines.tunnel.Tunnel;
import org.jspecify.annotations.Nullable;

/// The state machine that runs on each event loop of a broker. It keeps one session for each bridge
/// process. A caller moves to this loop, so that the caller and its tunnels need no lock.
///
/// **Thread:** its loop, except where a method says otherwise.
final class LoopSessions implements Dial.Host {
  final BrokerPlan.LoopMessages plan;
  final Events events;
  final BrokerLimits limits;
  private final Loop loop;
  private final PeerBudget budget;
  private final Alarm alarm;

  /// The oldest first.
  private final SequencedMap<SessionId, SessionRow> sessions = new LinkedHashMap<>();

  private final Set<TunnelRow> tunnels = new LinkedHashSet<>();
  private final Dispatcher dispatcher;
  private final LoadMeter load;

  /// See [LostBridges#reconcile].
  private Set<Integer> goneTags = Set.of();

  private LoopReport reported = LoopReport.UNUSED;

  /// Whether the plan gives callers to this loop.
  private boolean isActive;

  private boolean isClosed;

  LoopSessions(
      Loop loop,
      BrokerPlan.LoopMessages plan,
      PeerBudget budget,
      Events events,
      BrokerLimits limits) {
    this.loop = loop;
    this.plan = plan;
    this.budget = budget;
    this.events = events;
    this.limits = limits;
    this.load = new LoadMeter(loop);
    this.alarm = new Alarm(loop, this::reconcile);
    this.dispatcher =
        new Dispatcher(
            loop, plan, sessions.sequencedValues().reversed(), budget, events, limits, alarm);
  }

  @Override
  public Loop loop() {
    return loop;
  }

  // ---- messages from the plan, from any thread

  void setActive(boolean active) {
    post(() -> isActive = active);
  }

  /// Closes the tunnels through draining relays, even if their connections have no other tunnel.
  void leaveStoppingRelays() {
    post(() -> List.copyOf(tunnels).forEach(TunnelRow::leaveIfRelayStops));
  }

  /// See [BrokerPlan#leaveBridges].
  void leaveBridges(long endMs) {
    post(
        () -> {
          sessions.values().forEach(row -> row.leave(endMs));
          List.copyOf(tunnels).forEach(TunnelRow::closeIfGreeting);
        });
  }

  /// Ends all sessions with their connections.
  void close() {
    post(
        () -> {
          isClosed = true;
          dispatcher.close();
          for (SessionRow row : List.copyOf(sessions.values())) {
            row.session.close(ResetReason.STOPPED);
            row.tunnels.all().forEach(Tunnel::quit);
          }
          List.copyOf(tunnels).forEach(row -> row.tunnel.close());
        });
  }

  void setGone(Set<Integer> tags) {
    post(() -> goneTags = tags);
  }

  /// Answers [BrokerPlan.LoopMessages#onRefusedByAll].
  void onSearchEnd() {
    post(dispatcher::onSearchEnd);
  }

  private void post(Runnable message) {
    loop.execute(
        () -> {
          message.run();
          reconcile(loop.nowMs());
        });
  }

  /// Moves a caller to this loop, and opens its connection. On the loop of its socket.
  void begin(Caller caller) {
    caller.moveTo(loop, () -> beginHere(caller));
  }

  private void beginHere(Caller caller) {
    if (caller.hasGone()) {
      return;
    }
    if (!dispatcher.begin(caller)) {
      reconcile(loop.nowMs()); // first, so that the plan does not send the caller here again
      plan.onNotStarted(caller);
      return;
    }
    load.onCaller();
    if (!load.isRunning()) {
      reconcile(loop.nowMs());
    }
  }

  // ---- tunnels

  @Override
  public Tunnel greet(
      Dial dial, SecuredLink link, Consumer<ServiceOffer> onAccepted, Runnable onParked) {
    TunnelRow row = new TunnelRow(this, dial, link, onAccepted, onParked);
    tunnels.add(row);
    row.greet(budget);
    if (isClosed) {
      row.tunnel.close();
    }
    alarm.addDeadline(row.reconcile(loop.nowMs()));
    return row.tunnel;
  }

  /// The sessions that a new tunnel could continue: first those that need one, and the newest
  /// first.
  List<SessionRow> wanted() {
    return sessions.sequencedValues().reversed().stream()
        .filter(
            row ->
                row.needsTunnel()
                    || (row.state != SessionRow.State.ENDED && row.session.hasNumbers()))
        .sorted(comparing(row -> !row.needsTunnel()))
        .limit(BrokerTunnel.MAX_WANTED)
        .toList();
  }

  /// Null if this loop has no such session.
  @Nullable SessionRow find(SessionId id) {
    return sessions.get(id);
  }

  /// A bridge has begun a session.
  SessionRow add(SessionId id, int tag) {
    BrokerSession session = new BrokerSession(loop, budget, events, limits.counters());
    SessionRow row = new SessionRow(id, tag, session, loop, events);
    sessions.put(id, row);
    return row;
  }

  /// Acts on a bridge's HELLO, which names the first session of the broker's HELLO that it knows.
  ///
  /// @param unknown the sessions in front of that one in the HELLO
  void noteAnswer(List<SessionRow> unknown, SessionRow named) {
    for (SessionRow other : sessions.values()) {
      if (other.tag != named.tag || !other.tunnels.isEmpty()) {
        continue;
      }
      if (unknown.contains(other)) {
        other.giveUp("it no longer knows the session");
      } else {
        other.keepWaiting(loop.nowMs()); // the bridge may still know it
      }
    }
  }

  void onEnd(TunnelRow tunnel) {
    tunnels.remove(tunnel);
  }

  // ---- reconciling

  /// Deferred, because a tunnel can raise an event in the middle of `reconcile` or of a session's
  /// work.
  void reconcileSoon() {
    alarm.addDeadline(loop.nowMs());
  }

  void reconcile(long nowMs) {
    List.copyOf(tunnels).forEach(row -> alarm.addDeadline(row.reconcile(nowMs)));
    sessions
        .values()
        .forEach(row -> alarm.addDeadline(row.reconcile(goneTags.contains(row.tag), nowMs)));
    if (load.finishIfDue(nowMs)) {
      sessions.values().forEach(row -> row.session.leaveFarTunnels());
    }
    // That also lets this method see when the last connection of a session has ended.
    alarm.addDeadline(load.keepRunning(hasConnections(), nowMs));
    retireSurplus(nowMs);
    dispatcher.noteLostServices(nowMs);
    sessions.values().removeIf(SessionRow::isUnused);
    LoopReport report = report();
    if (!report.equals(reported)) {
      reported = report;
      plan.onReport(report);
    }
    dispatcher.reconcile(nowMs);
  }

  private boolean hasConnections() {
    for (SessionRow row : sessions.values()) {
      if (row.session.size() > 0) {
        return true;
      }
    }
    return false;
  }

  /// For each bridge, an active loop keeps tunnels on two routes, and prefers newer sessions. Any
  /// other session keeps a tunnel only while it has connections.
  private void retireSurplus(long nowMs) {
    Map<Integer, Set<Route>> keptByTag = new HashMap<>();
    for (SessionRow row : List.copyOf(sessions.sequencedValues().reversed())) {
      row.noteDistances();
      Set<Route> kept = keptByTag.computeIfAbsent(row.tag, _ -> new HashSet<>());
      List<BrokerTunnel> surplus =
          row.surplus(kept, isActive && row.takesCallers() ? row.maxTunnels() : 0);
      row.surplusSinceMs = surplus.isEmpty() ? Alarm.NEVER : Math.min(row.surplusSinceMs, nowMs);
      boolean isFinished = row.session.size() == 0 && !row.takesCallers();
      if (isFinished || nowMs - row.surplusSinceMs >= Timeouts.SURPLUS_MS) {
        surplus.forEach(tunnel -> tunnel.sendClose(false));
        row.surplusSinceMs = Alarm.NEVER;
      } else if (!surplus.isEmpty()) {
        alarm.addDeadline(row.surplusSinceMs + Timeouts.SURPLUS_MS);
      }
    }
  }

  private LoopReport report() {
    boolean takesCallers = false;
    boolean bridgeStops = false;
    List<BridgeReport> reports = new ArrayList<>();
    for (SessionRow row : sessions.values()) {
      takesCallers |= row.canBegin();
      bridgeStops |= row.state == SessionRow.State.STOPPING && !row.tunnels.isEmpty();
      reports.add(row.report());
    }
    return new LoopReport(
        takesCallers,
        bridgeStops,
        BridgeReport.sum(reports.stream()),
        sessions.size(),
        load.busyPercent());
  }
}
