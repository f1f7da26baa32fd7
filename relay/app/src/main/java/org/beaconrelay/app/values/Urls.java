package org.beaconrelay.app.values;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Objects;
import org.beaconrelay.endpoint.net.HostPort;
import org.jspecify.annotations.Nullable;

/// The server of an http or https URL. [URI] knows no host with an underscore, so the JDK's HTTP
/// client has to be given an address.
public final class Urls {
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  private Urls() {}

  /// @return null if it names none, or has a user
  static @Nullable HostPort findServer(URI url) {
    int usualPort = "http".equals(url.getScheme()) ? HTTP_PORT : HTTPS_PORT;
    if (url.getRawAuthority() == null || url.getRawUserInfo() != null) {
      return null;
    }
    if (url.getHost() != null) {
      return new HostPort(
          url.getHost().replaceAll("[\\[\\]]", ""), url.getPort() < 0 ? usualPort : url.getPort());
    }
    try {
      return HostPorts.parse(url.getRawAuthority(), usualPort);
    } catch (BadValueException _) {
      return null; // its message could quote a password
    }
  }

  /// @param url the value of an option
  public static HostPort server(URI url) {
    return Objects.requireNonNull(findServer(url));
  }

  /// Scheme and port of a URL, with one address of its server.
  public static URI at(URI url, InetAddress address) {
    try {
      return new URI(
          url.getScheme(), null, address.getHostAddress(), server(url).port(), null, null, null);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("a URI can have every address", e);
    }
  }
}
