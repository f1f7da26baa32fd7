package org.beaconrelay.endpoint.broker.plan;

import static java.util.Objects.requireNonNull;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;

/// What a broker knows about the service of its listeners without a name.
///
/// A bridge answers an empty name with its only service, whichever that is. Once any bridge has
/// marked a default service, these listeners get only services without a name. The port may differ,
/// because the operator can move the service.
///
/// **Thread:** any.
public final class DefaultService {
  /// @param name the latest that a bridge has marked; empty before the first
  /// @param namedLikePorts names that an operator has given, although they look like a port
  private record Known(String name, Set<String> namedLikePorts) {
    Known with(ServiceOffer marked) {
      Set<String> named = new HashSet<>(namedLikePorts); // bounded by the pattern
      marked.names().stream().filter(ServiceOffer::isPort).forEach(named::add);
      named.remove(marked.defaultName());
      return new Known(marked.defaultName(), named);
    }
  }

  private final AtomicReference<Known> known = new AtomicReference<>(new Known("", Set.of()));

  DefaultService() {}

  /// Call it before a caller can use the tunnel that has brought this offer.
  public void learn(ServiceOffer offer) {
    if (!offer.defaultName().isEmpty()) {
      known.updateAndGet(before -> before.with(offer));
    }
  }

  private Known known() {
    return requireNonNull(known.get());
  }

  /// Whether this bridge would answer an empty name with another service than the default one.
  public boolean isMistakenBy(ServiceOffer offer) {
    if (known().name.isEmpty() || !offer.defaultName().isEmpty() || !offer.has("")) {
      return false;
    }
    String only = offer.resolve("");
    return !only.isEmpty() && (!ServiceOffer.isPort(only) || known().namedLikePorts.contains(only));
  }

  /// Like [ServiceOffer#has], but false if the caller would get the wrong service.
  public boolean leadsTo(String service, ServiceOffer offer) {
    return offer.has(service) && !(service.isEmpty() && isMistakenBy(offer));
  }

  /// The request to send to a bridge. One that would mistake it gets the name of the default
  /// service, so that it refuses the caller and logs why.
  public OpenRequest requestFor(OpenRequest request, ServiceOffer offer) {
    return request.service().isEmpty() && isMistakenBy(offer)
        ? new OpenRequest(known().name, request.caller())
        : request;
  }

  /// The message for an offer for which [#isMistakenBy] is true.
  public String explain(ServiceOffer offer) {
    return ("a --listen without a name means the default service %s, but a bridge offers only %s,"
            + " and gets none of its callers. Give that bridge a --service without a name, or write"
            + " --listen ADDRESS=NAME. If it is the same service, restart this broker")
        .formatted(known().name, offer);
  }
}
