package org.beaconrelay.endpoint;

import org.beaconrelay.endpoint.machine.TunnelVersion;

/// The newest protocol of each end. They speak the older one of the two.
enum Versions {
  NEWEST(TunnelVersion.NEWEST, TunnelVersion.NEWEST),
  BRIDGE_V2(TunnelVersion.V2, TunnelVersion.NEWEST),
  BRIDGE_V1(TunnelVersion.V1, TunnelVersion.NEWEST),
  BROKER_V1(TunnelVersion.NEWEST, TunnelVersion.V1);

  final TunnelVersion bridge;
  final TunnelVersion broker;

  Versions(TunnelVersion bridge, TunnelVersion broker) {
    this.bridge = bridge;
    this.broker = broker;
  }

  boolean share() {
    return bridge.isShared() && broker.isShared();
  }
}
