package org.beaconrelay.app.endpoint;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.values.AddressRanges;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.HostPorts;
import org.beaconrelay.app.values.HttpProxies;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.text.TypedText;
import org.beaconrelay.endpoint.dial.HttpProxy;

/// The choice of which relays are reached through an HTTP proxy: by `--proxy`, or by the variables
/// HTTPS_PROXY and NO_PROXY, which other programs use too.
///
/// @param isOption whether `--proxy` names it. If so, it also applies to a relay on this host.
/// @param exceptions see [#matches]
public record RelayProxies(Optional<HttpProxy> proxy, boolean isOption, String exceptions) {
  private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");

  static RelayProxies parse(OptionReader in) {
    boolean isOption = in.isGiven(EndpointOptions.PROXY);
    Optional<HttpProxy> proxy =
        isOption
            ? Objects.requireNonNullElse(in.find(EndpointOptions.PROXY), Optional.empty())
            : ofEnvironment(in);
    if (in.values().isFlag(EndpointOptions.PROXY)
        && proxy.isPresent()
        && !proxy.get().credentials().isEmpty()) {
      in.refuse(
          EndpointOptions.PROXY,
          "every user of this host can read its login in the process list. Put the URL into the"
              + " file of --config, or set the variable BEACON_PROXY");
    }
    return new RelayProxies(proxy, isOption, variable(in.values(), "NO_PROXY"));
  }

  private static Optional<HttpProxy> ofEnvironment(Findings findings) {
    String url = variable(findings.values(), "HTTPS_PROXY");
    if (!url.isEmpty()) {
      try {
        return findings.orDerived(EndpointOptions.PROXY, null, Optional.of(HttpProxies.parse(url)));
      } catch (BadValueException e) {
        findings
            .problems()
            .add("HTTPS_PROXY", e.advice() + ". To not use it for the relay: --proxy off");
      }
    }
    findings.show(EndpointOptions.PROXY, "off");
    return Optional.empty();
  }

  /// The proxy of each relay that has one.
  Map<HostPort, HttpProxy> of(List<HostPort> relays) {
    Map<HostPort, HttpProxy> proxies = new HashMap<>();
    for (HostPort relay : relays) {
      if (proxy.isPresent()
          && (isOption || !isLoopback(relay.host()))
          && !matches(exceptions, relay)) {
        proxies.put(relay, proxy.get());
      }
    }
    return proxies;
  }

  /// Programs disagree about the case of these names, so people set either.
  private static String variable(OptionValues values, String name) {
    Map<String, String> environment = values.environment();
    String lower = TypedText.clean(environment.getOrDefault(name.toLowerCase(Locale.ROOT), ""));
    return lower.isEmpty() ? TypedText.clean(environment.getOrDefault(name, "")) : lower;
  }

  // ---- exceptions

  /// @param exceptions as in curl and Go: `example.com,.example.org:443,10.0.0.0/8` or `*`
  static boolean matches(String exceptions, HostPort relay) {
    return SEPARATOR
        .splitAsStream(exceptions)
        .anyMatch(exception -> !exception.isEmpty() && matchesOne(exception, relay));
  }

  private static boolean matchesOne(String exception, HostPort relay) {
    String port = ":" + relay.port();
    boolean hasPort = exception.endsWith(port) && HostPorts.literal(exception) == null;
    String place =
        (hasPort ? exception.substring(0, exception.length() - port.length()) : exception)
            .replaceAll("^\\*?\\.|[\\[\\]]|\\.$", "")
            .toLowerCase(Locale.ROOT);
    String host = relay.host().replaceAll("\\.$", "").toLowerCase(Locale.ROOT);
    if (place.equals("*") || host.equals(place) || host.endsWith("." + place)) {
      return true;
    }
    InetAddress address = HostPorts.literal(host);
    try {
      return address != null && AddressRanges.parse(place).contains(address);
    } catch (BadValueException _) {
      return false; // another name
    }
  }

  private static boolean isLoopback(String host) {
    InetAddress address = HostPorts.literal(host);
    return address == null ? host.equalsIgnoreCase("localhost") : address.isLoopbackAddress();
  }
}
