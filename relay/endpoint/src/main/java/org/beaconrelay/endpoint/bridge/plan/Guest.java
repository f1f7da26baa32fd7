package org.beaconrelay.endpoint.bridge.plan;

import static java.util.Objects.requireNonNull;

import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.tunnel.AcceptedTunnel;
import org.beaconrelay.endpoint.tunnel.Answer;
import org.beaconrelay.endpoint.tunnel.BridgeNotice;
import org.beaconrelay.endpoint.tunnel.DeniedException;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.endpoint.tunnel.shared.SecuredLink;
import org.beaconrelay.endpoint.tunnel.shared.SharedBridgeTunnel;
import org.jspecify.annotations.Nullable;

/// The broker at the other end of one tunnel, and the access that its certificate gives it.
/// Receives the requests of that tunnel, and the results of access checks.
///
/// | state | leads to | when |
/// |---|---|---|
/// | UNCHECKED | ADMITTED | the rules allow the broker |
/// | UNCHECKED, ADMITTED | DENIED | they deny it, or have not answered for too long |
///
/// **Thread:** any. Its fields belong to the loop of the plan.
public final class Guest {
  enum State {
    UNCHECKED,
    ADMITTED,
    DENIED
  }

  private final BridgePlan plan;
  final SecuredLink link;
  final int authority;
  final Credentials credentials;

  volatile State state = State.UNCHECKED;

  /// The broker's name; empty if it has none.
  volatile String name = "";

  /// The services that the broker may use.
  ServiceOffer services = ServiceOffer.NONE;

  /// What the broker was told last.
  BridgeNotice notice = BridgeNotice.NONE;

  @Nullable AcceptedTunnel tunnel;
  @Nullable BrokerQuota quota;

  /// Null until the broker's HELLO.
  Sessions.@Nullable Row session;

  /// Whether an access check is running.
  boolean isBeingChecked;

  /// The check intervals since the last result. Counted instead of timed, so that a process that
  /// was suspended gets time to check again.
  int uncheckedRounds;

  /// The requests that are queued for the plan's loop. Nothing else limits a broker that resets
  /// each connection at once.
  private final AtomicInteger undecided = new AtomicInteger();

  /// Whether [#onRoomElsewhere] is queued for the plan's loop, so that a broker cannot fill that.
  private final AtomicBoolean isWithdrawing = new AtomicBoolean();

  Guest(BridgePlan plan, SecuredLink link, int authority, Credentials credentials) {
    this.plan = plan;
    this.link = link;
    this.authority = authority;
    this.credentials = credentials;
  }

  public Credentials credentials() {
    return credentials;
  }

  /// Empty if the broker has no name, or was never admitted.
  public String name() {
    return name;
  }

  public boolean isAdmitted() {
    return state == State.ADMITTED;
  }

  AcceptedTunnel tunnel() {
    return requireNonNull(tunnel);
  }

  BrokerQuota quota() {
    return requireNonNull(quota);
  }

  boolean isShared() {
    return tunnel instanceof SharedBridgeTunnel;
  }

  SharedBridgeTunnel newSharedTunnel() {
    return new SharedBridgeTunnel(
        link,
        plan.events,
        plan.limits.counters(),
        plan.limits.tag(),
        wanted -> plan.post(() -> plan.sessions.onHello(this, wanted)));
  }

  /// The broker wants a connection.
  ///
  /// @param loop the loop of the tunnel
  /// @param isAfterStop whether the broker has confirmed the bridge's STOP, or the time for that is
  ///   up
  public void connect(OpenRequest request, boolean isAfterStop, Loop loop, Answer answer) {
    if (undecided.incrementAndGet() > plan.limits.maxConnections() + BrokerQuota.MAX_UNFINISHED) {
      undecided.decrementAndGet();
      plan.refuse(this, request, loop, answer, Refusal.TOO_MANY);
      return;
    }
    plan.loop.execute(
        () -> {
          undecided.decrementAndGet();
          plan.onOpen(this, request, isAfterStop, loop, answer);
        });
  }

  /// See [Rooms#withdraw].
  void onRoomElsewhere(ServiceOffer of) {
    if (isWithdrawing.compareAndSet(false, true)) {
      plan.loop.execute(
          () -> {
            isWithdrawing.set(false);
            plan.rooms.withdraw(this, of);
          });
    }
  }

  /// The access rules allow the broker.
  ///
  /// @param brokerName empty if it has no name
  /// @param allowed the services that it may use; empty for all
  public void onAllowed(String brokerName, Set<String> allowed) {
    plan.loop.execute(() -> plan.guests.onAllowed(this, brokerName, allowed));
  }

  public void onDenied(DeniedException denial) {
    plan.post(() -> plan.guests.onDenied(this, denial));
  }

  /// The access rules could not be read.
  public void onCheckFailed(String why) {
    plan.post(() -> plan.guests.onCheckFailed(this, why));
  }

  /// The name for messages.
  @Override
  public String toString() {
    return name.isEmpty() ? "a broker" : "broker " + name;
  }
}
