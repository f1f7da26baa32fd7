package org.beaconrelay.endpoint.tunnel;

import io.netty.channel.Channel;
import org.beaconrelay.endpoint.session.PeerBudget;
import org.jspecify.annotations.Nullable;

/// The bridge's end of a tunnel, of either version of the protocol. Any thread may call its
/// methods.
public sealed interface AcceptedTunnel permits BridgeTunnel, SharedBridgeTunnel {
  Channel channel();

  /// Tells the broker that it is accepted, and what it can reach.
  void offer(ServiceOffer offer);

  /// Ends the tunnel with its connections, and tells the broker why.
  void deny(DenyReason reason);

  /// Takes no further connections, because the bridge stops.
  void stop();

  /// Lets further connections use another tunnel, and the open ones if they can move.
  ///
  /// @param relayStops whether this is because the relay stops
  void retire(boolean relayStops);

  /// Counts what waits in this tunnel towards the budget of the broker.
  void chargeTo(PeerBudget broker);

  /// Whether it carries no connection. On another thread than its own, this is an estimate.
  boolean isIdle();

  /// Closes the link with a reset.
  void reset();

  /// Why it has ended, if there was a problem.
  @Nullable Throwable failure();
}
