package org.beaconrelay.endpoint.tunnel;

/// The broker's end of a tunnel that carries one connection after the other.
///
/// **Thread:** any.
public interface SingleTunnel {
  /// Connects a caller. If the tunnel is closing, it returns the call to its owner.
  void begin(Call call);

  /// Finds out whether the bridge still answers, and whether a certificate expires soon.
  void check();

  /// Ends the tunnel after its current connection.
  void retire();
}
