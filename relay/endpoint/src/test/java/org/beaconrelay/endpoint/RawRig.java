package org.beaconrelay.endpoint;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.BrokerRules;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.machines.bridge.ServiceLimits;
import org.beaconrelay.protocol.Role;

/// A relay and a real bridge or broker, whose counterparts are [RawPeer]s.
///
/// **Owns:** everything that it returns.
final class RawRig implements AutoCloseable {
  private static final Identities IDENTITIES = EndpointFixture.IDENTITIES;

  final RecordingObserver said = new RecordingObserver();
  private final Deque<AutoCloseable> owned = new ArrayDeque<>();
  private final RelayFixture relay;

  RawRig() throws Exception {
    this(RelayFixture.withoutProof());
  }

  RawRig(RelayFixture relay) {
    this.relay = own(relay);
  }

  private <T extends AutoCloseable> T own(T part) {
    owned.push(part);
    return part;
  }

  Bridge startBridge(TestServer service) throws Exception {
    return startBridge(service, BrokerRules.CERTIFICATE_IS_ENOUGH);
  }

  Bridge startBridge(TestServer service, BrokerRules rules) throws Exception {
    return startBridge(service, rules, 1_000, 1_000);
  }

  Bridge startBridge(TestServer service, BrokerRules rules, int maxConnections, int maxTunnels)
      throws Exception {
    return own(
        Bridge.start(
            new Bridge.Settings(
                new RelayRoute(List.of(relay.address()), Map.of(), relay.trust()),
                List.of(IDENTITIES.bridgeIdentity()),
                EndpointFixture.services(own(service).address()),
                2,
                new ServiceLimits(maxConnections, Map.of()),
                4_096,
                maxTunnels,
                rules,
                false),
            said));
  }

  Broker startBroker() throws IOException {
    return own(Broker.start(EndpointFixture.broker(List.of(relay.address()), relay.trust()), said));
  }

  /// A broker that dials only when it is asked for a certificate.
  Broker startInvitedBroker() throws IOException {
    Broker.Settings usual = EndpointFixture.broker(List.of(relay.address()), relay.trust());
    return Broker.start(
        EndpointFixture.brokerSettings(
            usual.route().relays(),
            usual.route().trust(),
            IDENTITIES.identity(IDENTITIES.invitation()),
            usual.listen(),
            usual.waitTimeout(),
            /* dialsAhead= */ false,
            1),
        said);
  }

  Socket call(Broker broker) throws IOException {
    Socket caller = own(new Socket(broker.address().getAddress(), broker.address().getPort()));
    caller.setSoTimeout((int) EndpointFixture.WAIT.toMillis());
    return caller;
  }

  RawPeer connect(Role role, KeyedCertificate certificate, String protocol) throws Exception {
    return own(RawPeer.connect(relay, role, certificate, protocol));
  }

  /// A broker that has not sent its HELLO yet.
  RawPeer rawBroker(KeyedCertificate certificate) throws Exception {
    return connect(Role.BROKER, certificate, RawPeer.SHARED_VERSION);
  }

  /// A broker with a new session.
  RawPeer rawSession() throws Exception {
    return rawSession(IDENTITIES.broker());
  }

  RawPeer rawSession(KeyedCertificate certificate) throws Exception {
    RawPeer broker = rawBroker(certificate);
    broker.greet();
    return broker;
  }

  /// A bridge that has not sent anything yet.
  RawPeer rawBridge() throws Exception {
    return connect(Role.BRIDGE, IDENTITIES.bridge(), RawPeer.SHARED_VERSION);
  }

  @Override
  public void close() throws Exception {
    for (AutoCloseable part : owned) {
      part.close();
    }
  }
}
