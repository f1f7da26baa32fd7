package org.beaconrelay.endpoint.bridge.plan;

import org.beaconrelay.endpoint.session.RefuseReason;

/// Why a bridge did not make a connection, for its operator. The broker learns less.
public enum Refusal {
  /// The broker may not use this service.
  NOT_ALLOWED(RefuseReason.UNKNOWN_SERVICE),
  /// The broker may open no connection at the moment.
  NO_ACCESS(RefuseReason.NOT_ALLOWED),
  NO_SUCH_SERVICE(RefuseReason.UNKNOWN_SERVICE),
  UNREACHABLE(RefuseReason.SERVICE_UNREACHABLE),
  TOO_MANY(RefuseReason.TOO_MANY_CONNECTIONS),
  STOPPING(RefuseReason.NOT_ALLOWED);

  final RefuseReason told;

  Refusal(RefuseReason told) {
    this.told = told;
  }
}
