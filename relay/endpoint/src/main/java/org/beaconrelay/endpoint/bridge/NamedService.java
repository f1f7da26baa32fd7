package org.beaconrelay.endpoint.bridge;

import org.beaconrelay.machines.Grant;
import org.beaconrelay.machines.tunnel.OpenRequest;
import org.jspecify.annotations.Nullable;

/// A service that a bridge offers.
///
/// @param name by which brokers ask for it; empty for the default service
/// @param proxyHeader how it learns the callers' addresses; null if it does not
/// @param isTested whether the bridge may connect to it without a caller
/// @param health null if it has no health check
public record NamedService(
    String name,
    ServiceAddress address,
    @Nullable CallerProxyHeader proxyHeader,
    boolean isTested,
    HealthProbe.@Nullable Source health) {
  public NamedService(String name, ServiceAddress address) {
    this(name, address, null, true, null);
  }

  public NamedService withHealth(HealthProbe.Source check) {
    return new NamedService(name, address, proxyHeader, isTested, check);
  }

  /// Whether a service can have this name.
  public static boolean isName(String text) {
    return OpenRequest.isName(text);
  }

  /// The name that brokers see. A service without a name is called by its port, so that they notice
  /// when two bridges serve different services.
  public String offeredName() {
    return name.isEmpty() ? address.shortName() : name;
  }

  public Grant grant() {
    return new Grant("--service", offeredName() + "=" + address.plain());
  }

  /// Formats it as `NAME=ADDRESS`, or `ADDRESS` without a name.
  @Override
  public String toString() {
    return name.isEmpty() ? address.toString() : name + "=" + address;
  }
}
