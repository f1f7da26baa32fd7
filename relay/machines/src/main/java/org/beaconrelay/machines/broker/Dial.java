package org.beaconrelay.machines.broker;

import java.io.IOException;
import java.util.function.Consumer;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.Route;
import org.beaconrelay.machines.tunnel.SecuredLink;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.beaconrelay.machines.tunnel.Tunnel;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;
import org.jspecify.annotations.Nullable;

/// One attempt of a broker to open a tunnel, or to get the list of bridges, through one address of
/// a relay. The code that dials reports each step here.
///
/// | state | leads to | when |
/// |---|---|---|
/// | CONNECTING | ANNOUNCING | the TCP connection is established |
/// | ANNOUNCING | WAITING | the relay sends WAITING |
/// | ANNOUNCING, WAITING | GREETING | the relay sends PAIRED |
/// | ANNOUNCING | its end | the relay sends the list of bridges |
/// | GREETING | its end | the bridge accepts or refuses the broker |
/// | any | its end | the link fails, or [Dials] cancels the dial |
///
/// **Thread:** any, except where a method says otherwise. Its fields belong to the loop of the
/// plan.
public final class Dial {
  /// The event loop on which the tunnel of a dial will run.
  interface Host {
    /// Any thread.
    Loop loop();

    /// See [Dial#onTunnel].
    Tunnel greet(Dial dial, SecuredLink link, Consumer<ServiceOffer> onAccepted, Runnable onParked);
  }

  /// The reason for a dial, which decides its priority.
  enum Purpose {
    /// Callers or connections of an event loop need a tunnel.
    URGENT("a tunnel is missing"),
    /// An event loop wants a tunnel to a further bridge.
    FURTHER("it has no tunnel to this bridge"),
    /// An event loop has a tunnel to a bridge, and wants one through another relay.
    SPARE("it wants a tunnel through a second relay"),
    /// An event loop has its tunnels to a bridge, but another relay may be much nearer.
    NEARER("it looks for a nearer relay"),
    /// The broker wants a tunnel for its enrolment certificate.
    ENROL("it needs a certificate"),
    /// The broker asks which bridges wait, and wants no tunnel.
    LIST("it looks for further bridges");

    /// Why the broker dials, for the debug log.
    final String reason;

    Purpose(String reason) {
      this.reason = reason;
    }

    /// Whether a second tunnel through the same route would be of no use.
    boolean needsOtherRoute() {
      return this == SPARE || this == NEARER;
    }

    /// Whether no caller or connection waits for the dial.
    boolean isBackground() {
      return this != URGENT && this != ENROL;
    }
  }

  /// The steps of the table above.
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
  private final Host host;
  private final long waitMs;

  final Purpose purpose;

  /// The bridge that the broker wants.
  final BridgeTag target;

  /// The tag of the bridge that has answered.
  int metTag;

  /// Whether a bridge has proved itself, and then has not accepted the broker.
  boolean isRefused;

  State state = State.CONNECTING;

  long startMs;

  /// When the dial entered its current state.
  long sinceMs;

  /// After this time, another route is dialled in parallel.
  long headStartEndMs;

  /// After this time, the dial is cancelled if it is no longer needed.
  long overdueMs;

  private volatile long greetingMs;

  /// Whether a caller was refused while this dial ran. If the dial then fails, the operator is told
  /// why.
  boolean hasOutlastedCaller;

  /// When the dial began to wait for a bridge.
  long waitingMs;

  /// Whether it began to wait behind many other brokers. Then a bridge may run, and be busy.
  boolean isQueued;

  BrokerCommands.@Nullable Dialling dialling;

  Dial(Dials dials, Route route, Host host, long waitMs, Purpose purpose, BridgeTag target) {
    this.target = target;
    this.dials = dials;
    this.route = route;
    this.host = host;
    this.waitMs = waitMs;
    this.purpose = purpose;
  }

  public Route route() {
    return route;
  }

  /// The tag that the link announces. With [BridgeTag#LIST], the result must go to [#onListed] or
  /// [#onFailure].
  public BridgeTag tag() {
    return target;
  }

  boolean isFor(Host loop, BridgeTag bridge) {
    return host.equals(loop) && target.equals(bridge);
  }

  /// Whether another bridge has answered than the one that the broker wants.
  boolean hasMissed() {
    return target.kind() == BridgeTag.Kind.VALUE && target.value() != metTag;
  }

  /// Whether it waits behind many other brokers.
  boolean queues() {
    return isQueued && state == State.WAITING;
  }

  /// Whether other brokers may be the reason why it has no tunnel yet.
  boolean mayBeHeldUp() {
    return state == State.WAITING ? isQueued : state != State.CONNECTING;
  }

  /// A minimum for the timeouts of the end-to-end handshake and of the bridge's HELLO.
  public long greetingMs() {
    return greetingMs;
  }

  /// The loop for the link.
  public Loop loop() {
    return host.loop();
  }

  /// How long the link may wait for a bridge.
  public long waitMs() {
    return waitMs;
  }

  Host host() {
    return host;
  }

  /// Begins a step, and sets its deadlines. On the loop of the plan.
  void enter(State next, DialTimeouts timeouts, long nowMs) {
    state = next;
    sinceMs = nowMs;
    greetingMs = timeouts.greetingMs(isQueued, nowMs);
    // Without a queue, the bridge is not at this relay. So waiting begins no new head start.
    if (next != State.WAITING || isQueued) {
      headStartEndMs = nowMs + timeouts.headStartMs(next, isQueued, nowMs);
    }
    if (next == State.WAITING) {
      waitingMs = nowMs;
    } else {
      overdueMs = headStartEndMs;
    }
  }

  public void onConnected() {
    dials.post(() -> dials.onStep(this, State.ANNOUNCING));
  }

  /// @param queued whether many other brokers wait at the relay
  public void onWaiting(boolean queued) {
    dials.post(
        () -> {
          isQueued = queued;
          dials.onStep(this, State.WAITING);
        });
  }

  public void onPaired() {
    dials.post(() -> dials.onStep(this, State.GREETING));
  }

  public void onListed(BridgeList list) {
    dials.post(() -> dials.onListed(this, list));
  }

  /// @param problem its message is for the operator
  public void onFailure(IOException problem) {
    dials.post(() -> dials.onFailure(this, problem));
  }

  /// The end-to-end handshake has succeeded. Call it on [#loop], and report nothing more.
  ///
  /// @param onAccepted runs when the bridge has accepted the broker, or answers again
  /// @param onParked runs when the tunnel counts as lost, although its socket stays open
  /// @return the tunnel, which must get the events of the socket
  public Tunnel onTunnel(SecuredLink link, Consumer<ServiceOffer> onAccepted, Runnable onParked) {
    return host.greet(this, link, onAccepted, onParked);
  }

  /// The name for the debug log.
  @Override
  public String toString() {
    String wanted;
    if (purpose == Purpose.LIST) {
      wanted = "a list of bridges";
    } else {
      wanted = target.equals(BridgeTag.NONE) ? "any bridge" : KnownBridges.nameOf(target.value());
    }
    return route.name() + " for " + wanted;
  }

  void onGreeted(int tag) {
    dials.post(
        () -> {
          metTag = tag;
          dials.onSuccess(this);
        });
  }

  /// @param tag of the bridge, if it has told it
  void onRefused(int tag, IOException problem) {
    dials.post(
        () -> {
          metTag = tag;
          isRefused = true;
          dials.onFailure(this, problem);
        });
  }
}
