package org.beaconrelay.endpoint;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.session.PeerBudget;
import org.beaconrelay.endpoint.tunnel.AcceptedTunnel;
import org.beaconrelay.endpoint.tunnel.SharedBridgeTunnel;
import org.jspecify.annotations.Nullable;

/// What one broker has of a bridge, so that it cannot keep others out. All processes whose
/// certificates have the same subject count as one broker.
///
/// **Thread:** any.
final class BrokerQuota {
  static final String ADVICE =
      "Raise --max-tunnels-per-broker if many processes share its identity";

  /// Tunnels for enrolment count separately, because anyone with the invitation can open them.
  static final int MAX_ENROLMENT_TUNNELS = 64;

  /// Connections without a socket: they wait for one, or the broker has not confirmed their end.
  private static final int MAX_UNFINISHED = 4 * ConnectionLimit.MAX_WAITING;

  /// The fraction of the connections that a broker has to leave to others.
  private static final int RESERVE_DIVISOR = 10;

  /// Tunnels that take no further caller have a higher limit: a retiring one ends only when its
  /// successor is there, and a broker that cannot share tunnels needs one for each connection.
  private static final int TOTAL_FACTOR = 3;

  /// The room for one connection.
  ///
  /// @param isBorrowed whether it is part of the reserve for other brokers
  /// @param leave gives it back
  record Room(boolean isBorrowed, Runnable leave) {}

  private final int maxTunnels;
  private final PeerBudget budget;
  private final ConnectionLimit share;
  private final BooleanSupplier hasRivals;
  private final Set<AcceptedTunnel> tunnels = ConcurrentHashMap.newKeySet();
  private final Set<AcceptedTunnel> enrolments = ConcurrentHashMap.newKeySet();
  private final AtomicInteger sessions = new AtomicInteger();

  /// @param maxConnections of the whole bridge
  /// @param hasRivals whether other brokers are connected
  BrokerQuota(
      int maxTunnels,
      int maxConnections,
      MemoryBudget memory,
      BooleanSupplier hasRivals,
      EventRecord events) {
    this.maxTunnels = maxTunnels;
    this.budget = new PeerBudget(memory, maxConnections + MAX_UNFINISHED);
    this.share =
        new ConnectionLimit(
            maxConnections - maxConnections / RESERVE_DIVISOR,
            ServiceConnector.WAIT_TIMEOUT,
            events);
    this.hasRivals = hasRivals;
  }

  PeerBudget budget() {
    return budget;
  }

  Stream<AcceptedTunnel> tunnels() {
    return Stream.concat(tunnels.stream(), enrolments.stream());
  }

  boolean isUnused() {
    return tunnels.isEmpty()
        && enrolments.isEmpty()
        && sessions.get() == 0
        && budget.connections() == 0;
  }

  /// Counts a tunnel until it is closed.
  ///
  /// @return false if the broker has too many
  synchronized boolean add(AcceptedTunnel tunnel, boolean enrols) {
    if (enrols ? enrolments.size() >= MAX_ENROLMENT_TUNNELS : hasAllTunnels()) {
      return false;
    }
    Set<AcceptedTunnel> kind = enrols ? enrolments : tunnels;
    kind.add(tunnel);
    tunnel.channel().closeFuture().addListener(_ -> kind.remove(tunnel));
    tunnel.chargeTo(budget);
    return true;
  }

  private boolean hasAllTunnels() {
    if (tunnels.size() < maxTunnels) {
      return false;
    }
    return tunnels.size() >= TOTAL_FACTOR * maxTunnels
        || tunnels.stream().filter(BrokerQuota::takesCallers).count() >= maxTunnels;
  }

  private static boolean takesCallers(AcceptedTunnel tunnel) {
    return tunnel instanceof SharedBridgeTunnel shared
        ? !shared.isRetiring() && !EndToEndTls.isExpiring(shared.channel())
        : tunnel.isIdle();
  }

  /// Counts a session. There can be twice as many as tunnels, because the sessions of a killed
  /// process stay for a while.
  ///
  /// @return false if the broker has too many
  boolean addSession() {
    int most = 2 * maxTunnels;
    return sessions.getAndUpdate(count -> Math.min(count + 1, most)) < most;
  }

  void removeSession() {
    sessions.decrementAndGet();
  }

  /// Waits until both the broker's share and the bridge have room for a connection. Blocks.
  ///
  /// @return null if there is none
  @Nullable Room enter(ConnectionLimit bridge) throws InterruptedException {
    boolean hasShare = hasRivals.getAsBoolean();
    if (hasShare && share.enter() != null) {
      return null;
    }
    if (bridge.enter() != null) {
      if (hasShare) {
        share.leave();
      }
      return null;
    }
    if (!hasShare && !share.tryEnter()) {
      return new Room(true, bridge::leave);
    }
    return new Room(
        false,
        () -> {
          share.leave();
          bridge.leave();
        });
  }
}
