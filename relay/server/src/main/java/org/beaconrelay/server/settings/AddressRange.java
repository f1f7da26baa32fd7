package org.beaconrelay.server.settings;

import java.net.InetAddress;
import java.util.List;
import org.beaconrelay.server.linux.PackedAddress;

/// An IP network in CIDR notation (RFC 4632 and 4291).
///
/// An IPv4-mapped IPv6 address counts as IPv4, so no IPv6 range contains it.
///
/// @param high the first eight bytes of an IPv6 network; 0 for IPv4
/// @param low the last eight bytes of an IPv6 network, or the four of IPv4
/// @param prefixLength number of significant bits, 0 to 32 or 0 to 128
public record AddressRange(boolean ipv6, long high, long low, int prefixLength) {
  private static final int IPV4_BITS = 32;
  private static final int IPV6_BITS = 128;

  /// @throws IllegalArgumentException if the prefix is too long, or host bits are set
  public AddressRange {
    RelaySettings.require(
        prefixLength >= 0 && prefixLength <= (ipv6 ? IPV6_BITS : IPV4_BITS),
        "the prefix length must be 0 to %d".formatted(ipv6 ? IPV6_BITS : IPV4_BITS));
    RelaySettings.require(
        (high & ~highMask(ipv6, prefixLength)) == 0 && (low & ~lowMask(ipv6, prefixLength)) == 0,
        "host bits are set: use the network address");
  }

  /// The network of the given prefix length that contains `address`.
  public static AddressRange of(InetAddress address, int prefixLength) {
    PackedAddress packed = PackedAddress.of(address, 0);
    return new AddressRange(
        packed instanceof PackedAddress.V6, packed.high(), packed.low(), prefixLength);
  }

  private static long highMask(boolean ipv6, int prefixLength) {
    return ipv6 ? mask(Math.min(prefixLength, Long.SIZE)) : 0;
  }

  private static long lowMask(boolean ipv6, int prefixLength) {
    return ipv6
        ? mask(Math.max(prefixLength - Long.SIZE, 0))
        : mask(Integer.SIZE + prefixLength) & 0xFFFF_FFFFL;
  }

  /// A mask with the first `bits` bits set.
  private static long mask(int bits) {
    return bits == 0 ? 0 : -1L << (Long.SIZE - bits);
  }

  /// Whether the network contains an address.
  public boolean contains(PackedAddress address) {
    return address.isIpv4() != ipv6
        && (!ipv6 || (address.high() & highMask(true, prefixLength)) == high)
        && (address.low() & lowMask(ipv6, prefixLength)) == low; // for IPv4 the last four bytes
  }

  /// Whether the network contains an address.
  public boolean contains(InetAddress address) {
    return contains(PackedAddress.of(address, 0));
  }

  public static boolean anyContains(List<AddressRange> ranges, PackedAddress address) {
    for (AddressRange range : ranges) {
      if (range.contains(address)) {
        return true;
      }
    }
    return false;
  }
}
