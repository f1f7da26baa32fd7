package org.beaconrelay.endpoint.bridge;

import java.util.List;
import java.util.Set;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// Decides which services a bridge offers to each broker, and which of them a listener without a
/// name gets. Such a listener must never begin to reach another service than before.
///
/// @param all what a broker without limits or history is offered
record BrokerOffers(List<NamedService> services, ServiceOffer all) {
  ServiceOffer to(BrokerRules.Guest broker) {
    ServiceOffer limited = all.limitedTo(broker.services());
    if (limited.names().contains(all.defaultName())) {
      return isDefaultAnotherService(broker.earlier())
          ? new ServiceOffer(limited.names()).byNameOnly()
          : limited;
    }
    // An empty name means a named service only if the broker has never had another one.
    return limited.names().containsAll(broker.earlier()) ? limited : limited.byNameOnly();
  }

  /// Whether an empty name has meant a named service, whose address is not that of the default one.
  private boolean isDefaultAnotherService(Set<String> earlier) {
    ServiceAddress had = earlier.size() == 1 ? addressOf(earlier.iterator().next()) : null;
    ServiceAddress ofDefault = addressOf("");
    return had != null && ofDefault != null && !had.equals(ofDefault);
  }

  private @Nullable ServiceAddress addressOf(String name) {
    return services.stream()
        .filter(service -> service.name().equals(name))
        .map(NamedService::address)
        .findFirst()
        .orElse(null);
  }
}
