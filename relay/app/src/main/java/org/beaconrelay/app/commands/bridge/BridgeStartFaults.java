package org.beaconrelay.app.commands.bridge;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.beaconrelay.app.endpoint.CheckedEndpoint;
import org.beaconrelay.app.endpoint.EndpointStartFaults;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.NeededDirectories;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.identity.directory.BridgeFolder;

/// The [EndpointStartFaults] of a bridge.
final class BridgeStartFaults {
  private BridgeStartFaults() {}

  static void find(CheckedEndpoint config, Purpose purpose, Findings findings) {
    if (!EndpointStartFaults.find(config, List.of(), purpose, findings)) {
      return;
    }
    Path directory = config.identity().directory();
    if (directory != null && BridgeFolder.exists(directory)) {
      try {
        BridgeFolder.open(directory, InstantSource.system());
      } catch (PkiException e) {
        findings.refuseUnavailable(EndpointOptions.KEPT_IDENTITY, e.problem());
      }
    } else if (directory != null) {
      NeededDirectories.requireCreatable(findings, EndpointOptions.KEPT_IDENTITY, directory);
    }
  }
}
