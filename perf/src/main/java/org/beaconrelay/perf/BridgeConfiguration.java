package org.beaconrelay.perf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.values.PerService;
import org.jspecify.annotations.Nullable;

/// The configuration file of an operator's bridge, as `beacon bridge` reads it.
public final class BridgeConfiguration {
  /// The options that change how much a bridge carries. Its relays, services, identity and files
  /// for output must not apply to one that is only measured.
  private static final List<Option<?>> LIMITS =
      List.of(
          BridgeOptions.POOL,
          BridgeOptions.MAX_TUNNELS,
          BridgeOptions.MAX_TUNNELS_PER_BROKER,
          EndpointOptions.BUFFER_MEMORY);

  private BridgeConfiguration() {}

  /// The options for a bridge with the same limits.
  ///
  /// @param file null for the defaults
  /// @throws IllegalArgumentException if it has errors
  public static List<String> flags(@Nullable Path file) {
    OptionValues values = RelayConfiguration.read(BridgeOptions.ALL, file);
    List<String> flags = new ArrayList<>(RelayConfiguration.flags(values, LIMITS));
    if (values.isGiven(BridgeOptions.MAX_CONNECTIONS)) { // without the limits of its services
      flags.add(BridgeOptions.MAX_CONNECTIONS.flag() + "=" + commonLimit(values));
    }
    return flags;
  }

  /// The `--max-connections` of all services together.
  public static int commonLimit(OptionValues values) {
    return givenCommonLimit(values).orElse(EndpointOptions.DEFAULT_CONNECTION_COUNT);
  }

  /// Empty unless the user has set `--max-connections` without the name of a service.
  public static Optional<Integer> givenCommonLimit(OptionValues values) {
    return values.get(BridgeOptions.MAX_CONNECTIONS, List.of()).stream()
        .filter(given -> given.service().isEmpty())
        .map(PerService::value)
        .findFirst();
  }
}
