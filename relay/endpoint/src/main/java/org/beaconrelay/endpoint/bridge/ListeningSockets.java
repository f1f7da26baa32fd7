package org.beaconrelay.endpoint.bridge;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;

/// The sockets that listen on this host, as /proc/net/tcp and /proc/net/unix show them (proc(5)).
final class ListeningSockets {
  private static final Path IPV4 = Path.of("/proc/net/tcp");
  private static final Path IPV6 = Path.of("/proc/net/tcp6");
  private static final Path UNIX = Path.of("/proc/net/unix");

  /// The prefix of an IPv4 address in the table of IPv6.
  private static final String IPV4_MAPPED = "0{16}FFFF0000";

  private ListeningSockets() {}

  /// Whether this host has the address, a program listens on it or on all addresses, and its accept
  /// queue is empty. The table does not show IPV6_V6ONLY, so `[::]` counts for IPv4 too.
  static boolean contain(InetSocketAddress address) throws IOException {
    InetAddress ip = address.getAddress();
    if (!ip.isLoopbackAddress()
        && !ip.isAnyLocalAddress()
        && NetworkInterface.getByInetAddress(ip) == null) {
      return false;
    }
    String host = hex(ip);
    Pattern listening =
        Pattern.compile(
            "\\s*\\d+: ((%s)?%s|0+):%04X 0+:0000 0A 0+:0+ .*"
                .formatted(IPV4_MAPPED, host, address.getPort()));
    return (ip instanceof Inet4Address && matches(IPV4, listening)) || matches(IPV6, listening);
  }

  /// The same for a Unix socket. A program in another network namespace is not found.
  static boolean contain(String path) throws IOException {
    String name = Pattern.quote(path);
    Pattern listening = Pattern.compile("\\S+: \\S+ \\S+ 00010000 0001 01 +\\d+ " + name);
    Pattern notAccepted = Pattern.compile("\\S+: \\S+ \\S+ 00000000 0001 02 +\\d+ " + name);
    return matches(UNIX, listening) && !matches(UNIX, notAccepted);
  }

  private static boolean matches(Path table, Pattern listening) throws IOException {
    if (Files.notExists(table)) {
      return false; // a kernel without IPv6
    }
    // The name of another program's Unix socket can have any bytes, which Files.lines would refuse.
    try (BufferedReader reader =
        new BufferedReader(
            new InputStreamReader(Files.newInputStream(table), StandardCharsets.UTF_8))) {
      return reader.lines().anyMatch(line -> listening.matcher(line).matches());
    }
  }

  /// Words of 32 bits, each in the byte order of the processor.
  private static String hex(InetAddress address) {
    ByteBuffer words = ByteBuffer.wrap(address.getAddress()).order(ByteOrder.nativeOrder());
    StringBuilder hex = new StringBuilder();
    while (words.hasRemaining()) {
      hex.append(String.format(Locale.ROOT, "%08X", words.getInt()));
    }
    return hex.toString();
  }
}
