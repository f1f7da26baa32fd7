package org.beaconrelay.machines.bridge;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.function.Function;
import org.beaconrelay.machines.Route;
import org.beaconrelay.machines.tunnel.AcceptedTunnel;
import org.beaconrelay.machines.tunnel.BridgeTunnel;
import org.beaconrelay.machines.tunnel.SecuredLink;
import org.beaconrelay.machines.tunnel.Tunnel;
import org.beaconrelay.protocol.BridgeTag;
import org.jspecify.annotations.Nullable;

/// The state of one link that a bridge keeps waiting at a relay, from its dial until it carries a
/// tunnel. The code that dials the link reports each step here.
///
/// | state | leads to | when |
/// |---|---|---|
/// | DIALLING | WAITING | the relay sends WAITING |
/// | DIALLING, WAITING | PAIRED | the relay sends PAIRED |
/// | PAIRED | SECURING | the pool has room for another handshake |
/// | SECURING | DONE | the handshake succeeds or fails |
/// | DIALLING, WAITING | DONE | the link fails |
/// | any | DONE | the pool closes the link |
///
/// **Thread:** any, except where a method says otherwise. Its fields belong to the loop of the
/// plan.
public final class WaitingLink {
  /// The states of the table above.
  enum State {
    /// The link holds one of the pool's permits.
    DIALLING,
    WAITING,
    /// The link waits until fewer than [LinkPool#MAX_UNPROVED] handshakes run.
    PAIRED,
    SECURING,
    /// The link carries a tunnel, or is closed.
    DONE
  }

  private final LinkPool pool;
  final LinkPool.Slot slot;
  final long startMs;

  State state = State.DIALLING;

  /// When the relay has sent WAITING.
  long waitingMs;

  long pairedMs;

  BridgeCommands.@Nullable Dialling dialling;

  WaitingLink(LinkPool pool, LinkPool.Slot slot, long startMs) {
    this.pool = pool;
    this.slot = slot;
    this.startMs = startMs;
  }

  public Route route() {
    return pool.route;
  }

  /// The tag that the link announces.
  public BridgeTag tag() {
    return BridgeTag.of(pool.limits.tag());
  }

  /// The index of its bridge CA.
  public int authority() {
    return pool.authority;
  }

  /// Whether this link must notice within ten seconds that the path to the relay is dead. One link
  /// does so for its whole pool.
  public boolean probes() {
    return slot.probes;
  }

  /// The relay has no broker yet.
  public void onWaiting() {
    pool.loop.execute(() -> pool.onWaiting(this));
  }

  public void onPaired() {
    pool.loop.execute(() -> pool.onPaired(this));
  }

  /// The link has ended before it was paired.
  public void onFailure(IOException problem) {
    pool.loop.execute(() -> pool.onFailure(this, problem));
  }

  /// @param hasLinkEnded false if this bridge has ended the handshake
  public void onHandshakeFailed(boolean hasLinkEnded, String why) {
    String problem =
        (hasLinkEnded ? "the handshake with a broker did not finish: " : LinkPool.REJECTED) + why;
    pool.loop.execute(() -> pool.onHandshakeFailed(this, problem));
  }

  /// The handshake has proved a broker that may carry connections. Call it on the loop of the link.
  ///
  /// @return the tunnel, which must get the events of the socket
  public Tunnel onTunnel(SecuredLink link, Credentials broker) {
    TunnelPeer peer = pool.owner.newPeer(link, authority(), broker);
    BridgeTunnel tunnel = pool.newTunnel(peer);
    admit(peer, tunnel);
    return tunnel;
  }

  /// The broker has shown an enrolment certificate. Call it on the loop of the link.
  ///
  /// @param newTunnel creates the tunnel, for the peer that it gets
  public <T extends AcceptedTunnel> T onEnrolment(
      SecuredLink link, Credentials broker, Function<TunnelPeer, T> newTunnel) {
    TunnelPeer peer = pool.owner.newPeer(link, authority(), broker);
    T tunnel = newTunnel.apply(peer);
    admit(peer, tunnel);
    return tunnel;
  }

  private void admit(TunnelPeer peer, AcceptedTunnel tunnel) {
    pool.loop.execute(
        () -> {
          pool.onSecured(this);
          pool.owner.onTunnel(peer, tunnel);
        });
  }

  void close() {
    state = State.DONE;
    requireNonNull(dialling).close();
  }
}
