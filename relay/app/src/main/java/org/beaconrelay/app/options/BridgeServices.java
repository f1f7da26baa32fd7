package org.beaconrelay.app.options;

import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.beaconrelay.app.values.HealthUrl;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.jspecify.annotations.Nullable;

/// Reads `--service` and `--health-check`, and checks that they fit together.
public final class BridgeServices {
  private BridgeServices() {}

  /// @return null if there are problems
  public static @Nullable List<NamedService> read(OptionValues values) {
    List<NamedService> services = values.find(BridgeOptions.SERVICES);
    String fault = services == null ? null : faultOf(services);
    if (fault != null) {
      values.refuse(BridgeOptions.SERVICES, fault);
      return null;
    }
    return services;
  }

  /// @return by the names that brokers call the services
  public static Map<String, URI> healthChecks(
      OptionValues values, @Nullable List<NamedService> services) {
    List<HealthUrl> checks = values.get(BridgeOptions.HEALTH_CHECKS);
    if (services == null) {
      return Map.of();
    }
    Map<String, URI> byName = new LinkedHashMap<>();
    for (HealthUrl check : checks) {
      Optional<String> name =
          services.stream()
              .filter(service -> isFor(check, service, services.size() == 1))
              .map(NamedService::offeredName)
              .findFirst();
      if (name.isEmpty()) {
        values.refuse(
            BridgeOptions.HEALTH_CHECKS,
            "%s is for none of the services: write a name of --service and = in front of the URL"
                .formatted(check));
      } else if (byName.put(name.get(), check.url()) != null) {
        values.refuse(
            BridgeOptions.HEALTH_CHECKS,
            "the service %s has two checks: remove one".formatted(name.get()));
      }
    }
    return byName;
  }

  private static boolean isFor(HealthUrl check, NamedService service, boolean isOnlyOne) {
    return check.service().isEmpty()
        ? isOnlyOne || service.name().isEmpty()
        : check.service().equals(service.offeredName());
  }

  private static @Nullable String faultOf(List<NamedService> services) {
    if (services.stream().map(NamedService::name).distinct().count() < services.size()) {
      return "several services need different names, as in vault=127.0.0.1:8200. Only one can have"
          + " no name";
    }
    for (NamedService service : services) {
      String name = service.offeredName();
      if (service.name().isEmpty()
          && services.stream().anyMatch(other -> other.name().equals(name))) {
        return "brokers call the service without a name %s: give the other service another name"
            .formatted(name);
      }
    }
    return services.size() > Bridge.MAX_SERVICES
        ? "name at most %d services".formatted(Bridge.MAX_SERVICES)
        : null;
  }
}
