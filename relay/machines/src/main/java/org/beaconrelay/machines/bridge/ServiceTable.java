package org.beaconrelay.machines.bridge;

import static java.util.Objects.requireNonNull;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.beaconrelay.machines.Grants;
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
  private final Grants grants;

  /// @param rows with different names; at most one is the default service
  public ServiceTable(List<S> rows, ServiceLimits limits) {
    this.limits = limits;
    this.grants = new Grants(rows.stream().map(Service::grant).toList());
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

  /// The services that a broker without limits can ask for.
  ServiceOffer offer() {
    return offer;
  }

  /// Whether a connection to an earlier row may continue. The row's grant must still be given. The
  /// service must still be the default one, or still a named one, because a broker can be allowed
  /// only one kind. If the service was told the caller's address, that address must still be passed
  /// on, because the service can have trusted it.
  public boolean continues(Service earlier, OpenRequest request) {
    return grants.include(earlier.grant())
        && earlier.isDefault() == requireNonNull(find(earlier.name())).isDefault()
        && (!earlier.passesOn(request)
            || byName.values().stream().anyMatch(row -> row.passesOn(request)));
  }
}
