package org.beaconrelay.endpoint.net;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.List;

/// Resolves host names.
///
/// **Thread:** any; blocks.
public final class HostNames {
  private static final List<InetAddress> LOOPBACK =
      List.of(InetAddress.ofLiteral("127.0.0.1"), InetAddress.ofLiteral("::1"));

  private HostNames() {}

  /// Makes this JVM remember answers for one second, so that a service or relay is found as soon as
  /// its new address is known. The defaults are 30 s, and 10 s for unknown names. Call it before
  /// any name is resolved: later, it has no effect.
  public static void limitCache() {
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
  }

  /// Whether [#resolve] is known to need no DNS lookup for this host.
  public static boolean isKnown(String host) {
    return host.equalsIgnoreCase("localhost") || NetUtil.isValidIpV4Address(host);
  }

  /// Resolves a name or an address. `localhost` is both loopback addresses, whatever /etc/hosts
  /// says.
  ///
  /// @return at least one address
  public static List<InetAddress> resolve(String host) throws UnknownHostException {
    return host.equalsIgnoreCase("localhost") ? LOOPBACK : List.of(InetAddress.getAllByName(host));
  }
}
