package org.beaconrelay.endpoint.session;

/// Limits the DATA that is on its way in a tunnel, so that a small request never waits behind much
/// of it. The buffers of the relay and of the kernel could hold many seconds of it.
///
/// **Thread:** the loop of its tunnel.
public sealed interface InFlightLimit permits FixedLimit, CongestionWindow {
  /// A connection wants to send. Returns how many bytes it may; 0 if the tunnel has to wait.
  ///
  /// @param isAlone whether the tunnel carries only one connection
  int nextTurnBytes(boolean isAlone);

  /// @param needsConfirm whether the connection is short of memory for unconfirmed data
  void onSent(int bytes, boolean needsConfirm);

  /// No more is sent at the moment.
  default void onPause() {}
}
