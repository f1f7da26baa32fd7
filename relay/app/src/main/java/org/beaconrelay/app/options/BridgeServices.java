package org.beaconrelay.app.options;

import java.net.InetAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.beaconrelay.app.values.HealthUrl;
import org.beaconrelay.app.values.PerService;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.CallerProxyHeader;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.server.settings.AddressRange;
import org.jspecify.annotations.Nullable;

/// The reader of `--service` and of the options for single services. It checks that they fit
/// together.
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

  /// Applies `--send-proxy` and `--service-test`.
  ///
  /// @param services null if they have problems, and so is the result
  public static @Nullable List<NamedService> withOptions(
      OptionValues values, @Nullable List<NamedService> services) {
    Map<String, Integer> versions = byName(values, BridgeOptions.SEND_PROXY, services);
    Map<String, Boolean> tests = byName(values, BridgeOptions.SERVICE_TEST, services);
    Predicate<InetAddress> callers =
        callers(values, versions.values().stream().anyMatch(version -> version != 0));
    if (services == null) {
      return null;
    }
    List<NamedService> complete = new ArrayList<>();
    for (NamedService service : services) {
      int version = versions.getOrDefault(service.offeredName(), versions.getOrDefault("", 0));
      complete.add(
          new NamedService(
              service.name(),
              service.address(),
              version == 0 ? null : new CallerProxyHeader(version, callers),
              tests.getOrDefault(service.offeredName(), tests.getOrDefault("", true)),
              /* health= */ null));
    }
    return List.copyOf(complete);
  }

  /// The `--max-connections` of all services together.
  public static int commonLimit(OptionValues values) {
    return givenCommonLimit(values).orElse(EndpointOptions.DEFAULT_CONNECTION_COUNT);
  }

  /// Empty unless the user has set `--max-connections` without the name of a service.
  public static Optional<Integer> givenCommonLimit(OptionValues values) {
    if (!values.isGiven(BridgeOptions.MAX_CONNECTIONS)) {
      return Optional.empty();
    }
    return values.get(BridgeOptions.MAX_CONNECTIONS).stream()
        .filter(given -> given.service().isEmpty())
        .map(PerService::value)
        .findFirst();
  }

  /// The `--max-connections` of single services, by the names that brokers call them.
  public static Map<String, Integer> limits(
      OptionValues values, @Nullable List<NamedService> services) {
    Map<String, Integer> limits = byName(values, BridgeOptions.MAX_CONNECTIONS, services);
    limits.remove("");
    int common = commonLimit(values);
    limits.forEach(
        (name, limit) -> {
          if (limit > common) {
            values.warn(
                "max-connections %s=%d has no effect: all services together have %d. Add a higher value without a name"
                    .formatted(name, limit, common));
          }
        });
    return Map.copyOf(limits);
  }

  /// @return the values by service; the empty name stands for all services
  private static <T> Map<String, T> byName(
      OptionValues values,
      Option<List<PerService<T>>> option,
      @Nullable List<NamedService> services) {
    List<String> names =
        services == null ? null : services.stream().map(NamedService::offeredName).toList();
    Map<String, T> byName = new HashMap<>();
    for (PerService<T> given : values.get(option)) {
      String name = given.service();
      if (byName.put(name, given.value()) != null) {
        values.refuse(
            option,
            "has two values for %s: remove one".formatted(name.isEmpty() ? "all services" : name));
      } else if (!name.isEmpty() && names != null && !names.contains(name)) {
        values.refuse(
            option,
            "%s is none of the services: write %s in front of ="
                .formatted(name, String.join(" or ", names)));
      }
    }
    return byName;
  }

  private static Predicate<InetAddress> callers(OptionValues values, boolean sendsHeaders) {
    List<AddressRange> ranges = values.get(BridgeOptions.CALLER_ADDRESSES);
    boolean isMistyped =
        values.isGiven(BridgeOptions.SEND_PROXY)
            && values.again().find(BridgeOptions.SEND_PROXY) == null;
    if (sendsHeaders && ranges.isEmpty()) {
      values.refuse(
          BridgeOptions.SEND_PROXY,
          "needs the networks of the callers: add --caller-addresses, such as 10.0.0.0/8");
    } else if (!sendsHeaders && !ranges.isEmpty() && !isMistyped) {
      values.refuse(BridgeOptions.CALLER_ADDRESSES, "has no effect without --send-proxy v1 or v2");
    }
    return new Networks(Set.copyOf(ranges));
  }

  /// A record, so that a reload can tell whether it has changed.
  private record Networks(Set<AddressRange> ranges) implements Predicate<InetAddress> {
    @Override
    public boolean test(InetAddress caller) {
      return ranges.stream().anyMatch(range -> range.contains(caller));
    }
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
