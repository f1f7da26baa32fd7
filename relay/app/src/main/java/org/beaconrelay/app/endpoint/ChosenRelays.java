package org.beaconrelay.app.endpoint;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.jspecify.annotations.Nullable;

/// The relays that a bridge or broker dials, and its trust in them. An invited broker takes the
/// options that it lacks from its bridge.
///
/// @param given the endpoint's own options
/// @param values their texts, for messages
/// @param pins in their order, also if they are from the bridge
public record ChosenRelays(
    RelayNames given, OptionValues values, List<String> pins, RelayRoute route) {
  /// @param fromBridge see [RelayDefaults#accepted]
  /// @param authorities the content of `--relay-ca`
  /// @return null if there is no relay
  static @Nullable ChosenRelays of(
      EndpointConfig config,
      RelayNames given,
      Map<String, String> fromBridge,
      @Nullable List<X509Certificate> authorities,
      Findings findings) {
    Map<String, String> sent = RelayDefaults.accepted(fromBridge, findings);
    RelayNames names =
        new RelayNames(
            choose(EndpointOptions.RELAYS, given.relays(), sent, findings),
            choose(EndpointOptions.RELAY_PIN, given.pins(), sent, findings));
    boolean hasTls = choose(EndpointOptions.RELAY_TLS, config.relayTls(), sent, findings);
    findings.require(EndpointOptions.RELAYS);
    names.refuseConflicts(hasTls, findings);
    if (!findings.isGiven(EndpointOptions.RELAY_CA)) {
      findings.show(EndpointOptions.RELAY_CA, hasTls && names.pins().isEmpty() ? "java" : "none");
    }
    RelayTrust trust = hasTls ? trust(names.pins(), authorities) : new RelayTrust.Plain();
    RelayRoute route = new RelayRoute(names.relays(), config.proxies().of(names.relays()), trust);
    return names.relays().isEmpty()
        ? null
        : new ChosenRelays(given, findings.values(), names.pins(), route);
  }

  private static <T> T choose(
      Option<T> option, T own, Map<String, String> sent, Findings findings) {
    return Objects.requireNonNullElse(
        findings.adopt(option, sent.get(option.key()), "invitation"), own);
  }

  private static RelayTrust trust(List<String> pins, @Nullable List<X509Certificate> authorities) {
    if (!pins.isEmpty()) {
      return new RelayTrust.Pins(Set.copyOf(pins));
    }
    return authorities == null
        ? new RelayTrust.SystemAuthorities()
        : new RelayTrust.Authorities(authorities);
  }

  /// See [RelayNames#passedOn].
  public Map<String, String> passedOn() {
    return passedOn(route.relays());
  }

  /// The options for brokers, with only some of the relays.
  public Map<String, String> passedOn(List<HostPort> some) {
    return new RelayNames(some, pins).passedOn(!(route.trust() instanceof RelayTrust.Plain));
  }

  /// The relays in the form of the option.
  String text() {
    return EndpointOptions.RELAYS.type().format(route.relays());
  }
}
