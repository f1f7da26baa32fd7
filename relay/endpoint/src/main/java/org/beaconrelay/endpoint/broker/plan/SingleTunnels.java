package org.beaconrelay.endpoint.broker.plan;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.LongConsumer;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Events;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.tunnel.Call;
import org.beaconrelay.endpoint.tunnel.SingleTunnel;
import org.beaconrelay.protocol.BridgeTag;

/// The tunnels to bridges of earlier versions, which need one for each connection. Keeps as many
/// tunnels as the busiest moment of the last minutes needed, and a few more, so that a caller
/// rarely waits for a handshake.
///
/// **Thread:** the loop of the plan.
final class SingleTunnels {
  /// Why a caller got no tunnel, although there are some.
  static final String ALL_IN_USE =
      "all tunnels were in use, and no further one came in time. The bridge is of an earlier"
          + " version, which needs a tunnel for each connection";

  private final Loop loop;
  private final BrokerLimits limits;
  private final Events events;
  private final Dials dials;
  private final List<LoopRow> rows;
  private final LongConsumer reconcilePlan;
  private final Alarm alarm;
  private final RecentPeak busiest = new RecentPeak();
  private final Set<SingleTunnel> open = new LinkedHashSet<>();
  private final SequencedSet<SingleTunnel> idle = new LinkedHashSet<>();
  private boolean areWanted;
  private int lastLoop;

  /// @param rows the event loops, which get new tunnels in turn
  /// @param reconcilePlan is called with the time after each check of the tunnels
  SingleTunnels(
      Loop loop,
      BrokerLimits limits,
      Events events,
      Dials dials,
      List<LoopRow> rows,
      LongConsumer reconcilePlan) {
    this.loop = loop;
    this.limits = limits;
    this.events = events;
    this.dials = dials;
    this.rows = rows;
    this.reconcilePlan = reconcilePlan;
    this.alarm = new Alarm(loop, this::check);
  }

  /// Whether the broker dials these tunnels instead of shared ones, because the last bridge that it
  /// found cannot share.
  boolean areWanted() {
    return areWanted;
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  boolean hasIdle() {
    return !idle.isEmpty();
  }

  /// @param hasSession whether a session with another bridge takes callers
  void add(SingleTunnel tunnel, boolean hasSession) {
    areWanted = !hasSession;
    open.add(tunnel);
    idle.add(tunnel);
    alarm.addDeadline(loop.nowMs() + Timeouts.SINGLE_TUNNEL_CHECK_MS);
  }

  /// A dial has found a bridge that shares tunnels.
  void onSharedTunnel() {
    areWanted = false;
  }

  void onIdle(SingleTunnel tunnel) {
    if (open.contains(tunnel)) {
      idle.add(tunnel);
    }
  }

  void remove(SingleTunnel tunnel) {
    open.remove(tunnel);
    idle.remove(tunnel);
  }

  /// Connects a caller through the tunnel that was used last, which is the least likely to be dead.
  /// One must be idle.
  void begin(Call call) {
    events.onDecision(() -> "gives a caller a tunnel of its own");
    idle.removeLast().begin(call);
  }

  /// Dials the tunnels that are missing.
  ///
  /// @param callers the number of callers that wait for a tunnel
  /// @param isDenied whether the bridge has denied access, so that a dial is of no use
  /// @return whether a tunnel is missing
  boolean reconcile(int callers, boolean isDenied, long nowMs) {
    int missing = areWanted ? missing(callers) : 0;
    dials.reconcile(
        new Dials.Demand(
            isDenied ? 0 : missing,
            dial -> dial.purpose == Dial.Purpose.SINGLE,
            Set.of(),
            Dial.Purpose.SINGLE,
            BridgeTag.NONE,
            false,
            this::nextLoop),
        nowMs);
    return missing > 0;
  }

  private LoopSessions nextLoop() {
    lastLoop = (lastLoop + 1) % rows.size();
    return rows.get(lastLoop).sessions;
  }

  private int missing(int callers) {
    busiest.record(open.size() - idle.size() + callers);
    int room = limits.maxConnections() + limits.ready() - open.size();
    return Math.min(callers + Math.max(0, limits.ready() - idle.size()), room);
  }

  /// Retires the tunnels that are not needed, and checks the others.
  private void check(long nowMs) {
    int wanted = areWanted ? busiest.highest() + limits.ready() : 0;
    while (open.size() > wanted && !idle.isEmpty()) {
      SingleTunnel surplus = idle.removeFirst();
      open.remove(surplus);
      surplus.retire();
    }
    open.forEach(SingleTunnel::check);
    busiest.next(open.size() - idle.size());
    if (!open.isEmpty()) {
      alarm.addDeadline(nowMs + Timeouts.SINGLE_TUNNEL_CHECK_MS);
    }
    reconcilePlan.accept(nowMs);
  }

  /// Ends idle tunnels at once, and the others after their current connection.
  void close() {
    open.forEach(SingleTunnel::retire);
    open.clear();
    idle.clear();
  }
}
