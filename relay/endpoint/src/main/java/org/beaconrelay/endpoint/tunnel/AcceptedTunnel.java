package org.beaconrelay.endpoint.tunnel;

import org.beaconrelay.endpoint.machine.Socket;
import org.beaconrelay.endpoint.session.PeerBudget;
import org.jspecify.annotations.Nullable;

/// The bridge's end of a tunnel, of either version of the protocol.
///
/// **Thread:** any.
public interface AcceptedTunnel {
  Socket socket();

  /// Counts what waits in this tunnel towards the budget of the broker.
  void chargeTo(PeerBudget broker);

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

  /// Whether it carries no connection. On another loop than its own, this is an estimate.
  boolean isIdle();

  /// Why it has ended, if there was a problem.
  @Nullable Throwable failure();
}
