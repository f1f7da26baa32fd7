package org.beaconrelay.cluster;

import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.beaconrelay.base.net.HostNames;
import org.beaconrelay.cluster.ClusterSettings.MemberName;

/// Resolves the names of the members. A name can have the addresses of several.
///
/// **Thread:** any; blocks.
final class MemberAddresses {

  private MemberAddresses() {}

  /// The current addresses of each name. A headless service without a pod has none.
  static Map<MemberName, List<InetSocketAddress>> of(ClusterSettings settings) {
    Map<MemberName, List<InetSocketAddress>> addresses = new LinkedHashMap<>();
    for (MemberName name : settings.members()) {
      try {
        addresses.put(
            name,
            HostNames.lookUpOrLast(name.host()).stream()
                .map(address -> new InetSocketAddress(address, name.port()))
                .toList());
      } catch (UnknownHostException _) {
        addresses.put(name, List.of());
      }
    }
    return addresses;
  }
}
