package org.beaconrelay.app.commands.relay;

import java.util.Map;
import java.util.Set;
import org.beaconrelay.app.commands.doctor.Host;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.server.settings.RelaySettings;

/// The configuration of a relay with one event loop on loopback, and without limits for one
/// address.
///
/// @param trust the trust settings of its endpoints for the outer TLS
public record BenchRelay(RelaySettings settings, RelayTrust trust) {
  /// @param hasTls whether links have outer TLS and prove their role, as by default
  /// @param transport a value of `--transport`
  public static BenchRelay of(boolean hasTls, String transport) {
    Map<Option<?>, String> flags =
        Map.of(
            OptionSet.CONFIG,
            "perf/relay.properties",
            RelayOptions.LISTEN,
            "127.0.0.1:0",
            RelayOptions.EVENT_LOOPS,
            "1",
            RelayOptions.TRANSPORT,
            transport,
            RelayOptions.TLS,
            hasTls ? "self-signed" : "off",
            RelayOptions.REQUIRE_PROOF,
            hasTls ? "on" : "off");
    OptionReader in = OptionReader.load(RelayOptions.ALL, flags, Map.of());
    CheckedRelay config =
        RelayHostCheck.check(RelayConfig.parse(in), Host.read(), Purpose.START, in);
    if (!in.problems().isEmpty()) {
      throw new IllegalStateException(String.join("\n", in.problems().lines()));
    }
    String pin = config.tls().sha256();
    return new BenchRelay(
        config.settings(), pin == null ? new RelayTrust.Plain() : new RelayTrust.Pins(Set.of(pin)));
  }
}
