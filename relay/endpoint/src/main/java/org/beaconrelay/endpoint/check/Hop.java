package org.beaconrelay.endpoint.check;

import java.util.Locale;

/// What a line of the check tests, in the order of the path.
public enum Hop {
  CONFIGURATION,
  CERTIFICATE,
  NAME,
  PROXY,
  TCP,
  OUTER_TLS,
  PROOF,
  PAIRING,
  END_TO_END,
  ACCESS,
  ENROLMENT,
  OFFER,
  SERVICE,
  SERVICE_TLS,
  HEALTH,
  STORE,
  LIST_AGE,
  PROCESS,
  ANSWERS;

  /// Its name in the output, such as `outer-tls`.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
