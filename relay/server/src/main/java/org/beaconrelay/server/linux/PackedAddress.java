package org.beaconrelay.server.linux;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;

/// A compact IP address and port. It takes a sixth of the heap of an [InetSocketAddress] for IPv4,
/// and a third for IPv6.
public sealed interface PackedAddress {
  /// An address of IPv4.
  ///
  /// @param address its four bytes
  /// @param port 0 to 65535
  record V4(int address, int port) implements PackedAddress {
    @Override
    public boolean isIpv4() {
      return true;
    }

    @Override
    public long high() {
      return 0;
    }

    @Override
    public long low() {
      return Integer.toUnsignedLong(address);
    }
  }

  /// An IPv6 address, possibly an IPv4-mapped one.
  ///
  /// @param high the first eight bytes
  /// @param low the last eight bytes
  /// @param port 0 to 65535
  record V6(long high, long low, int port) implements PackedAddress {
    @Override
    public boolean isIpv4() {
      return high == 0 && low >>> Integer.SIZE == MAPPED;
    }
  }

  /// The prefix of an IPv4-mapped IPv6 address (RFC 4291, section 2.5.5.2), in the upper half of
  /// the last eight bytes.
  long MAPPED = 0xFFFF;

  /// Creates an address from its bytes.
  ///
  /// @param high the first eight of an IPv6 address; unused for IPv4
  /// @param low the last eight of an IPv6 address, or the four of IPv4
  static PackedAddress of(boolean ipv6, long high, long low, int port) {
    return ipv6 ? new V6(high, low, port) : new V4((int) low, port);
  }

  /// Creates an address from a JDK object.
  static PackedAddress of(InetAddress host, int port) {
    ByteBuffer bytes = ByteBuffer.wrap(host.getAddress());
    return bytes.remaining() == Integer.BYTES
        ? new V4(bytes.getInt(), port)
        : new V6(bytes.getLong(), bytes.getLong(), port);
  }

  /// The first eight bytes of an IPv6 address; 0 for IPv4.
  long high();

  /// The last eight bytes of an IPv6 address, or the four of IPv4.
  long low();

  /// Whether it is an IPv4 address, including an IPv4-mapped one. Both have the same last four
  /// bytes.
  boolean isIpv4();

  int port();

  /// Converts the address to a JDK object.
  default InetSocketAddress unpack() {
    ByteBuffer host =
        this instanceof V4 v4
            ? ByteBuffer.allocate(Integer.BYTES).putInt(v4.address())
            : ByteBuffer.allocate(2 * Long.BYTES).putLong(high()).putLong(low());
    try {
      return new InetSocketAddress(InetAddress.getByAddress(host.array()), port());
    } catch (UnknownHostException e) {
      throw new AssertionError("4 and 16 bytes are the lengths of addresses", e);
    }
  }

  /// The network that counts as one source: an IPv4 address, or the /64 network of an IPv6 address,
  /// because a host can use every address of its /64. IPv4 and IPv4-mapped addresses give the same
  /// value, and no assigned IPv6 network collides with them (0000::/8 is reserved).
  default long network() {
    return isIpv4() ? MAPPED << Integer.SIZE | (low() & 0xFFFF_FFFFL) : high();
  }
}
