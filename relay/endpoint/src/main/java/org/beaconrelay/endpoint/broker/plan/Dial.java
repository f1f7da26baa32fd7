package org.beaconrelay.endpoint.broker.plan;

import java.io.IOException;
import java.util.function.Consumer;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.Route;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.endpoint.tunnel.SingleTunnel;
import org.beaconrelay.endpoint.tunnel.v2.SecuredLink;
import org.beaconrelay.endpoint.tunnel.v2.SharedTunnel;
import org.jspecify.annotations.Nullable;

/// One attempt to open a tunnel through one route. The code that dials reports each step here.
///
/// **Thread:** any, except where a method says otherwise. Its fields belong to the loop of the
/// plan.
public final class Dial {
  enum Purpose {
    /// Callers or connections of an event loop need a shared tunnel.
    URGENT,
    /// An event loop has a shared tunnel, and wants one through another relay.
    SPARE,
    /// The bridge needs a tunnel for each connection.
    SINGLE
  }

  enum State {
    CONNECTING,
    /// The relay has accepted the TCP connection.
    ANNOUNCING,
    /// The relay has no bridge yet.
    WAITING,
    /// The end-to-end handshake runs, or HELLO is in flight.
    GREETING
  }

  private final Dials dials;
  private final Route route;
  private final LoopSessions sessions;
  private final long waitMs;

  final Purpose purpose;

  State state = State.CONNECTING;

  /// After this time, another route is dialled in parallel.
  long overdueMs;

  /// Whether a caller was refused while this dial ran. If the dial then fails, the operator is told
  /// why.
  boolean hasOutlastedCaller;

  /// When the dial began to wait for a bridge.
  long waitingMs;

  BrokerCommands.@Nullable Dialling dialling;

  Dial(Dials dials, Route route, LoopSessions sessions, long waitMs, Purpose purpose) {
    this.dials = dials;
    this.route = route;
    this.sessions = sessions;
    this.waitMs = waitMs;
    this.purpose = purpose;
  }

  public Route route() {
    return route;
  }

  /// The loop for the link.
  public Loop loop() {
    return sessions.loop();
  }

  /// How long the link may wait for a bridge.
  public long waitMs() {
    return waitMs;
  }

  LoopSessions sessions() {
    return sessions;
  }

  public void onConnected() {
    dials.post(() -> dials.onStep(this, State.ANNOUNCING));
  }

  public void onWaiting() {
    dials.post(() -> dials.onStep(this, State.WAITING));
  }

  public void onPaired() {
    dials.post(() -> dials.onStep(this, State.GREETING));
  }

  /// @param problem its message is for the operator
  public void onFailure(IOException problem) {
    dials.post(() -> dials.onFailure(this, problem));
  }

  /// The handshake has selected `beacon-tunnel/1`, and the bridge has accepted the broker.
  public void onSingleTunnel(SingleTunnel tunnel) {
    dials.post(() -> dials.onSuccess(this, tunnel));
  }

  /// The handshake has selected a shared tunnel. Call it on [#loop], and report nothing more.
  ///
  /// @param onAccepted runs when the bridge has accepted the broker
  /// @return the tunnel, which must get the events of the socket
  public SharedTunnel onSharedTunnel(SecuredLink link, Consumer<ServiceOffer> onAccepted) {
    return sessions.greet(this, link, onAccepted);
  }

  void onGreeted() {
    dials.post(() -> dials.onSuccess(this, null));
  }
}
