package org.beaconrelay.app.endpoint;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.base.net.HostPort;

/// The options `--relay` and `--relay-pin`.
///
/// @param relays empty if a broker leaves them to its bridge
/// @param pins empty if there are none
public record RelayNames(List<HostPort> relays, List<String> pins) {
  /// @param isInvited whether a bridge can name the relays
  public static RelayNames parse(OptionReader in, EndpointConfig endpoint, boolean isInvited) {
    boolean isLeftOut = isInvited && !in.isGiven(EndpointOptions.RELAYS);
    RelayNames names =
        new RelayNames(
            isLeftOut ? List.of() : in.list(EndpointOptions.RELAYS),
            in.list(EndpointOptions.RELAY_PIN));
    names.refuseConflicts(endpoint.relayTls(), in);
    return names;
  }

  /// An endpoint has one way to trust its relays.
  void refuseConflicts(boolean hasTls, Findings findings) {
    if (!hasTls) {
      String advice = "cannot be combined with --relay-tls off: remove one of them";
      findings.refuse(EndpointOptions.RELAY_PIN, advice);
      findings.refuse(EndpointOptions.RELAY_CA, advice);
    } else if (!pins.isEmpty()) {
      findings.refuse(
          EndpointOptions.RELAY_CA, "cannot be combined with --relay-pin: remove one of them");
    }
  }

  /// The relay options that a bridge passes on to its brokers. `--relay-ca` is not among them,
  /// because it names a local file.
  public Map<String, String> passedOn(boolean hasTls) {
    Map<String, String> options = new LinkedHashMap<>();
    options.put(EndpointOptions.RELAYS.key(), EndpointOptions.RELAYS.type().format(relays));
    if (!pins.isEmpty()) {
      options.put(EndpointOptions.RELAY_PIN.key(), String.join(",", pins));
    }
    if (!hasTls) {
      options.put(EndpointOptions.RELAY_TLS.key(), "off");
    }
    return options;
  }
}
