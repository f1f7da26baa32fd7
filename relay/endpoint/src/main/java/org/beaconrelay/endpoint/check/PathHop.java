package org.beaconrelay.endpoint.check;

import org.beaconrelay.base.text.Enums;

/// A step of the path that a line of the report tests. The constants are in the order of the path.
public enum PathHop {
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
    return Enums.word(this).replace('_', '-');
  }
}
