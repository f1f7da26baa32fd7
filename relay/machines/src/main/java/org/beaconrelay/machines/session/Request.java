package org.beaconrelay.machines.session;

/// A caller's request to a bridge: the service name and the caller's address. Each OPEN repeats it.
public interface Request {
  /// For the connections of a bridge, which sends no OPEN.
  Request NONE = _ -> new byte[0];

  /// The bytes depend on the tunnel, because each tunnel of a session has its own offer of
  /// services.
  byte[] encodeFor(SessionTunnel.Carrier tunnel);
}
