package org.beaconrelay.app.options;

import java.net.InetAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.beaconrelay.app.values.HealthUrl;
import org.beaconrelay.app.values.PerService;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.CallerProxyHeader;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.machines.bridge.ServiceLimits;
import org.beaconrelay.server.settings.AddressRange;
import org.jspecify.annotations.Nullable;

/// The option `--service`, with the options for single services.
///
/// @param services without their health checks, which need a client certificate. Empty if
///   `--service` has problems.
/// @param healthChecks by the names that brokers call the services
/// @param hasTlsCheck whether a URL of `--health-check` begins with `https`
/// @param callers the networks of `--caller-addresses`
public record BridgeServices(
    List<NamedService> services,
    Map<String, URI> healthChecks,
    boolean hasTlsCheck,
    List<AddressRange> callers) {

  public static BridgeServices parse(OptionReader in) {
    List<NamedService> plain = parsePlain(in);
    Map<String, Integer> versions = byName(in, BridgeOptions.SEND_PROXY, plain);
    Map<String, Boolean> tests = byName(in, BridgeOptions.SERVICE_TEST, plain);
    List<AddressRange> callers =
        callers(in, versions.values().stream().anyMatch(version -> version != 0));
    Networks networks = new Networks(Set.copyOf(callers));
    List<NamedService> complete = new ArrayList<>();
    for (NamedService service : plain) {
      int version = versions.getOrDefault(service.offeredName(), versions.getOrDefault("", 0));
      complete.add(
          new NamedService(
              service.name(),
              service.address(),
              version == 0 ? null : new CallerProxyHeader(version, networks),
              tests.getOrDefault(service.offeredName(), tests.getOrDefault("", true)),
              /* health= */ null));
    }
    List<HealthUrl> checks = in.get(BridgeOptions.HEALTH_CHECKS);
    return new BridgeServices(
        List.copyOf(complete),
        match(checks, plain, in),
        checks.stream().anyMatch(HealthUrl::hasTls),
        callers);
  }

  /// Only `--service`.
  public static List<NamedService> parsePlain(OptionReader in) {
    List<NamedService> services = in.list(BridgeOptions.SERVICES);
    String fault = faultOf(services);
    if (fault != null) {
      in.refuse(BridgeOptions.SERVICES, fault);
      return List.of();
    }
    return services;
  }

  /// The `--max-connections` of these services.
  public ServiceLimits parseLimits(OptionReader in) {
    Map<String, Integer> limits = byName(in, BridgeOptions.MAX_CONNECTIONS, services);
    int common =
        Objects.requireNonNullElse(limits.remove(""), EndpointOptions.DEFAULT_CONNECTION_COUNT);
    return new ServiceLimits(common, Map.copyOf(limits));
  }

  /// @return the values by service; the empty name stands for all services
  private static <T> Map<String, T> byName(
      OptionReader in, Option<List<PerService<T>>> option, List<NamedService> services) {
    List<String> names = services.stream().map(NamedService::offeredName).toList();
    Map<String, T> byName = new HashMap<>();
    for (PerService<T> given : in.get(option)) {
      String name = given.service();
      if (byName.put(name, given.value()) != null) {
        in.refuse(
            option,
            "has two values for %s: remove one".formatted(name.isEmpty() ? "all services" : name));
      } else if (!name.isEmpty() && !names.isEmpty() && !names.contains(name)) {
        in.refuse(
            option,
            "%s is none of the services: write %s in front of ="
                .formatted(name, String.join(" or ", names)));
      }
    }
    return byName;
  }

  private static List<AddressRange> callers(OptionReader in, boolean sendsHeaders) {
    List<AddressRange> ranges = in.get(BridgeOptions.CALLER_ADDRESSES);
    boolean isMistyped =
        in.isGiven(BridgeOptions.SEND_PROXY) && in.values().find(BridgeOptions.SEND_PROXY) == null;
    if (sendsHeaders && ranges.isEmpty()) {
      in.refuse(
          BridgeOptions.SEND_PROXY,
          "needs the networks of the callers: add --caller-addresses, such as 10.0.0.0/8");
    } else if (!sendsHeaders && !ranges.isEmpty() && !isMistyped) {
      in.refuse(BridgeOptions.CALLER_ADDRESSES, "has no effect without --send-proxy v1 or v2");
    }
    return ranges;
  }

  /// A record, so that a reload can tell whether it has changed.
  private record Networks(Set<AddressRange> ranges) implements Predicate<InetAddress> {
    @Override
    public boolean test(InetAddress caller) {
      return ranges.stream().anyMatch(range -> range.contains(caller));
    }
  }

  /// Finds the service of each check.
  public static Map<String, URI> match(
      List<HealthUrl> checks, List<NamedService> services, Findings findings) {
    if (services.isEmpty()) {
      return Map.of();
    }
    Map<String, URI> byName = new HashMap<>();
    for (HealthUrl check : checks) {
      Optional<String> name =
          services.stream()
              .filter(service -> isFor(check, service, services.size() == 1))
              .map(NamedService::offeredName)
              .findFirst();
      if (name.isEmpty()) {
        findings.refuse(
            BridgeOptions.HEALTH_CHECKS,
            "%s is for none of the services: write a name of --service and = in front of the URL"
                .formatted(check));
      } else if (byName.put(name.get(), check.url()) != null) {
        findings.refuse(
            BridgeOptions.HEALTH_CHECKS,
            "the service %s has two checks: remove one".formatted(name.get()));
      }
    }
    return Map.copyOf(byName);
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
