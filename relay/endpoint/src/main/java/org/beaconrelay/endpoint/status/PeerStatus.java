package org.beaconrelay.endpoint.status;

import java.time.Instant;

/// Whether a relay, the bridge or a service can be reached.
///
/// @param peer the relay, service or bridge
/// @param state the result of the latest attempt to connect
/// @param since when the state changed
/// @param links links that wait at a relay, or tunnels to the bridge
/// @param problem why the latest attempt failed, otherwise empty
public record PeerStatus(Peer peer, State state, Instant since, int links, String problem) {
  /// The kind that stands for the health check of a service that accepts connections.
  public static final String HEALTH = "health";

  /// Something that an endpoint connects to.
  ///
  /// @param kind `relay`, `bridge`, `service`, or [#HEALTH] while a health check fails
  /// @param name as configured, such as `relay.example.com:443`; empty for the bridge
  /// @param address the IP address, if the name of a relay has to be resolved; otherwise empty
  public record Peer(String kind, String name, String address) {
    /// Name and address: `relay.example.com:443 (192.0.2.1)`.
    public String place() {
      return name + (address.isEmpty() ? "" : " (" + address + ")");
    }

    public boolean isHealth() {
      return kind.equals(HEALTH);
    }

    /// How messages name it: `relay relay.example.com:443 (192.0.2.1)`.
    @Override
    public String toString() {
      return ((isHealth() ? "service" : kind) + " " + place()).strip();
    }
  }

  /// The result of the latest attempt to connect.
  public enum State {
    UNTRIED,
    CONNECTED,
    LOST,
    /// A service whose test is off, until its next caller.
    UNTESTED
  }

  /// Also if that is only assumed.
  public boolean isConnected() {
    return state == State.CONNECTED || state == State.UNTESTED;
  }

  /// Whether it is connected, or only its health check fails.
  public boolean acceptsConnections() {
    return isConnected() || peer.isHealth();
  }

  /// Says that it cannot be reached or is not healthy, and why.
  public String fault() {
    return (peer.isHealth() ? peer + " is not healthy" : "no connection to " + peer)
        + (problem.isEmpty() ? " yet" : ": " + problem);
  }
}
