package org.beaconrelay.endpoint.status;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A bridge process, as a broker sees it.
///
/// @param tag as the bridge shows it
/// @param services the services that this broker may use
/// @param defaultService the one that a listener without a name gets; null if it gets none
/// @param unreachable the services that the bridge cannot reach
/// @param connections of this broker, up to a second ago
public record BridgeStatus(
    String tag,
    State state,
    List<String> services,
    @Nullable String defaultService,
    List<String> unreachable,
    int tunnels,
    int connections) {

  /// Whether the bridge takes new callers.
  public enum State {
    READY,
    /// New connections would have to wait for room.
    FULL,
    /// It only finishes its connections.
    STOPPING,
    /// Its connections wait for another tunnel.
    LOST
  }

  /// @param service empty for [#defaultService]
  public boolean offers(String service) {
    return service.isEmpty() ? defaultService != null : services.contains(service);
  }

  /// Whether a new caller of a service could get there through this bridge.
  public boolean reaches(String service) {
    return (state == State.READY || state == State.FULL)
        && offers(service)
        && !unreachable.contains(service.isEmpty() ? defaultService : service);
  }
}
