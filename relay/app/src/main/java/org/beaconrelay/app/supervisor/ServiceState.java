package org.beaconrelay.app.supervisor;

import java.time.Instant;
import java.util.List;

/// What else belongs to the systemd service of this process.
///
/// @param earlier the processes that finish their connections, the oldest first
/// @param isRestartPending whether the service was restarted, and no process has taken over from
///   this one
public record ServiceState(List<Earlier> earlier, boolean isRestartPending) {
  /// Without systemd.
  public static final ServiceState NONE = new ServiceState(List.of(), false);

  /// @param connections -1 if it is of a version that does not tell
  public record Earlier(long pid, Instant started, int connections) {}
}
