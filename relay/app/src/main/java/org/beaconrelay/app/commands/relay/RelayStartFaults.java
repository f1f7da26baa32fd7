package org.beaconrelay.app.commands.relay;

import java.io.IOException;
import java.nio.file.Path;
import org.beaconrelay.app.options.ClusterOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.NeededDirectories;
import org.beaconrelay.app.options.OwnSockets;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.app.options.RelayOptions;

/// The checks for faults that would stop the start of a relay with valid options. They change
/// nothing. Only `--check-config` tests the host: a start finds those faults in its own steps.
final class RelayStartFaults {
  private RelayStartFaults() {}

  /// Adds them to the problems of the configuration.
  static void find(CheckedRelay checked, Purpose purpose, Findings findings) {
    OwnSockets sockets = new OwnSockets(findings);
    checked.settings().listen().addresses().forEach(each -> sockets.add(RelayOptions.LISTEN, each));
    checked.admin().ifPresent(admin -> sockets.addDual(RelayOptions.ADMIN, admin));
    CheckedCluster cluster = checked.cluster();
    if (cluster != null) {
      sockets.addDual(ClusterOptions.LISTEN, cluster.settings().listen());
      sockets.addDual(ClusterOptions.LISTEN, cluster.hops());
    }
    if (purpose != Purpose.CHECK_CONFIG) {
      return;
    }
    sockets.tryAddresses();
    Path directory = checked.tls().directoryToWrite();
    if (directory != null) {
      NeededDirectories.requireCreatable(findings, RelayOptions.IDENTITY, directory);
    }
    try {
      RelayProcess.requireDataPath(checked.settings());
    } catch (IOException e) {
      findings
          .problems()
          .addUnavailable(RelayOptions.DATA_PATH.flag(), String.valueOf(e.getMessage()));
    }
  }
}
