package org.beaconrelay.simulation;

import org.beaconrelay.machines.bridge.Credentials;

/// The certificate that a simulated endpoint shows in a handshake.
///
/// @param expiresMs in the time of the world
record SimCertificate(String subject, boolean enrols, long expiresMs, Object key)
    implements Credentials {
  static final long FOREVER_MS = 1L << 40;

  /// With a new key.
  SimCertificate(String subject, boolean enrols, long expiresMs) {
    this(subject, enrols, expiresMs, new Object());
  }

  static SimCertificate lasting(String subject) {
    return new SimCertificate(subject, false, FOREVER_MS);
  }
}
