package org.beaconrelay.endpoint.session;

/// Decides whether a large transfer gets a tunnel of its own. By default, none does.
///
/// **Thread:** the loop of its session.
interface LargeTransfers {
  /// A [CongestionWindow] fills the path, so a further tunnel would gain nothing.
  LargeTransfers IN_SHARED_TUNNELS = new LargeTransfers() {};

  /// Looks for large transfers. Call it every second.
  default void find() {}

  /// Whether a large transfer waits for a tunnel of its own.
  default boolean wantsTunnel() {
    return false;
  }

  /// The session has got a tunnel, and has another one for all connections.
  default void onSpareTunnel(SessionTunnel tunnel) {}

  /// Whether a large transfer has this tunnel for itself.
  default boolean isDedicated(SessionTunnel tunnel) {
    return false;
  }
}
