package org.beaconrelay.app.commands.relay;

import java.io.IOException;
import java.nio.file.Path;
import org.beaconrelay.app.options.ClusterOptions;
import org.beaconrelay.app.options.NeededDirectories;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.OwnSockets;
import org.beaconrelay.app.options.RelayOptions;

/// The checks for what would stop the start of a relay whose options are each valid. They change
/// nothing. Only `--check-config` tests the host: a start finds those faults in its own steps.
final class RelayStartFaults {
  private RelayStartFaults() {}

  /// Adds them to the problems of the configuration.
  static void find(CheckedRelay config) {
    OptionValues values = config.values();
    OwnSockets sockets = new OwnSockets(values);
    config.settings().listen().addresses().forEach(each -> sockets.add(RelayOptions.LISTEN, each));
    config.admin().ifPresent(admin -> sockets.addDual(RelayOptions.ADMIN, admin));
    CheckedCluster cluster = config.cluster();
    if (cluster != null) {
      sockets.addDual(ClusterOptions.LISTEN, cluster.settings().listen());
      sockets.addDual(ClusterOptions.LISTEN, cluster.hops());
    }
    if (!values.get(OptionSet.CHECK_CONFIG)) {
      return;
    }
    sockets.tryAddresses();
    Path directory = config.tls().directoryToWrite();
    if (directory != null) {
      NeededDirectories.requireCreatable(values, RelayOptions.IDENTITY, directory);
    }
    try {
      RelayProcess.requireDataPath(config.settings());
    } catch (IOException e) {
      values
          .problems()
          .addUnavailable(RelayOptions.DATA_PATH.flag(), String.valueOf(e.getMessage()));
    }
  }
}
