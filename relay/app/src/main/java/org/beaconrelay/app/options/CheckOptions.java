package org.beaconrelay.app.options;

import static org.beaconrelay.app.options.OptionGroup.CONFIGURATION;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.app.values.HostPorts;
import org.beaconrelay.app.values.PerService;
import org.beaconrelay.app.values.ValueType;

/// The options of `beacon check`: those of a broker, those of a bridge, and its own.
public final class CheckOptions {
  /// The bridge's come first, because only its `--max-connections` is repeatable.
  public static final OptionSet ALL = new OptionSet(BridgeOptions.ALL, BrokerOptions.ALL);

  public static final Option<List<PerService<String>>> TLS_NAMES =
      ALL.add(
              CONFIGURATION,
              "tls-name",
              PerService.listOf(HostPorts.HOST).labelled("[SERVICE=]HOST"))
          .help(
              "Also test that the service's TLS certificate is valid for this name. With several"
                  + " services, write `vault=vault.example.com`.");

  public static final Option<Path> TLS_CA =
      ALL.addDerived(CONFIGURATION, "tls-ca", ValueType.FILE, "CA certificates of the host")
          .help("CAs (PEM) for `--tls-name`. Without them, an unknown issuer is only a warning.");

  public static final Option<String> AS =
      ALL.addDerived(
              CONFIGURATION,
              "as",
              ValueType.oneOf(List.of("broker", "bridge")),
              "`bridge` if there is a `--service`")
          .help("Whose options these are.");

  public static final Option<Duration> TIMEOUT =
      ALL.add(
              CONFIGURATION,
              "timeout",
              ValueType.time(Duration.ofSeconds(1), Duration.ofHours(1)),
              Duration.ofMinutes(2))
          .help("Time for the whole check. Hops without an answer then fail.");

  public static final Option<Boolean> JSON =
      ALL.add(CONFIGURATION, "json", ValueType.SWITCH, false).help("Print the result as JSON.");

  /// The options that only `beacon check` has.
  public static final List<Option<?>> OWN = List.of(TLS_NAMES, TLS_CA, AS, TIMEOUT, JSON);

  private CheckOptions() {}
}
