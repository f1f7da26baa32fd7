package org.beaconrelay.app.values;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The URL of a health check: `vault=https://127.0.0.1:8200/v1/sys/health`.
///
/// @param service empty for the only service, or the one without a name
public record HealthUrl(String service, URI url) {
  /// Secret, because somebody may write a password or a token into it.
  public static final ValueType<HealthUrl> TYPE =
      ValueType.of("[NAME=]URL", HealthUrl::parse, HealthUrl::toString).secret();

  private static final Pattern PARTS = Pattern.compile("(?:([^:/=]*)=)?((?i:https?))(://.*)");

  private static final String FORM =
      "write a URL without a password, such as https://127.0.0.1:8200/v1/sys/health";

  private static HealthUrl parse(String text) throws BadValueException {
    Matcher parts = PARTS.matcher(text);
    if (!parts.matches()) {
      throw new BadValueException(FORM);
    }
    URI url;
    try {
      url = new URI(parts.group(2).toLowerCase(Locale.ROOT) + parts.group(3));
    } catch (URISyntaxException _) {
      throw new BadValueException(FORM);
    }
    if (HostPorts.findServer(url) == null) {
      throw new BadValueException(FORM);
    }
    if (url.getPort() == 0 || url.getPort() > HostPorts.MAX_PORT) {
      throw new BadValueException("write a port from 1 to " + HostPorts.MAX_PORT);
    }
    return new HealthUrl(parts.group(1) == null ? "" : ServiceAddresses.name(parts.group(1)), url);
  }

  public boolean hasTls() {
    return url.getScheme().equals("https");
  }

  /// Without the query, which can have a token.
  @Override
  public String toString() {
    return "%s%s://%s%s"
        .formatted(
            service.isEmpty() ? "" : service + "=",
            url.getScheme(),
            url.getRawAuthority(),
            url.getRawPath());
  }
}
