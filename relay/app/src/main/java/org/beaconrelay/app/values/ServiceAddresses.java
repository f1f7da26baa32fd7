package org.beaconrelay.app.values;

import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.server.linux.DescriptorSocket;

/// Services as people write them: `127.0.0.1:8200`, `vault=127.0.0.1:8200` or `db=unix:/run/db`.
/// For listeners, the name is at the end: `127.0.0.1:8200=vault`.
public final class ServiceAddresses {
  private static final String UNIX = "unix:";

  /// sun_path has room for 108 bytes, with a zero at the end (unix(7)).
  private static final int MAX_PATH_LENGTH = 107;

  public static final ValueType<NamedService> SERVICE =
      ValueType.of("[NAME=]ADDRESS", ServiceAddresses::service, NamedService::toString);

  /// See [ListenAddresses#LIST].
  public static final ValueType<List<Listener>> LISTENERS =
      ListenAddresses.atMost(
          DescriptorSocket.MAX_DESCRIPTORS,
          ValueType.of(
                  "ADDRESS[=NAME]",
                  text -> listeners(text).getFirst(),
                  (Listener listener) -> format(listener))
              .list(ServiceAddresses::listeners));

  private ServiceAddresses() {}

  private static NamedService service(String text) throws BadValueException {
    int equals = text.indexOf('=');
    if (equals > 0 && isAddress(text.substring(0, equals)) && isName(text.substring(equals + 1))) {
      throw BadValueException.inOrder("at a bridge, the name comes first", swap(text, equals));
    }
    String name = equals < 0 ? "" : name(text.substring(0, equals));
    String address = text.substring(equals + 1);
    refuseBarePath(address);
    return new NamedService(
        name,
        address.startsWith(UNIX)
            ? new ServiceAddress.Unix(path(address))
            : new ServiceAddress.Tcp(HostPorts.parse(address)));
  }

  private static List<Listener> listeners(String text) throws BadValueException {
    int equals = text.lastIndexOf('=');
    if (equals > 0 && isName(text.substring(0, equals)) && isAddress(text.substring(equals + 1))) {
      throw BadValueException.inOrder("at a broker, the name comes last", swap(text, equals));
    }
    String name = equals < 0 ? "" : name(text.substring(equals + 1));
    String address = equals < 0 ? text : text.substring(0, equals);
    if (address.startsWith(UNIX)) {
      NewPaths.requireMeant(path(address));
      return List.of(new Listener(parse(address), name));
    }
    refuseBarePath(address);
    return ListenAddresses.all(address).stream().map(ip -> new Listener(ip, name)).toList();
  }

  private static boolean isAddress(String text) {
    return text.startsWith(UNIX) || HostPorts.TYPE.accepts(text);
  }

  private static boolean isName(String text) {
    return !text.isEmpty() && NamedService.isName(text);
  }

  private static String swap(String text, int equals) {
    return text.substring(equals + 1) + "=" + text.substring(0, equals);
  }

  private static void refuseBarePath(String address) throws BadValueException {
    if (address.startsWith("/")) {
      throw new BadValueException("for a Unix socket, write unix: in front of the path");
    }
  }

  static String name(String text) throws BadValueException {
    if (!isName(text)) {
      throw BadValueException.inPart(
          text,
          "is not a name for a service: write up to 64 letters, digits, dots, hyphens and"
              + " underscores");
    }
    return text;
  }

  private static String path(String address) throws BadValueException {
    String path = address.substring(UNIX.length());
    if (!path.startsWith("/") || path.length() > MAX_PATH_LENGTH) {
      throw new BadValueException(
          "write an absolute path of at most %d characters after unix:".formatted(MAX_PATH_LENGTH));
    }
    return path;
  }

  private static String format(Listener listener) {
    String address = Listener.format(listener.address());
    return listener.service().isEmpty() ? address : address + "=" + listener.service();
  }

  /// Reads what [Listener#format] writes.
  public static SocketAddress parse(String address) throws BadValueException {
    return address.startsWith(UNIX)
        ? UnixDomainSocketAddress.of(path(address))
        : ListenAddresses.parse(address);
  }
}
