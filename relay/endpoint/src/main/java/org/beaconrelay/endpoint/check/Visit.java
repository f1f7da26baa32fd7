package org.beaconrelay.endpoint.check;

import java.util.List;
import org.beaconrelay.endpoint.dial.Replica;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// The result for one bridge, through one address of a relay.
///
/// @param bridge see [Line#bridge]
/// @param offer null if the check has not got that far
/// @param isAccepted whether no hop in front of the services has failed
record Visit(
    Replica replica,
    String bridge,
    boolean isAccepted,
    @Nullable ServiceOffer offer,
    List<Line> lines) {
  /// @param name as in `--listen`
  boolean offers(String name) {
    return offer != null && offer.has(name);
  }

  /// Whether callers that ask this bridge for `name` get `service`.
  boolean leadsTo(String name, String service) {
    return offer != null && offer.has(name) && offer.resolve(name).equals(service);
  }

  /// Whether the bridge has connected to the service that it has for `name`, and that is healthy.
  boolean reaches(String name) {
    return has(name, PathHop.SERVICE, Line.Status.OK)
        && !has(name, PathHop.HEALTH, Line.Status.FAIL);
  }

  /// Whether a client would also accept its certificate.
  boolean serves(String name) {
    return reaches(name) && !has(name, PathHop.SERVICE_TLS, Line.Status.FAIL);
  }

  private boolean has(String name, PathHop hop, Line.Status status) {
    return lines.stream()
        .anyMatch(
            line -> line.hop() == hop && line.status() == status && leadsTo(name, line.service()));
  }
}
