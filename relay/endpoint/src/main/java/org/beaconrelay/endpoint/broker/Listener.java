package org.beaconrelay.endpoint.broker;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.status.BridgeStatus;
import org.beaconrelay.machines.Grant;

/// An address at which a broker accepts callers, and the service that they get.
///
/// @param address of IP or of a Unix domain socket; port 0 selects a free port
/// @param service the name of the service behind it, empty for the default service
public record Listener(SocketAddress address, String service) {
  /// The access that it gives. A listener at the wildcard address includes it, and so does one with
  /// the name of its default service.
  ///
  /// @param users the result of [#users]
  /// @param bridges they tell the name of the default service
  public List<Grant> grants(List<String> users, List<BridgeStatus> bridges) {
    Grant way =
        new Grant(
            "--listen",
            addresses()
                .flatMap(each -> names(bridges).map(name -> format(each) + "=" + name))
                .toList());
    return users.isEmpty()
        ? List.of(way)
        : List.of(
            way,
            new Grant("--socket-mode", users.stream().map(each -> address + " " + each).toList()));
  }

  /// See [SocketAccess#usersOf]; empty for TCP.
  public List<String> users() {
    return address instanceof UnixDomainSocketAddress unix
        ? SocketAccess.usersOf(unix.getPath())
        : List.of();
  }

  /// `HOST:PORT` or `unix:PATH`.
  public static String format(SocketAddress address) {
    return address instanceof InetSocketAddress ip
        ? new HostPort(ip.getAddress().getHostAddress(), ip.getPort()).toString()
        : "unix:" + address;
  }

  private Stream<SocketAddress> addresses() {
    if (address instanceof InetSocketAddress ip) {
      String wildcard = ip.getAddress() instanceof Inet6Address ? "::" : "0.0.0.0";
      return Stream.of(ip, new InetSocketAddress(InetAddress.ofLiteral(wildcard), ip.getPort()));
    }
    return Stream.of(address);
  }

  private Stream<String> names(List<BridgeStatus> bridges) {
    return service.isEmpty()
        ? Stream.concat(
            Stream.of(""),
            bridges.stream().map(BridgeStatus::defaultService).filter(Objects::nonNull).distinct())
        : Stream.of(service);
  }
}
