package org.beaconrelay.endpoint.simulation;

import org.beaconrelay.endpoint.bridge.plan.Credentials;

/// What a simulated endpoint shows in a handshake.
///
/// @param expiresMs in the time of the world
record SimCertificate(String subject, boolean enrols, long expiresMs) implements Credentials {
  static final long FOREVER_MS = 1L << 40;

  static SimCertificate lasting(String subject) {
    return new SimCertificate(subject, false, FOREVER_MS);
  }

  /// Each instance stands for a key of its own.
  @Override
  @SuppressWarnings("ReferenceEquality")
  public boolean hasKeyOf(Credentials other) {
    return this == other;
  }
}
