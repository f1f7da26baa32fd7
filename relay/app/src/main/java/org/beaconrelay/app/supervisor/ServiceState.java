package org.beaconrelay.app.supervisor;

import java.time.Instant;
import java.util.List;

/// What else belongs to the service of this process, and what of it is not in effect.
///
/// @param earlier the processes that finish their connections, the oldest first
/// @param isRestartPending whether the service was restarted, and no process has taken over from
///   this one
/// @param notApplied see [Reloader#notApplied]
public record ServiceState(
    List<Earlier> earlier, boolean isRestartPending, List<String> notApplied) {
  /// Without systemd, and with all files applied.
  public static final ServiceState NONE = new ServiceState(List.of(), false, List.of());

  /// @param connections -1 if it is of a version that does not tell
  public record Earlier(long pid, Instant started, int connections) {}
}
