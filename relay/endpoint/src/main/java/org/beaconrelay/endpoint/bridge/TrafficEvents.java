package org.beaconrelay.endpoint.bridge;

import java.net.InetSocketAddress;
import java.util.SortedMap;
import org.beaconrelay.endpoint.net.PlainSocket;
import org.beaconrelay.endpoint.status.TrafficLedger;
import org.beaconrelay.machines.bridge.AccessListener;
import org.beaconrelay.machines.bridge.Refusal;
import org.beaconrelay.machines.bridge.Service;
import org.beaconrelay.machines.bridge.TunnelPeer;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.OpenRequest;

/// Enters connections and refusals in the [TrafficLedger], and passes everything on to the access
/// log. So both have the same events.
///
/// **Thread:** any.
record TrafficEvents(TrafficLedger ledger, AccessListener next) implements AccessListener {
  @Override
  public void onOpened(
      TunnelPeer peer, Service service, OpenRequest request, LocalSocket leg, long connectNs) {
    InetSocketAddress own = ((PlainSocket) leg.socket()).localAddress();
    ledger.onConnected(
        nameOf(peer),
        service.name(),
        connectNs,
        leg,
        own == null ? 0 : own.getPort(),
        ((ServiceDialler) service).port());
    next.onOpened(peer, service, request, leg, connectNs);
  }

  @Override
  public void onRefused(TunnelPeer peer, String service, OpenRequest request, Refusal reason) {
    ledger.onRefused(nameOf(peer), service);
    next.onRefused(peer, service, request, reason);
  }

  @Override
  public void onCertified(TunnelPeer peer, String issued, SortedMap<String, String> login) {
    next.onCertified(peer, issued, login);
  }

  @Override
  public void onDenied(TunnelPeer peer, DeniedException denial) {
    next.onDenied(peer, denial);
  }

  private static String nameOf(TunnelPeer peer) {
    return ((ShownCertificate) peer.credentials()).countedAs(peer.name());
  }
}
