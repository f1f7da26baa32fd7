package org.beaconrelay.testing;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.concurrent.atomic.AtomicInteger;

/// Provides unused loopback source addresses, so that tests do not reach limits by address or run
/// out of ephemeral ports.
public final class SourceAddresses {
  private static final int PER_NETWORK = 250;
  private static final AtomicInteger count = new AtomicInteger();

  private SourceAddresses() {}

  /// A container often has IPv6 sockets, but not the address ::1.
  public static boolean hasIpv6Loopback() throws SocketException {
    return NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null;
  }

  /// Returns the next address of 127.1.0.1, 127.1.0.2 and so on, with port 0.
  public static InetSocketAddress next() {
    int index = count.getAndIncrement();
    int network = index / PER_NETWORK;
    String host =
        "127.%s.%s.%s"
            .formatted(1 + network / PER_NETWORK, network % PER_NETWORK, 1 + index % PER_NETWORK);
    return new InetSocketAddress(InetAddress.ofLiteral(host), 0);
  }
}
