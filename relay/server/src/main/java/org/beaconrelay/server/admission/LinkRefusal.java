package org.beaconrelay.server.admission;

import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Counters;

/// The operator's limit or list that refused a link. The endpoint receives a less specific
/// [RejectReason], so that it does not learn the configuration of the relay.
public enum LinkRefusal {
  /// The relay has reached its limit on open links.
  MAX_LINKS(RejectReason.RELAY_FULL, Counter.REFUSED_MAX_LINKS),
  /// The relay has reached its limit on links that have not announced yet.
  MAX_PENDING(RejectReason.RELAY_FULL, Counter.REFUSED_MAX_PENDING),
  /// The same limit for one source address.
  MAX_PENDING_PER_ADDRESS(RejectReason.ADDRESS_LIMIT, Counter.REFUSED_MAX_PENDING_PER_ADDRESS),
  /// The source address has reached its limit on open links.
  MAX_LINKS_PER_ADDRESS(RejectReason.ADDRESS_LIMIT, Counter.REFUSED_MAX_LINKS_PER_ADDRESS),
  /// The source address has opened links too fast.
  ANNOUNCE_RATE_PER_ADDRESS(RejectReason.RATE_LIMITED, Counter.REFUSED_ANNOUNCE_RATE_PER_ADDRESS),
  /// The limit on waiting links of one info_hash and role was reached, and this link was the
  /// oldest.
  MAX_WAITING_PER_HASH(RejectReason.HASH_LIMIT, Counter.REFUSED_MAX_WAITING_PER_HASH),
  /// The team of the info_hash has reached its limit on links.
  MAX_LINKS_OF_TEAM(RejectReason.RELAY_FULL, Counter.REFUSED_MAX_LINKS_OF_TEAM),
  /// The info_hash is not on the operator's list.
  ALLOW_HASH_FILE(RejectReason.NOT_ALLOWED, Counter.REFUSED_ALLOW_HASH_FILE),
  /// The source address is not on the list of allowed addresses.
  ALLOW_FROM(RejectReason.NOT_ALLOWED, Counter.REFUSED_ALLOW_FROM),
  /// The source address is on the list of denied addresses.
  DENY_FROM(RejectReason.NOT_ALLOWED, Counter.REFUSED_DENY_FROM),
  /// The link has to begin with a PROXY header and does not.
  PROXY_PROTOCOL_FROM(RejectReason.MALFORMED, Counter.REFUSED_PROXY_PROTOCOL_FROM);

  private final RejectReason reason;
  private final Counter counter;

  LinkRefusal(RejectReason reason, Counter counter) {
    this.reason = reason;
    this.counter = counter;
  }

  /// The counter of links refused for this reason.
  public Counter counter() {
    return counter;
  }

  /// Counts a refused link.
  ///
  /// @return the reason that the endpoint receives
  public RejectReason countedBy(Counters<Counter> counters) {
    counters.increment(counter);
    return reason;
  }
}
