package org.beaconrelay.server;

import java.net.Inet6Address;
import java.net.InetSocketAddress;

/// Formats socket addresses as HOST:PORT, with brackets around an IPv6 host.
public final class Addresses {
  private Addresses() {}

  public static String format(InetSocketAddress address) {
    String host = address.getAddress().getHostAddress();
    return address.getAddress() instanceof Inet6Address
        ? "[" + host + "]:" + address.getPort()
        : host + ":" + address.getPort();
  }

  /// Whether the kernel may let only one socket listen at these two addresses.
  public static boolean overlap(InetSocketAddress one, InetSocketAddress other) {
    return one.getPort() == other.getPort()
        && (one.equals(other)
            || one.getAddress().isAnyLocalAddress()
            || other.getAddress().isAnyLocalAddress());
  }
}
