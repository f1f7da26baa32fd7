package org.beaconrelay.app.commands.check;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.CheckOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;

/// The configuration files of the packages, for a check that is not told what to test.
record PackagedFiles(Path folder) {
  /// The options that select an endpoint or a path, which may differ from that of the packaged
  /// files.
  private static final List<Option<?>> SELECTING =
      List.of(
          OptionSet.CONFIG,
          EndpointOptions.RELAYS,
          EndpointOptions.RELAY_PIN,
          EndpointOptions.RELAY_CA,
          EndpointOptions.RELAY_TLS,
          EndpointOptions.KEPT_IDENTITY,
          EndpointOptions.CA,
          EndpointOptions.CERT,
          EndpointOptions.KEY,
          BrokerOptions.INVITE,
          BrokerOptions.LISTEN,
          BridgeOptions.SERVICES,
          StoreOptions.ADDRESS);

  static boolean selectsNothing(OptionValues values) {
    return SELECTING.stream().noneMatch(values::isGiven);
  }

  /// The files that are in use on this host, the broker's first: its check covers the whole path.
  ///
  /// @return none if the options select something themselves
  List<Path> meantBy(OptionReader in) {
    if (!selectsNothing(in.values())) {
      return List.of();
    }
    String side = in.find(CheckOptions.AS);
    return (side == null ? Stream.of("broker", "bridge") : Stream.of(side))
        .map(each -> folder.resolve(each + ".conf"))
        .filter(PackagedFiles::isInUse)
        .toList();
  }

  /// A package installs both files, with the required options as comments. A file that has errors
  /// or cannot be read counts, so that the check reports that.
  private static boolean isInUse(Path file) {
    if (Files.notExists(file)) {
      return false;
    }
    OptionReader in =
        OptionReader.load(CheckOptions.ALL, Map.of(OptionSet.CONFIG, file.toString()), Map.of());
    return !in.problems().isEmpty()
        || Stream.<Option<?>>of(
                BrokerOptions.LISTEN,
                BrokerOptions.INVITE,
                BridgeOptions.SERVICES,
                EndpointOptions.RELAYS)
            .anyMatch(in::isGiven);
  }
}
