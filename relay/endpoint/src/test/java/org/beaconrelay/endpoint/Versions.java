package org.beaconrelay.endpoint;

/// Which ends know `beacon-tunnel/2`. If one does not, they speak `beacon-tunnel/1`.
enum Versions {
  BOTH_SHARE,
  EARLIER_BRIDGE,
  EARLIER_BROKER;

  boolean share() {
    return this == BOTH_SHARE;
  }
}
