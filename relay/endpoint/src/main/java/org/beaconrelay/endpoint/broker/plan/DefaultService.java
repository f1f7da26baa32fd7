package org.beaconrelay.endpoint.broker.plan;

import static java.util.Objects.requireNonNull;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;

/// What a broker knows about the service of its listeners without a name.
///
/// A bridge answers an empty name with its only service, unless its list of brokers says that this
/// broker has had another one. So these listeners get only services without a name if the broker is
/// in no such list, or once any bridge has marked a default service. The port may differ, because
/// the operator can move the service.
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

  /// The name of a default service whose port is not known.
  private static final String NO_PORT = "0";

  private final AtomicReference<Known> known = new AtomicReference<>(new Known("", Set.of()));

  private final boolean isInvited;
  private volatile boolean hasMetOne;

  /// @param isInvited whether the bridges remember the services of this broker
  DefaultService(boolean isInvited) {
    this.isInvited = isInvited;
  }

  /// Call it before a caller can use the tunnel that has brought this offer.
  public void learn(ServiceOffer offer) {
    if (!offer.defaultName().isEmpty()) {
      known.updateAndGet(before -> before.with(offer));
    }
    if (leadsTo("", offer)) {
      hasMetOne = true;
    }
  }

  /// Whether any bridge has had a service for these listeners.
  public boolean hasMetOne() {
    return hasMetOne;
  }

  private Known known() {
    return requireNonNull(known.get());
  }

  /// Whether this bridge would answer an empty name with another service than the default one.
  public boolean isMistakenBy(ServiceOffer offer) {
    if ((isInvited && known().name.isEmpty()) || !offer.defaultName().isEmpty() || !offer.has("")) {
      return false;
    }
    return offer.fallsBackOnName() || known().namedLikePorts.contains(offer.resolve(""));
  }

  /// Like [ServiceOffer#has], but false if the caller would get the wrong service.
  public boolean leadsTo(String service, ServiceOffer offer) {
    return offer.has(service) && !(service.isEmpty() && isMistakenBy(offer));
  }

  /// The request to send to a bridge. One that would mistake it gets a name that it does not offer,
  /// so that it refuses the caller and logs why.
  public OpenRequest requestFor(OpenRequest request, ServiceOffer offer) {
    if (!request.service().isEmpty() || !isMistakenBy(offer)) {
      return request;
    }
    String name = known().name;
    return new OpenRequest(name.isEmpty() ? NO_PORT : name, request.caller());
  }

  /// The message for an offer for which [#isMistakenBy] or [ServiceOffer#needsName] is true.
  public String explain(ServiceOffer offer) {
    if (known().name.isEmpty()) {
      return ("--listen names no service, so it is not certain that it means %1$s, the only one"
              + " that a bridge offers. If it does, write --listen ADDRESS=%1$s")
          .formatted(offer);
    }
    return ("a --listen without a name means the default service %s, but a bridge offers only %s,"
            + " and gets none of its callers. Give that bridge a --service without a name, or write"
            + " --listen ADDRESS=NAME")
        .formatted(known().name, offer);
  }
}
