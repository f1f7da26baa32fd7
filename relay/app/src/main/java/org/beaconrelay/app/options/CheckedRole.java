package org.beaconrelay.app.options;

import org.beaconrelay.app.terminal.Terminal;
import org.jspecify.annotations.Nullable;

/// A relay, a bridge or a broker whose [RoleConfig] has passed the checks of the host.
public interface CheckedRole {
  /// Runs until SIGTERM or SIGINT, which end the process.
  ///
  /// @param findings of the start
  /// @param file null if there is none that a reload can read
  /// @return an [ExitCode][org.beaconrelay.app.terminal.ExitCode] if it could not start
  int run(Findings findings, @Nullable ConfigFile file, Terminal terminal);
}
