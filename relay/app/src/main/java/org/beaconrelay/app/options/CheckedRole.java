package org.beaconrelay.app.options;

import org.beaconrelay.app.terminal.Terminal;

/// A relay, a bridge or a broker with a valid configuration.
public interface CheckedRole {
  /// Runs until SIGTERM or SIGINT, which end the process.
  ///
  /// @param configLine every value in effect
  /// @return an [ExitCode][org.beaconrelay.app.terminal.ExitCode] if it could not start
  int run(String configLine, Terminal terminal);
}
