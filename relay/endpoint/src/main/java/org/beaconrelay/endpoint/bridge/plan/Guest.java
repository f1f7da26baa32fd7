package org.beaconrelay.endpoint.bridge.plan;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.tunnel.AcceptedTunnel;
import org.beaconrelay.endpoint.tunnel.Answer;
import org.beaconrelay.endpoint.tunnel.DeniedException;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.endpoint.tunnel.v2.SecuredLink;
import org.beaconrelay.endpoint.tunnel.v2.SharedBridgeTunnel;
import org.jspecify.annotations.Nullable;

/// The access that the certificate of one tunnel gives to the services of a bridge. It takes the
/// requests of that tunnel, and the answers of the rules.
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

  /// What its operator calls it; empty if it has no name.
  String name = "";

  /// The services that it may use.
  ServiceOffer services = new ServiceOffer(List.of());

  @Nullable AcceptedTunnel tunnel;
  @Nullable BrokerQuota quota;

  /// Null until the broker's HELLO.
  Sessions.@Nullable Row session;

  /// Whether the rules were asked, and have not answered yet.
  boolean isBeingChecked;

  /// The rounds of checks since the last answer. This is no clock, so that a process that was
  /// suspended gets the time to check again.
  int uncheckedRounds;

  /// Its requests on their way to the plan. A broker that resets each at once has no other limit.
  private final AtomicInteger undecided = new AtomicInteger();

  Guest(BridgePlan plan, SecuredLink link, int authority, Credentials credentials) {
    this.plan = plan;
    this.link = link;
    this.authority = authority;
    this.credentials = credentials;
  }

  public Credentials credentials() {
    return credentials;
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
        wanted -> plan.post(() -> plan.sessions.onHello(this, wanted)));
  }

  /// The broker wants a connection.
  ///
  /// @param loop that of the tunnel
  /// @param isAfterStop whether the broker has confirmed that the bridge stops
  public void connect(OpenRequest request, boolean isAfterStop, Loop loop, Answer answer) {
    if (undecided.incrementAndGet() > plan.limits.maxConnections() + BrokerQuota.MAX_UNFINISHED) {
      undecided.decrementAndGet();
      plan.refuse(loop, answer, RefuseReason.TOO_MANY_CONNECTIONS);
      return;
    }
    plan.loop.execute(
        () -> {
          undecided.decrementAndGet();
          plan.onOpen(this, request, isAfterStop, loop, answer);
        });
  }

  /// The rules allow the broker.
  ///
  /// @param brokerName empty if it has no name
  /// @param allowed the services that it may use; empty for all
  public void onAllowed(String brokerName, Set<String> allowed) {
    plan.loop.execute(() -> plan.guests.onAllowed(this, brokerName, allowed));
  }

  public void onDenied(DeniedException denial) {
    plan.post(() -> plan.guests.onDenied(this, denial));
  }

  /// The rules could not be read.
  public void onCheckFailed(String why) {
    plan.post(() -> plan.guests.onCheckFailed(this, why));
  }

  /// How messages name it.
  @Override
  public String toString() {
    return name.isEmpty() ? "a broker" : "broker " + name;
  }
}
