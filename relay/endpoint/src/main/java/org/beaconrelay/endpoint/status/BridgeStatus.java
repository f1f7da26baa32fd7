package org.beaconrelay.endpoint.status;

import java.util.List;

/// A bridge process, as a broker sees it. All bridges of earlier versions count as one.
///
/// @param tag as the bridge shows it; empty for an earlier version
/// @param services those that this broker may use
/// @param unreachable those of them that the bridge cannot reach
/// @param connections of this broker, up to a second ago
public record BridgeStatus(
    String tag,
    State state,
    List<String> services,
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

  /// @param service empty for its only one
  public boolean offers(String service) {
    return service.isEmpty() ? services.size() == 1 : services.contains(service);
  }

  /// Whether a new caller of a service could get there through this bridge.
  public boolean reaches(String service) {
    return (state == State.READY || state == State.FULL)
        && offers(service)
        && (service.isEmpty() ? unreachable.isEmpty() : !unreachable.contains(service));
  }
}
