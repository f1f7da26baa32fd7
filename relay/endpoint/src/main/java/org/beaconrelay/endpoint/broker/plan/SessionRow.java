package org.beaconrelay.endpoint.broker.plan;

import java.util.List;
import java.util.Set;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.ResetReason;
import org.beaconrelay.endpoint.machine.Route;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.session.BrokerSession;
import org.beaconrelay.endpoint.tunnel.v2.SessionId;
import org.beaconrelay.endpoint.tunnel.v2.SharedBrokerTunnel;
import org.beaconrelay.endpoint.tunnel.v2.SharedTunnel;
import org.beaconrelay.endpoint.tunnel.v2.TunnelGroup;

/// A session of a broker with one bridge process, and its tunnels.
///
/// **Thread:** the loop of the session.
public final class SessionRow {
  enum State {
    OPEN,
    /// The bridge stops, and takes no further connections.
    STOPPING,
    /// The bridge has ended the session.
    ENDED
  }

  public final SessionId id;
  final BrokerSession session;
  final TunnelGroup<SharedBrokerTunnel> tunnels;
  public State state = State.OPEN;

  /// The tunnels that have asked for it, and wait for the answer. The session must stay: the bridge
  /// may continue it, and starts no connection number twice.
  int greetings;

  /// Since when it has no tunnel, and other bridges answer.
  long strangersSinceMs = Alarm.NEVER;

  /// Since when it has more tunnels than it needs.
  long surplusSinceMs = Alarm.NEVER;

  SessionRow(SessionId id, BrokerSession session, Loop loop) {
    this.id = id;
    this.session = session;
    this.tunnels = new TunnelGroup<>(loop);
  }

  boolean takesCallers() {
    return state == State.OPEN && session.hasNumbers();
  }

  /// Whether its connections have no tunnel, or only those that retire.
  boolean needsTunnel() {
    return state != State.ENDED && session.size() > 0 && !tunnels.hasActive();
  }

  boolean isUnused() {
    return tunnels.isEmpty() && session.size() == 0 && greetings == 0;
  }

  List<SharedBrokerTunnel> sharedTunnels() {
    return tunnels.all().stream().filter(SharedBrokerTunnel::isShared).toList();
  }

  /// The shared tunnels that it does not need. The oldest ones stay, and one for its connections.
  ///
  /// @param kept the routes that have a tunnel already; gets those of this session
  /// @param most how many routes may have one
  List<SharedBrokerTunnel> surplus(Set<Route> kept, int most) {
    List<SharedBrokerTunnel> shared = sharedTunnels();
    List<SharedBrokerTunnel> surplus =
        shared.stream().filter(tunnel -> kept.size() >= most || !kept.add(tunnel.route())).toList();
    boolean needsOne = session.size() > 0 && surplus.size() == shared.size();
    return surplus.stream().skip(needsOne ? 1 : 0).toList();
  }

  /// Another bridge has answered a HELLO that asked for this session.
  void onStranger(long nowMs) {
    if (tunnels.isEmpty()) {
      strangersSinceMs = Math.min(strangersSinceMs, nowMs);
      giveUpIfDue(nowMs);
    }
  }

  /// Resets its connections if only other bridges have answered for too long.
  ///
  /// @return when that is due; [Alarm#NEVER] if it is not
  long giveUpIfDue(long nowMs) {
    if (strangersSinceMs == Alarm.NEVER) {
      return Alarm.NEVER;
    }
    long dueMs = strangersSinceMs + Timeouts.BRIDGE_GONE_MS;
    if (nowMs < dueMs) {
      return dueMs;
    }
    session.close(ResetReason.PEER_ENDED);
    return Alarm.NEVER;
  }

  /// Resets its connections, and ends its tunnels.
  void end(ResetReason reason) {
    state = State.ENDED;
    session.close(reason);
    tunnels.all().forEach(SharedTunnel::close);
  }
}
