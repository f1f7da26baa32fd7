package org.beaconrelay.endpoint.machine;

/// One way to a relay. Routes are equal if the same was dialled: behind a proxy, all relays have
/// the same remote address.
public interface Route {
  /// How messages name it, such as `relay relay.example.com:443 (192.0.2.1)`.
  String name();
}
