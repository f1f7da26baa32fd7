package org.beaconrelay.endpoint.bridge.plan;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.session.PeerBudget;
import org.beaconrelay.endpoint.tunnel.shared.SharedBridgeTunnel;

/// Limits what one broker uses of a bridge, so that it cannot keep other brokers out. All processes
/// whose certificates have the same subject count as one broker.
///
/// **Thread:** the loop of the plan.
final class BrokerQuota {
  static final String ADVICE =
      "Raise --max-tunnels-per-broker if many processes share its identity";

  /// Tunnels for enrolment count separately, because anyone with the invitation can open them.
  static final int MAX_ENROLMENT_TUNNELS = 64;

  /// Connections without a socket: they wait for one, or the broker has not confirmed their end.
  static final int MAX_UNFINISHED = 4 * Rooms.MAX_WAITING;

  /// Tunnels that take no further caller have a higher limit: a retiring one ends only when its
  /// successor is there, and a broker that cannot share tunnels needs one for each connection.
  private static final int TOTAL_FACTOR = 3;

  final PeerBudget budget;
  final Set<Guest> tunnels = new LinkedHashSet<>();

  /// The broker's connections that count towards `--max-connections`, the oldest first.
  final SequencedSet<Rooms.Request> open = new LinkedHashSet<>();

  final Queue<Rooms.Request> waiting = new ArrayDeque<>();
  private final int maxTunnels;
  private int enrolments;
  private int sessions;

  BrokerQuota(BridgeLimits limits, MemoryBudget memory) {
    this.maxTunnels = limits.maxTunnelsPerBroker();
    this.budget = new PeerBudget(memory, limits.maxConnections() + MAX_UNFINISHED);
  }

  boolean isUnused() {
    return tunnels.isEmpty()
        && enrolments == 0
        && sessions == 0
        && open.isEmpty()
        && waiting.isEmpty()
        && budget.connections() == 0;
  }

  /// Counts a tunnel.
  ///
  /// @return false if the broker has too many
  boolean add(Guest guest) {
    if (!guest.credentials.enrols()) {
      return !hasAllTunnels() && tunnels.add(guest);
    }
    boolean hasRoom = enrolments < MAX_ENROLMENT_TUNNELS;
    enrolments += hasRoom ? 1 : 0;
    return hasRoom;
  }

  void remove(Guest guest) {
    enrolments -= guest.credentials.enrols() ? 1 : 0;
    tunnels.remove(guest);
  }

  private boolean hasAllTunnels() {
    if (tunnels.size() < maxTunnels) {
      return false;
    }
    return tunnels.size() >= TOTAL_FACTOR * maxTunnels
        || tunnels.stream().filter(BrokerQuota::takesCallers).count() >= maxTunnels;
  }

  private static boolean takesCallers(Guest guest) {
    return guest.tunnel() instanceof SharedBridgeTunnel shared
        ? !shared.isRetiring() && !guest.link.isExpiring()
        : guest.tunnel().isIdle();
  }

  /// Counts a session. There can be twice as many as tunnels, because the sessions of a killed
  /// process stay for a while.
  ///
  /// @return false if the broker has too many
  boolean addSession() {
    boolean hasRoom = sessions < 2 * maxTunnels;
    sessions += hasRoom ? 1 : 0;
    return hasRoom;
  }

  void removeSession() {
    sessions--;
  }
}
