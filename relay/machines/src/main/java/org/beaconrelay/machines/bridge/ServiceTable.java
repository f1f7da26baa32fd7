package org.beaconrelay.machines.bridge;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.beaconrelay.machines.tunnel.OpenRequest;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// All services of a bridge, each with its limit. A table never changes: a reload replaces it. So
/// no caller meets a new service without its limit, or a removed service with a raised one.
///
/// **Thread:** any.
public final class ServiceTable<S extends Service> {
  private final Map<String, S> byName = new LinkedHashMap<>();
  private final ServiceLimits limits;
  private final ServiceOffer offer;

  /// @param rows with different names; at most one is the default service
  public ServiceTable(List<S> rows, ServiceLimits limits) {
    this.limits = limits;
    rows.forEach(row -> byName.put(row.name(), row));
    String defaultName =
        rows.stream().filter(Service::isDefault).map(Service::name).findFirst().orElse("");
    this.offer = new ServiceOffer(new TreeSet<>(byName.keySet()), defaultName);
  }

  /// The table of a bridge that is still starting.
  public static <S extends Service> ServiceTable<S> empty() {
    return new ServiceTable<>(List.of(), new ServiceLimits(0, Map.of()));
  }

  public ServiceLimits limits() {
    return limits;
  }

  int limitOf(Service row) {
    return limits.ofServices().getOrDefault(row.name(), Places.UNLIMITED);
  }

  public List<S> rows() {
    return List.copyOf(byName.values());
  }

  public @Nullable S find(String name) {
    return byName.get(name);
  }

  /// What a broker without limits can ask for.
  ServiceOffer offer() {
    return offer;
  }

  /// Whether this table gives all the access that a connection has got from a row. A service can
  /// trust a caller for its address, so that address must still be among those that are passed on.
  public boolean continues(Service earlier, OpenRequest request) {
    Service now = find(earlier.name());
    // A broker can be allowed a default service, and not a named one that is called the same.
    return now != null
        && now.isDefault() == earlier.isDefault()
        && now.isAt(earlier)
        && (!earlier.passesOn(request)
            || byName.values().stream().anyMatch(row -> row.passesOn(request)));
  }
}
