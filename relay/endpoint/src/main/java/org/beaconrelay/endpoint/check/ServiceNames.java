package org.beaconrelay.endpoint.check;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The host names and CAs that the TLS certificates of services are tested against.
///
/// @param hosts the name that clients expect, by the name of the service. The entry with the empty
///   key applies to all other services.
/// @param authorities null for those of this host
public record ServiceNames(Map<String, String> hosts, @Nullable List<X509Certificate> authorities) {
  /// @return null if the TLS of this service is not tested
  @Nullable String hostOf(String service) {
    return hosts.getOrDefault(service, hosts.get(""));
  }

  /// The services that have a host of their own.
  List<String> services() {
    return hosts.keySet().stream().filter(service -> !service.isEmpty()).sorted().toList();
  }
}
