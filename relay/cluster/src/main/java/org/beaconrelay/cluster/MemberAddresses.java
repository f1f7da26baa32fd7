package org.beaconrelay.cluster;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.beaconrelay.cluster.ClusterSettings.MemberName;

/// Resolves the names of the members. A name can have the addresses of several.
///
/// **Thread:** any; blocks.
final class MemberAddresses {
  static {
    // By default, the JDK keeps addresses for 30 s. Replicas that start later would be found late.
    Security.setProperty("networkaddress.cache.ttl", "5");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
  }

  private MemberAddresses() {}

  /// The current addresses of each name. A headless service without a pod has none.
  static Map<MemberName, List<InetSocketAddress>> of(List<MemberName> names) {
    Map<MemberName, List<InetSocketAddress>> addresses = new LinkedHashMap<>();
    for (MemberName name : names) {
      try {
        addresses.put(
            name,
            Stream.of(InetAddress.getAllByName(name.host()))
                .map(address -> new InetSocketAddress(address, name.port()))
                .toList());
      } catch (UnknownHostException _) {
        addresses.put(name, List.of());
      }
    }
    return addresses;
  }
}
