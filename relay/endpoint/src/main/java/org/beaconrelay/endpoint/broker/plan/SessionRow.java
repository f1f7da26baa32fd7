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
final class SessionRow {
  enum State {
    OPEN,
    /// The bridge stops, and takes no further connections.
    STOPPING,
    /// The bridge has ended the session.
    ENDED
  }

  final SessionId id;
  final BrokerSession session;
  final TunnelGroup<SharedBrokerTunnel> tunnels;
  State state = State.OPEN;

  /// The number of tunnels whose unanswered HELLO asks for this session. The session must be kept
  /// meanwhile: the bridge may continue it, and never starts a connection number twice.
  int greetings;

  /// Since when the session has had no tunnel, while other bridges answer.
  long strangersSinceMs = Alarm.NEVER;

  /// Since when the session has had more tunnels than it needs.
  long surplusSinceMs = Alarm.NEVER;

  SessionRow(SessionId id, BrokerSession session, Loop loop) {
    this.id = id;
    this.session = session;
    this.tunnels = new TunnelGroup<>(loop);
  }

  boolean takesCallers() {
    return state == State.OPEN && session.hasNumbers();
  }

  /// Whether the session has connections, but no active tunnel.
  boolean needsTunnel() {
    return state != State.ENDED && session.size() > 0 && !tunnels.hasActive();
  }

  boolean isUnused() {
    return tunnels.isEmpty() && session.size() == 0 && greetings == 0;
  }

  List<SharedBrokerTunnel> sharedTunnels() {
    return tunnels.all().stream().filter(SharedBrokerTunnel::isShared).toList();
  }

  /// The shared tunnels that the session does not need. It keeps the oldest ones, and at least one
  /// while it has connections.
  ///
  /// @param kept the routes that already have a tunnel; this method adds those of this session
  /// @param most how many routes may have a tunnel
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

  /// Resets the session's connections if only other bridges have answered for too long.
  ///
  /// @return when to check again; [Alarm#NEVER] if there is no need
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

  /// Resets the session's connections, and ends its tunnels.
  void end(ResetReason reason) {
    state = State.ENDED;
    session.close(reason);
    tunnels.all().forEach(SharedTunnel::close);
  }
}
