package org.beaconrelay.app.endpoint;

import java.util.Map;
import java.util.Objects;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.protocol.Role;

/// The options that bridge and broker have in common, parsed and checked for a test.
public final class Endpoints {
  private Endpoints() {}

  public static CheckedEndpoint check(OptionReader in, Role role) {
    return check(in, role, Map.of());
  }

  static CheckedEndpoint check(OptionReader in, Role role, Map<String, String> fromBridge) {
    EndpointConfig config = EndpointConfig.parse(in);
    RelayNames names = RelayNames.parse(in, config, role == Role.BROKER);
    return Objects.requireNonNull(
        CheckedEndpoint.check(config, IdentityConfig.parse(in, role), names, fromBridge, in));
  }
}
