package org.beaconrelay.machines.bridge;

import java.util.Set;
import org.beaconrelay.machines.tunnel.ServiceOffer;

/// The services that the access rules allow one broker, whether or not the bridge has them.
///
/// @param listed empty for all. Each is a name, or a [ServiceOffer#listedDefault].
public record ServiceRights(Set<String> listed) {
  boolean allow(Service service) {
    return listed.isEmpty()
        || listed.contains(service.name())
        || (service.isDefault() && listed.contains(ServiceOffer.listedDefault(service.name())));
  }
}
