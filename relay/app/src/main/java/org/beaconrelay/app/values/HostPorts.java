package org.beaconrelay.app.values;

import java.net.InetAddress;
import java.net.URI;
import org.beaconrelay.endpoint.net.HostPort;
import org.beaconrelay.endpoint.net.Urls;
import org.beaconrelay.endpoint.text.Quoted;
import org.jspecify.annotations.Nullable;

/// Hosts and ports as people write them: `HOST:PORT` or `[::1]:PORT`. Names are not looked up.
public final class HostPorts {
  private static final int MAX_PORT = 65_535;

  /// Wider than RFC 1123: some resolvers take an underscore.
  private static final String NAME = "[A-Za-z0-9_]([A-Za-z0-9_.-]{0,251}[A-Za-z0-9_])?\\.?";

  public static final ValueType<HostPort> TYPE =
      ValueType.of("HOST:PORT", HostPorts::parse, HostPort::toString);

  private HostPorts() {}

  /// Parses an address to connect to. Port 0 is not allowed.
  public static HostPort parse(String text) throws BadValueException {
    return parse(text, "%s");
  }

  /// @param format see [AddressHints#improve]
  static HostPort parse(String text, String format) throws BadValueException {
    try {
      return parseExactly(text);
    } catch (BadValueException e) {
      throw AddressHints.improve(e, text, false, format);
    }
  }

  static boolean isValid(String text) {
    try {
      parseExactly(text);
      return true;
    } catch (BadValueException _) {
      return false;
    }
  }

  private static HostPort parseExactly(String text) throws BadValueException {
    HostPort parsed = split(text, 1, "relay.example.com:443, 10.0.0.7:443 or [fd00::7]:443");
    String host = parsed.host();
    if (host.contains(":") ? !isAddress(host) : !host.matches(NAME)) {
      throw new BadValueException(Quoted.of(host) + " is not a host name or IP address");
    }
    return parsed;
  }

  public static HostPort parse(String text, int defaultPort) throws BadValueException {
    boolean hasPort =
        text.indexOf(':') == text.lastIndexOf(':') ? text.contains(":") : text.contains("]:");
    if (hasPort || text.contains("://")) {
      return parse(text);
    }
    String host = text.contains(":") && !text.startsWith("[") ? "[" + text + "]" : text;
    return new HostPort(parseExactly(host + ":" + MAX_PORT).host(), defaultPort);
  }

  /// The server of an http or https URL.
  ///
  /// @return null if it names none, or has a user
  static @Nullable HostPort findServer(URI url) {
    if (url.getRawAuthority() == null || url.getRawUserInfo() != null) {
      return null;
    }
    try {
      if (url.getHost() == null) {
        HostPort _ = parse(url.getRawAuthority(), MAX_PORT);
      }
      return Urls.server(url);
    } catch (BadValueException | NumberFormatException _) {
      return null; // its message could quote a password
    }
  }

  /// Splits a text into host and port.
  ///
  /// @param examples for the message
  /// @return the host as it is written, without brackets
  static HostPort split(String text, int minPort, String examples) throws BadValueException {
    if (text.contains("://")) {
      throw new BadValueException("leave out the scheme: write HOST:PORT, as in " + examples);
    }
    int colon = text.lastIndexOf(':');
    if (colon <= 0 || text.endsWith("]")) {
      throw new BadValueException("write HOST:PORT, as in " + examples);
    }
    String host = text.substring(0, colon);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    if (host.contains(":") && !bracketed) {
      throw new BadValueException("put brackets around an IPv6 address, as in [::1]:443");
    }
    if (bracketed && !host.contains(":")) {
      throw new BadValueException(host + " is not an IPv6 address");
    }
    try {
      int port = Numbers.parse(text.substring(colon + 1), minPort, MAX_PORT);
      return new HostPort(bracketed ? host.substring(1, host.length() - 1) : host, port);
    } catch (BadValueException _) {
      throw new BadValueException(
          "write a port from %d to %d after the last colon".formatted(minPort, MAX_PORT));
    }
  }

  private static boolean isAddress(String host) {
    try {
      InetAddress.ofLiteral(host);
      return true;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }
}
