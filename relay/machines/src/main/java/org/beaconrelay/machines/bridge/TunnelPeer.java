package org.beaconrelay.machines.bridge;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.tunnel.AcceptedTunnel;
import org.beaconrelay.machines.tunnel.BridgeNotice;
import org.beaconrelay.machines.tunnel.BridgeTunnel;
import org.beaconrelay.machines.tunnel.ConnectCallback;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.FleetNotice;
import org.beaconrelay.machines.tunnel.OpenRequest;
import org.beaconrelay.machines.tunnel.SecuredLink;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.beaconrelay.machines.tunnel.SessionId;
import org.jspecify.annotations.Nullable;

/// The bridge's record of one tunnel and of the broker at its other end: certificate, access
/// rights, quota and session. A broker with two tunnels has two of these. It passes the tunnel's
/// requests, and the results of access checks, to the loop of the plan.
///
/// **Thread:** any. Its fields belong to the loop of the plan.
public final class TunnelPeer {
  /// A broker's request (OPEN) for a connection to a service.
  ///
  /// @param loop the loop of its tunnel
  record Request(TunnelPeer peer, OpenRequest open, Loop loop, ConnectCallback answer) {
    /// The name of the service in the bridge's offer. The broker must have access to it.
    String service() {
      return peer.access.services().resolve(open.service());
    }
  }

  final SecuredLink link;
  final int authority;
  final BrokerAccess access;
  private final Credentials credentials;
  private final Loop planLoop;
  private final BridgePlan.PeerEvents owner;

  /// The notices that the broker was sent last.
  BridgeNotice notice = BridgeNotice.NONE;

  FleetNotice fleetNotice = FleetNotice.NONE;

  @Nullable AcceptedTunnel tunnel;
  @Nullable BrokerQuota quota;

  /// Whether the tunnel is in the reserve of the [TunnelLimit]: see
  /// [BrokerQuota#borrowFromReserve].
  boolean isInReserve;

  /// Whether [OutdatedTunnels] has retired it.
  boolean isRetired;

  /// Null until the broker's HELLO.
  Sessions.@Nullable Row session;

  /// The requests that are queued for the plan's loop. Nothing else limits a broker that resets
  /// each connection at once.
  private final AtomicInteger undecided = new AtomicInteger();

  private final IntSupplier maxUndecided;

  /// Whether [#onRoomElsewhere] is queued for the plan's loop. At most one is, so that a broker
  /// cannot flood that loop.
  private final AtomicBoolean isWithdrawing = new AtomicBoolean();

  /// @param table the services that the bridge has at the moment
  /// @param maxUndecided see [ConnectionQueue#maxOfOneBroker]
  TunnelPeer(
      SecuredLink link,
      int authority,
      Credentials credentials,
      Supplier<ServiceTable<?>> table,
      IntSupplier maxUndecided,
      BridgeLimits limits,
      Loop planLoop,
      BridgePlan.PeerEvents owner) {
    this.link = link;
    this.authority = authority;
    this.credentials = credentials;
    this.access = new BrokerAccess(link, authority, credentials, table, limits.revokes());
    this.maxUndecided = maxUndecided;
    this.planLoop = planLoop;
    this.owner = owner;
  }

  public Credentials credentials() {
    return credentials;
  }

  /// Empty if the broker has no name, or was never admitted.
  public String name() {
    return access.name();
  }

  public boolean isAdmitted() {
    return access.isAdmitted();
  }

  AcceptedTunnel tunnel() {
    return requireNonNull(tunnel);
  }

  BrokerQuota quota() {
    return requireNonNull(quota);
  }

  /// The current key of the broker's process, from the session's newest tunnel, because a renewal
  /// changes it.
  Object key() {
    return newest().credentials.key();
  }

  /// The peer of the newest tunnel in this one's session; itself if it has no session.
  TunnelPeer newest() {
    return session == null ? this : session.peer;
  }

  /// Whether the tunnel takes no further callers.
  boolean isAboutToEnd() {
    return link.isExpiring() || (tunnel instanceof BridgeTunnel carrier && carrier.isRetiring());
  }

  /// Closes the link after what was written.
  void close() {
    link.socket().execute(link.socket()::close);
  }

  void reset() {
    link.socket().execute(link.socket()::reset);
  }

  // ---- from the tunnel

  void onHello(List<SessionId> wanted) {
    planLoop.execute(() -> owner.onHello(this, wanted));
  }

  /// The broker wants a connection.
  ///
  /// @param loop the loop of the tunnel
  /// @param isAfterStop whether the broker has confirmed the bridge's STOP, or the time for that is
  ///   up
  public void connect(OpenRequest open, boolean isAfterStop, Loop loop, ConnectCallback answer) {
    Request request = new Request(this, open, loop, answer);
    if (undecided.incrementAndGet() > maxUndecided.getAsInt()) {
      undecided.decrementAndGet();
      owner.onFlood(request);
      return;
    }
    planLoop.execute(
        () -> {
          undecided.decrementAndGet();
          owner.onOpen(request, isAfterStop);
        });
  }

  void onRoomElsewhere(ServiceOffer of) {
    if (isWithdrawing.compareAndSet(false, true)) {
      planLoop.execute(
          () -> {
            isWithdrawing.set(false);
            owner.onRoomElsewhere(this, of);
          });
    }
  }

  // ---- from the access rules

  /// The access rules allow the broker.
  ///
  /// @param brokerName empty if it has no name
  public void onAllowed(String brokerName, ServiceRights rights) {
    planLoop.execute(() -> owner.onAllowed(this, brokerName, rights));
  }

  public void onDenied(DeniedException denial) {
    planLoop.execute(() -> owner.onDenied(this, denial));
  }

  /// The access rules could not be read.
  public void onCheckFailed(String why) {
    planLoop.execute(() -> owner.onCheckFailed(this, why));
  }

  /// The name for messages.
  @Override
  public String toString() {
    return access.toString();
  }
}
