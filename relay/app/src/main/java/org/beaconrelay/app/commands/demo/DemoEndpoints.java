package org.beaconrelay.app.commands.demo;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.PrivateKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.pki.Validity;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.BrokerRules;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.machines.bridge.ServiceLimits;

/// The identities and settings of a bridge and a broker with a new CA.
record DemoEndpoints(
    CertificateAuthority ca, EndpointIdentity ofBridge, EndpointIdentity ofBroker) {
  static final Duration TIMEOUT = Duration.ofSeconds(20);
  static final String LOOPBACK = "127.0.0.1";
  static final int POOL = 4;

  static DemoEndpoints create() throws PkiException {
    CertificateAuthority ca = CertificateAuthority.create("Demo bridge CA", InstantSource.system());
    return new DemoEndpoints(
        ca,
        identity(ca, ca.issueBridge(Validity.LEAF)),
        identity(ca, ca.issueBroker(Validity.LEAF)));
  }

  private static EndpointIdentity identity(CertificateAuthority ca, KeyedCertificate own) {
    return new EndpointIdentity(ca.own().certificate(), own.chain(), own.key());
  }

  List<PrivateKey> keys() {
    return List.of(ca.own().key(), ofBridge.key(), ofBroker.key());
  }

  Bridge.Settings bridge(List<DemoRelay> relays, int servicePort) {
    return new Bridge.Settings(
        new RelayRoute(relays.stream().map(DemoRelay::address).toList(), Map.of(), pinsOf(relays)),
        List.of(ofBridge),
        List.of(new NamedService("", new ServiceAddress.Tcp(new HostPort(LOOPBACK, servicePort)))),
        POOL,
        new ServiceLimits(POOL * 2, Map.of()),
        4_096,
        1_024,
        BrokerRules.CERTIFICATE_IS_ENOUGH,
        false);
  }

  /// @param dialled the addresses of the relays, or of something that leads to them
  Broker.Settings broker(List<DemoRelay> relays, List<HostPort> dialled) {
    return new Broker.Settings(
        new RelayRoute(dialled, Map.of(), pinsOf(relays)),
        ofBroker,
        List.of(new Listener(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "")),
        SocketAccess.DEFAULT,
        TIMEOUT,
        /* dialsAhead= */ false,
        1,
        false);
  }

  private static RelayTrust pinsOf(List<DemoRelay> relays) {
    return new RelayTrust.Pins(
        relays.stream()
            .map(relay -> relay.run().ready().certificateSha256())
            .collect(Collectors.toSet()));
  }
}
