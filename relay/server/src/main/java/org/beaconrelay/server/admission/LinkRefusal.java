package org.beaconrelay.server.admission;

import org.beaconrelay.protocol.RejectReason;

/// The operator's limit or list that refused a link. The endpoint receives a less specific
/// [RejectReason], so that it does not learn the configuration of the relay.
public enum LinkRefusal {
  /// The relay has reached its limit on open links.
  MAX_LINKS(RejectReason.RELAY_FULL),
  /// The relay has reached its limit on links that have not announced yet.
  MAX_PENDING(RejectReason.RELAY_FULL),
  /// The source address has reached its limit on links that have not announced yet.
  MAX_PENDING_PER_ADDRESS(RejectReason.ADDRESS_LIMIT),
  /// The source address has reached its limit on open links.
  MAX_LINKS_PER_ADDRESS(RejectReason.ADDRESS_LIMIT),
  /// The source address has opened links too fast.
  ANNOUNCE_RATE_PER_ADDRESS(RejectReason.RATE_LIMITED),
  /// The limit on waiting links of one info_hash and role was reached, and this link was the
  /// oldest.
  MAX_WAITING_PER_HASH(RejectReason.HASH_LIMIT),
  /// The team of the info_hash has reached its limit on links.
  MAX_LINKS_OF_TEAM(RejectReason.RELAY_FULL),
  /// The info_hash is not on the operator's list.
  ALLOW_HASH_FILE(RejectReason.NOT_ALLOWED),
  /// The source address is not on the list of allowed addresses.
  ALLOW_FROM(RejectReason.NOT_ALLOWED),
  /// The source address is on the list of denied addresses.
  DENY_FROM(RejectReason.NOT_ALLOWED),
  /// The link has to begin with a PROXY header and does not.
  PROXY_PROTOCOL_FROM(RejectReason.MALFORMED);

  private final RejectReason reason;

  LinkRefusal(RejectReason reason) {
    this.reason = reason;
  }

  /// The reason that the endpoint receives.
  public RejectReason reason() {
    return reason;
  }
}
