package org.beaconrelay.machines.broker;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.Route;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.UntrustedRelays;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.machines.session.MemoryBudget;
import org.beaconrelay.machines.session.PeerBudget;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.OpenRequest;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.RejectReason;

/// The top-level state machine of a broker. Each event changes a table: the [Callers], the [Dials],
/// the [KnownBridges], or the reports of the [LoopSessions]. Then `reconcile` compares the desired
/// state with the actual one.
///
/// | state | leads to | when |
/// |---|---|---|
/// | ENROLLING | SERVING | the broker gets a certificate |
/// | SERVING | ENROLLING | it has only an enrolment certificate again |
/// | any | CLOSED | the broker stops |
///
/// **Thread:** the first loop, except where a method says otherwise.
public final class BrokerPlan {
  /// The states of the table above.
  private enum Phase {
    /// The broker has only an invitation.
    ENROLLING,
    SERVING,
    CLOSED
  }

  private final Loop loop;
  private final BrokerLimits limits;
  private final Events events;
  private final Alarm alarm;
  private final Callers callers;
  private final Dials dials;
  private final DialOutlook outlook;
  private final KnownBridges known;
  private final LostBridges lost;
  private final DialJitter jitter;
  private final BridgeSearch search;
  private final List<LoopRow> rows = new ArrayList<>();
  private final ActiveLoops activeLoops;

  private Phase phase = Phase.ENROLLING;

  /// Until this time, callers without a tunnel are refused at once.
  private long deniedUntilMs = Long.MIN_VALUE;

  /// Since when the broker has needed a tunnel and has had none.
  private long unreachableSinceMs = Alarm.NEVER;

  private final AtomicInteger sessions = new AtomicInteger();
  private volatile List<BridgeReport> bridges = List.of();

  /// @param loops all event loops of the broker
  /// @param services the services of the listeners
  /// @param memory for the buffers of all connections
  public BrokerPlan(
      List<? extends Loop> loops,
      BrokerLimits limits,
      List<String> services,
      BrokerCommands commands,
      Events events,
      MemoryBudget memory,
      RandomGenerator random) {
    this.loop = loops.getFirst();
    this.limits = limits;
    this.events = events;
    this.alarm = new Alarm(loop, this::reconcile);
    this.callers = new Callers(limits, events);
    callers.useServices(services);
    this.jitter = new DialJitter(random, alarm);
    this.dials =
        new Dials(
            loop,
            commands,
            limits.waitTimeoutMs(),
            limits.maxHandshakes(),
            events,
            random,
            new UntrustedRelays(events),
            new DialResults(),
            jitter::spreadMs,
            alarm);
    this.outlook = dials.outlook();
    this.lost = new LostBridges(dials, alarm);
    this.known = new KnownBridges(events, random, jitter::spreadMs);
    this.search = new BridgeSearch(dials, jitter, limits.waitTimeoutMs(), alarm);
    PeerBudget budget = new PeerBudget(memory, Integer.MAX_VALUE);
    for (Loop each : loops) {
      LoopMessages plan = new LoopMessages(rows.size());
      LoopSessions ofLoop = new LoopSessions(each, plan, budget, events, limits);
      rows.add(
          new LoopRow(
              ofLoop, new TunnelPlanner(ofLoop, dials, known, jitter, search, random, alarm)));
    }
    this.activeLoops = new ActiveLoops(rows);
  }

  // ---- figures, on any thread

  /// The callers that are connected, or wait for a tunnel.
  public int openCallers() {
    return callers.room.open();
  }

  /// The callers that wait because `--max-connections` are open.
  public int waitingCallers() {
    return callers.room.waiting();
  }

  public int maxConnections() {
    return callers.room.limit;
  }

  public int sessions() {
    return sessions.get();
  }

  /// The bridges with which there is a session. Their connections are counted every second.
  public List<BridgeReport> bridges() {
    return bridges;
  }

  /// See [DialJitter#spreadMs].
  public long spreadMs() {
    return jitter.spreadMs();
  }

  // ---- events

  /// The broker has got its first certificate, a new certificate, or other relays. Any thread.
  public void onAccess() {
    dials.post(
        () -> {
          phase = phase == Phase.CLOSED ? phase : Phase.SERVING;
          deniedUntilMs = Long.MIN_VALUE;
          dials.forgetAnswers();
          known.endAllBackoffs();
          rows.forEach(row -> row.planner.forgetAnswers());
        });
  }

  /// The broker no longer trusts the bridges that it has met. They get no further callers. Any
  /// thread.
  ///
  /// @param drainTimeout their connections are reset after this time; [Duration#ZERO]: never
  public void leaveBridges(Duration drainTimeout) {
    dials.post(
        () -> {
          long endMs = endOf(drainTimeout);
          dials.cancelAll();
          rows.forEach(row -> row.sessions.leaveBridges(endMs));
        });
  }

  private long endOf(Duration drainTimeout) {
    return drainTimeout.isZero() ? Alarm.NEVER : loop.nowMs() + drainTimeout.toMillis();
  }

  /// The listeners have changed, and each [Entrance] tells that.
  ///
  /// @param services the services of the listeners, which share `--max-connections`
  /// @param drainTimeout callers whose entrance is withdrawn are reset after this time, unless it
  ///   is given back before; [Duration#ZERO]: never. The same at each call.
  /// @return the number of open connections that are left without access
  public int onListenersChanged(List<String> services, Duration drainTimeout) {
    callers.useServices(services);
    int withdrawn = callers.checkEntrances(endOf(drainTimeout));
    reconcile(loop.nowMs());
    return withdrawn;
  }

  /// A higher limit lets waiting callers in. A lower one ends no connection.
  public void setMaxConnections(int maxConnections) {
    callers.setLimit(maxConnections);
    reconcile(loop.nowMs());
  }

  /// The broker has only an enrolment certificate again. Its tunnels stay. Any thread.
  public void onEnrolling() {
    dials.post(
        () -> {
          phase = phase == Phase.CLOSED ? phase : Phase.ENROLLING;
          dials.cancelAll();
        });
  }

  /// See [DialJitter#defersDials]. Any thread.
  public boolean defersDials() {
    return jitter.defersDials(loop.nowMs());
  }

  /// Dials and looks for further bridges as for a caller that waits for its service. Any thread.
  public void seekServices() {
    dials.post(
        () -> {
          jitter.endDeferral();
          search.onServiceMissing(loop.nowMs());
        });
  }

  /// Answers [BrokerCommands#lookUp]. Any thread.
  public void onRoutes(List<? extends Route> routes) {
    dials.post(() -> dials.onRoutes(routes, loop.nowMs()));
  }

  /// @param local its socket must be on the loop of the plan
  public void onCaller(LocalSocket local, OpenRequest request, Entrance entrance) {
    long nowMs = loop.nowMs();
    Caller caller = callers.add(local, request, entrance, nowMs);
    search.onCaller(nowMs);
    local.socket().whenClosed(() -> loop.execute(() -> onCallerClosed(caller)));
    afterCallersChanged();
  }

  /// No known bridge offers a listener's service. One may have started since the last search, so
  /// this searches as a caller would. Otherwise the status of an idle broker would stay wrong.
  public void onListenerWithoutService() {
    search.onCaller(loop.nowMs());
  }

  private void onCallerClosed(Caller caller) {
    callers.remove(caller);
    afterCallersChanged();
  }

  /// Skips `reconcile` for most callers: they find a session at once, and change nothing that it
  /// looks at.
  private void afterCallersChanged() {
    if (phase == Phase.CLOSED || !callers.giveTo(activeLoops) || callers.room.waiting() > 0) {
      reconcile(loop.nowMs());
    }
  }

  /// See [LocalSocket#resetWhenQuiet].
  public void resetQuiet(Duration time) {
    callers.resetQuiet(time);
  }

  /// Ends all sessions with their connections, and opens no further tunnel.
  public void close() {
    phase = Phase.CLOSED;
    rows.forEach(row -> row.sessions.close());
    reconcile(loop.nowMs());
  }

  /// The plan's handlers for the results of its [Dials].
  private final class DialResults implements Dials.Owner {
    @Override
    public void onSuccess(Dial dial) {
      long nowMs = loop.nowMs();
      rowOf(dial.host()).planner.onSuccess(dial, nowMs);
      known.endBackoff(dial.metTag);
      if (dial.hasMissed()) {
        known.backOff(dial.tag().value(), nowMs, "another bridge has answered to its tag");
      }
      if (dial.target.equals(BridgeTag.NONE)) {
        search.onChosen(dial.metTag, nowMs);
      }
    }

    @Override
    public void onFailure(Dial dial, IOException problem) {
      long nowMs = loop.nowMs();
      boolean isFinal = problem instanceof DeniedException denied && denied.reason().isFinal();
      long retryMs = rowOf(dial.host()).planner.onFailure(dial, isFinal, nowMs);
      if (dial.purpose == Dial.Purpose.FURTHER
          && dial.state == Dial.State.GREETING
          && !(problem instanceof DeniedException)) {
        events.onProblem("could not open a tunnel to a further bridge: " + problem.getMessage());
      } else if (!dial.purpose.isBackground() && dial.hasOutlastedCaller) {
        events.onProblem("could not open a tunnel: " + outlook.problem(nowMs));
      }
      if (dial.target.equals(BridgeTag.NONE) && dial.state == Dial.State.GREETING) {
        search.onUselessBridge(nowMs);
      }
      if (dial.target.equals(BridgeTag.NONE) && dial.isRefused) {
        search.makeUrgent(nowMs);
      }
      if (problem instanceof DeniedException) {
        known.backOff(dial.metTag, nowMs, "it denies access");
        // Unless the denial is final, other bridges may serve this broker.
        deniedUntilMs = isFinal ? Math.max(deniedUntilMs, retryMs) : deniedUntilMs;
      } else if (problem instanceof RejectedException rejected
          && rejected.reason() == RejectReason.DRAINING
          && dials.routes().size() == 1) {
        // The only relay can restart only when its tunnels are closed.
        rows.stream()
            .filter(row -> row.report.tunnels() > 0)
            .forEach(row -> row.sessions.leaveStoppingRelays());
      }
    }

    @Override
    public void onListed(BridgeList list) {
      lost.onListed(list, loop.nowMs());
      if (known.onListed(list.tags(), loop.nowMs())) {
        search.onFound(loop.nowMs());
      }
    }

    @Override
    public void reconcile() {
      BrokerPlan.this.reconcile(loop.nowMs());
    }

    private LoopRow rowOf(Dial.Host of) {
      return rows.stream().filter(row -> row.sessions == of).findAny().orElseThrow();
    }
  }

  /// The plan's handlers for the messages of one event loop.
  final class LoopMessages {
    private final int index;

    LoopMessages(int index) {
      this.index = index;
    }

    void onReport(LoopReport report) {
      dials.post(
          () -> {
            sessions.addAndGet(report.sessions() - rows.get(index).report.sessions());
            rows.get(index).report = report;
            bridges = BridgeReport.sum(rows.stream().flatMap(row -> row.report.bridges().stream()));
            jitter.onReports(bridges);
          });
    }

    /// The bridge with this tag stops.
    void onStop(int tag) {
      dials.post(
          () -> {
            known.onStop(tag);
            jitter.onPlannedStop(loop.nowMs());
            search.askSoon(loop.nowMs()); // at a restart, its successor waits already
          });
    }

    /// Callers wait for a bridge with their service.
    void onServiceMissing() {
      dials.post(() -> search.onServiceMissing(loop.nowMs()));
    }

    /// A caller was refused by each bridge that this loop has. [LoopSessions#onSearchEnd] has to
    /// follow.
    void onRefusedByAll() {
      dials.post(
          () -> {
            rows.get(index).awaitsSearch = true;
            search.makeUrgent(loop.nowMs());
            search.askIfOlderThan(Timeouts.QUICK_RETRY_MS, loop.nowMs());
          });
    }

    void onRelayStop(Route route) {
      dials.post(
          () -> {
            dials.routes().onLost(route, loop.nowMs());
            jitter.onPlannedStop(loop.nowMs());
          });
    }

    /// A tunnel through this route has failed.
    void onLost(Route route) {
      dials.post(() -> dials.routes().onLost(route, loop.nowMs()));
    }

    /// No session of this loop can take the caller.
    void onNotStarted(Caller caller) {
      caller.moveTo(
          loop,
          () -> {
            callers.takeBack(caller);
            reconcile(loop.nowMs());
          });
    }
  }

  // ---- reconciling

  private void reconcile(long nowMs) {
    alarm.cancel(); // each deadline that still holds is added again
    if (phase == Phase.CLOSED) {
      callers.resetWaiting();
      dials.cancelAll();
      return;
    }
    alarm.addDeadline(callers.resetWithdrawn(nowMs));
    alarm.addDeadline(activeLoops.reconcile(nowMs));
    if (!callers.giveTo(activeLoops) && doAllBridgesStop(nowMs) && outlook.waitsWithoutQueue()) {
      callers.awaitSuccessor(nowMs);
    }
    reconcileBridges(nowMs);
    boolean mayWaitForRoom =
        bridges.stream().anyMatch(bridge -> bridge.notice().isFull() && bridge.connections() > 0);
    if (mayWaitForRoom) { // search even if no further caller comes
      search.makeUrgent(nowMs);
      search.askRegularly(nowMs);
    }
    boolean wantsTunnel = phase == Phase.SERVING && dial(nowMs);
    reconcileSearch(nowMs);
    boolean hasRefused =
        callers.refuseLate(
            nowMs,
            untilMs -> nowMs < deniedUntilMs || outlook.isHopelessUntil(untilMs),
            () -> whyNoTunnel(nowMs));
    if (hasRefused) {
      outlook.onCallerRefused();
    }
    alarm.addDeadline(callers.deadlineMs());
    reportUnreachable(wantsTunnel, hasRefused, nowMs);
  }

  /// Uses the reports and not [KnownBridges] alone, because the bridges of a former CA stay among
  /// the wanted ones.
  private boolean doAllBridgesStop(long nowMs) {
    return rows.stream().anyMatch(row -> row.report.bridgeStops())
        && known.wanted(nowMs).stream()
            .allMatch(tag -> rows.stream().anyMatch(row -> row.report.of(tag).stops()));
  }

  private void reconcileBridges(long nowMs) {
    Set<Integer> connected = new HashSet<>();
    bridges.stream()
        .filter(bridge -> bridge.tunnels() > 0)
        .forEach(bridge -> connected.add(bridge.tag()));
    alarm.addDeadline(known.reconcile(connected, nowMs));
    Set<Integer> gone = lost.reconcile(rows.getFirst().sessions, bridges, connected, nowMs);
    for (LoopRow row : rows) {
      if (row.report.sessions() > 0 && !row.goneTags.equals(gone)) {
        row.goneTags = gone;
        row.sessions.setGone(gone);
      }
    }
  }

  private void reconcileSearch(long nowMs) {
    boolean waitsForOnlyBridge =
        bridges.stream().allMatch(bridge -> bridge.usableRoutes().isEmpty())
            && known.all().size() <= 1
            && dials.seeksAnyBridge();
    boolean awaitsList =
        phase == Phase.SERVING
            && search.reconcile(rows.getFirst().sessions, waitsForOnlyBridge, nowMs);
    for (LoopRow row : rows) {
      if (row.awaitsSearch && !awaitsList && !row.planner.lacksBridge(row.report, nowMs)) {
        row.awaitsSearch = false;
        row.sessions.onSearchEnd();
      }
    }
  }

  private String whyNoTunnel(long nowMs) {
    if (phase == Phase.ENROLLING) {
      return "this broker has no certificate yet";
    }
    return outlook.problem(nowMs);
  }

  /// @return whether a tunnel is missing
  private boolean dial(long nowMs) {
    alarm.addDeadline(nowMs < deniedUntilMs ? deniedUntilMs : Alarm.NEVER);
    boolean isMissing = false;
    boolean keepsReady = limits.dialsAhead() && jitter.allowsIdleTunnel(nowMs);
    int active = activeLoops.active().size();
    for (int i = 0; i < rows.size(); i++) {
      LoopReport report = rows.get(i).report;
      // A refused caller is in no session while it waits for another bridge.
      boolean isInUse = rows.get(i).callers > 0 || report.hasConnections();
      boolean servesCallers = i < active && (keepsReady || callers.withoutTunnel() > 0 || isInUse);
      isMissing |= rows.get(i).planner.reconcile(report, servesCallers, nowMs);
    }
    return isMissing;
  }

  /// A short outage is not reported: callers wait for its end.
  private void reportUnreachable(boolean wantsTunnel, boolean hasRefused, long nowMs) {
    boolean hasTunnel = rows.stream().anyMatch(row -> row.report.tunnels() > 0);
    if (hasTunnel || !wantsTunnel) {
      unreachableSinceMs = Alarm.NEVER;
      return;
    }
    unreachableSinceMs = Math.min(unreachableSinceMs, nowMs);
    long dueMs = Math.min(unreachableSinceMs + limits.waitTimeoutMs(), outlook.noBridgeMs(nowMs));
    if (hasRefused || nowMs >= dueMs || nowMs < deniedUntilMs || outlook.isHopelessUntil(dueMs)) {
      dials.reportNoBridge(nowMs);
    } else {
      alarm.addDeadline(dueMs);
    }
  }
}
