package org.beaconrelay.machines.bridge;

import java.util.SortedMap;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.OpenRequest;

/// An observer of a bridge's access decisions: opened and refused connections, issued certificates,
/// and denied brokers. It feeds the access log and the traffic counters. No method may block.
///
/// **Thread:** any.
public interface AccessListener {
  AccessListener IGNORED = new AccessListener() {};

  /// @param leg has carried no data yet; this is its loop
  /// @param connectNs how long it took to connect, with the lookup of the service's name
  default void onOpened(
      TunnelPeer peer, Service service, OpenRequest request, LocalSocket leg, long connectNs) {}

  /// @param service the name that the request means; the bridge may have no such service
  default void onRefused(TunnelPeer peer, String service, OpenRequest request, Refusal reason) {}

  /// @param issued SHA-256 of the new certificate
  /// @param login the secret store's facts about the broker's token; empty without one
  default void onCertified(TunnelPeer peer, String issued, SortedMap<String, String> login) {}

  default void onDenied(TunnelPeer peer, DeniedException denial) {}
}
