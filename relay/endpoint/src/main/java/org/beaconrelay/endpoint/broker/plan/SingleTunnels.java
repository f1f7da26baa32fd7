package org.beaconrelay.endpoint.broker.plan;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import org.beaconrelay.endpoint.tunnel.Call;
import org.beaconrelay.endpoint.tunnel.SingleTunnel;

/// The tunnels to bridges of earlier versions, which need one for each connection. Keeps as many
/// tunnels as the busiest moment of the last minutes needed, and a few more, so that a caller
/// rarely waits for a handshake.
///
/// **Thread:** the loop of the plan.
final class SingleTunnels {
  private final BrokerLimits limits;
  private final RecentPeak busiest = new RecentPeak();
  private final Set<SingleTunnel> open = new LinkedHashSet<>();
  private final SequencedSet<SingleTunnel> idle = new LinkedHashSet<>();

  SingleTunnels(BrokerLimits limits) {
    this.limits = limits;
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  boolean hasIdle() {
    return !idle.isEmpty();
  }

  void add(SingleTunnel tunnel) {
    open.add(tunnel);
    idle.add(tunnel);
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
    idle.removeLast().begin(call);
  }

  /// How many further tunnels are needed.
  ///
  /// @param callers the number of callers that wait for one
  int missing(int callers) {
    busiest.record(open.size() - idle.size() + callers);
    int room = limits.maxConnections() + limits.ready() - open.size();
    return Math.min(callers + Math.max(0, limits.ready() - idle.size()), room);
  }

  /// Retires the tunnels that are not needed, and checks the others.
  ///
  /// @param areWanted false if the bridge now shares tunnels
  void check(boolean areWanted) {
    int wanted = areWanted ? busiest.highest() + limits.ready() : 0;
    while (open.size() > wanted && !idle.isEmpty()) {
      SingleTunnel surplus = idle.removeFirst();
      open.remove(surplus);
      surplus.retire();
    }
    open.forEach(SingleTunnel::check);
    busiest.next(open.size() - idle.size());
  }

  /// Ends idle tunnels at once, and the others after their current connection.
  void close() {
    open.forEach(SingleTunnel::retire);
    open.clear();
    idle.clear();
  }
}
