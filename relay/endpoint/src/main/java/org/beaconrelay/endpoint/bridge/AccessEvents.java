package org.beaconrelay.endpoint.bridge;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.SortedMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.beaconrelay.base.text.Enums;
import org.beaconrelay.endpoint.net.PlainSocket;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.bridge.AccessListener;
import org.beaconrelay.machines.bridge.Refusal;
import org.beaconrelay.machines.bridge.Service;
import org.beaconrelay.machines.bridge.TunnelPeer;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.OpenRequest;
import org.beaconrelay.machines.tunnel.ServiceOffer;

/// Creates an [AccessEvent] for each decision of a bridge, and for the end of each connection.
///
/// **Thread:** any.
///
/// @param log must not block
record AccessEvents(String tag, Consumer<AccessEvent> log) implements AccessListener {
  @Override
  public void onOpened(
      TunnelPeer peer, Service service, OpenRequest request, LocalSocket leg, long connectNs) {
    InetSocketAddress own = ((PlainSocket) leg.socket()).localAddress();
    int port = own == null ? 0 : own.getPort();
    AccessEvent.Opened opened =
        new AccessEvent.Opened(
            ThreadLocalRandom.current().nextLong(), service.name(), request.caller(), port);
    String name = peer.name();
    X509Certificate certificate =
        certificateOf(peer); // not the peer, which keeps its tunnel in memory
    long openedNs = System.nanoTime();
    add(name, certificate, opened);
    leg.socket().whenClosed(() -> add(name, certificate, closed(opened, openedNs, leg)));
  }

  private static AccessEvent.Closed closed(
      AccessEvent.Opened opened, long openedNs, LocalSocket leg) {
    ResetReason reason = leg.resetReason();
    String ending =
        leg.hasCompleted() ? "completed" : reason == null ? "reset" : Enums.word(reason);
    return new AccessEvent.Closed(
        opened,
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - openedNs),
        leg.writtenBytes(),
        leg.readBytes(),
        ending);
  }

  @Override
  public void onRefused(TunnelPeer peer, String service, OpenRequest request, Refusal reason) {
    // The log has an empty name for a listener without one, whatever the broker has sent for it.
    boolean isUnnamed =
        request.service().equals(ServiceOffer.NO_DEFAULT) && !service.equals(request.service());
    String asked = isUnnamed ? "" : request.service();
    add(
        peer.name(),
        certificateOf(peer),
        new AccessEvent.Refused(asked, request.caller(), Enums.word(reason)));
  }

  @Override
  public void onCertified(TunnelPeer peer, String issued, SortedMap<String, String> login) {
    add(peer.name(), certificateOf(peer), new AccessEvent.Certified(issued, login));
  }

  @Override
  public void onDenied(TunnelPeer peer, DeniedException denial) {
    add(
        denial.name().isEmpty() ? peer.name() : denial.name(),
        certificateOf(peer),
        new AccessEvent.Denied(Enums.word(denial.reason()), denial.detail()));
  }

  private void add(String name, X509Certificate certificate, AccessEvent.What what) {
    String broker = name.isEmpty() ? SubjectNames.of(certificate) : name;
    log.accept(new AccessEvent(System.currentTimeMillis(), tag, broker, certificate, what));
  }

  private static X509Certificate certificateOf(TunnelPeer peer) {
    return ((ShownCertificate) peer.credentials()).certificate();
  }
}
