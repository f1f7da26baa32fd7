package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.BrokerRules;
import org.beaconrelay.endpoint.bridge.CallerProxyHeader;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.machines.bridge.ServiceLimits;
import org.beaconrelay.testing.Patience;
import org.jspecify.annotations.Nullable;

/// A bridge with a service and a broker, connected to the relay that the test provides.
public final class EndpointFixture implements AutoCloseable {
  static final Identities IDENTITIES = Identities.make();
  static final Duration WAIT = Duration.ofSeconds(20);

  private static final String REFUSAL = "closed a connection: ";
  private static final int MAX_EARLY_CALLERS = 20;

  final RecordingObserver bridgeSaid = new RecordingObserver();
  final RecordingObserver brokerSaid = new RecordingObserver();
  final Bridge bridge;
  final Broker broker;

  private EndpointFixture(Bridge.Settings bridge, Broker.Settings broker) throws IOException {
    this.bridge = Bridge.start(bridge, bridgeSaid);
    this.broker = Broker.start(broker, brokerSaid);
  }

  /// Starts both, and waits until the bridge is ready.
  static EndpointFixture start(RelayFixture relay, TestServer service) throws Exception {
    return start(relay, service, 2);
  }

  static EndpointFixture start(RelayFixture relay, TestServer service, int pool) throws Exception {
    EndpointFixture rig =
        new EndpointFixture(
            bridge(List.of(relay.address()), relay.trust(), service.address(), pool),
            broker(List.of(relay.address()), relay.trust()));
    rig.bridgeSaid.awaitReady();
    return rig;
  }

  static EndpointFixture of(Bridge.Settings bridge, Broker.Settings broker) throws IOException {
    return new EndpointFixture(bridge, broker);
  }

  static Bridge.Settings bridge(
      List<HostPort> relays, RelayTrust trust, HostPort service, int pool) {
    return bridgeSettings(
        relays,
        trust,
        IDENTITIES.bridgeIdentity(),
        services(service),
        null,
        pool,
        Math.max(pool, 1_000));
  }

  /// A bridge without proxies, with one bridge CA, and for all of its brokers.
  static Bridge.Settings bridgeSettings(
      List<HostPort> relays,
      RelayTrust trust,
      EndpointIdentity identity,
      List<NamedService> services,
      @Nullable CallerProxyHeader proxyHeader,
      int pool,
      int maxConnections) {
    return new Bridge.Settings(
        new RelayRoute(relays, Map.of(), trust),
        List.of(identity),
        services.stream()
            .map(each -> new NamedService(each.name(), each.address(), proxyHeader, true, null))
            .toList(),
        pool,
        new ServiceLimits(maxConnections, Map.of()),
        4_096,
        1_024,
        BrokerRules.CERTIFICATE_IS_ENOUGH,
        false);
  }

  /// A broker without proxies.
  static Broker.Settings brokerSettings(
      List<HostPort> relays,
      RelayTrust trust,
      EndpointIdentity identity,
      List<Listener> listen,
      Duration waitTimeout,
      boolean dialsAhead,
      int maxConnections) {
    return new Broker.Settings(
        new RelayRoute(relays, Map.of(), trust),
        identity,
        listen,
        SocketAccess.DEFAULT,
        waitTimeout,
        dialsAhead,
        maxConnections,
        false);
  }

  /// The only service of a bridge.
  static List<NamedService> services(HostPort service) {
    return List.of(new NamedService("", new ServiceAddress.Tcp(service)));
  }

  static Broker.Settings broker(List<HostPort> relays, RelayTrust trust) {
    return brokerSettings(
        relays,
        trust,
        IDENTITIES.brokerIdentity(),
        List.of(new Listener(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "")),
        WAIT,
        /* dialsAhead= */ false,
        1_000);
  }

  /// Opens a connection to the broker.
  Socket call() throws IOException {
    Socket caller = new Socket(broker.address().getAddress(), broker.address().getPort());
    caller.setTcpNoDelay(true);
    return caller;
  }

  /// Checks that the broker resets a caller, and returns the line that says why.
  ///
  /// On a busy host, a short wait timeout can expire before the first dial has ended. The broker
  /// knows no reason then, so the line is that of the next caller.
  ///
  /// @param sent the bytes that each caller sends
  String refusalAfterADial(byte... sent) {
    for (int callers = 1; callers <= MAX_EARLY_CALLERS; callers++) {
      assertThatThrownBy(
              () -> {
                try (Socket caller = call()) {
                  caller.getOutputStream().write(sent);
                  int _ = caller.getInputStream().read();
                }
              })
          .isInstanceOf(SocketException.class)
          .isNotInstanceOf(ConnectException.class);
      String refusal = awaitRefusals(callers).getLast();
      if (!refusal.equals(REFUSAL + "no answer in time")) {
        return refusal;
      }
    }
    throw new AssertionError("no dial has ended: " + brokerSaid.problems());
  }

  private List<String> awaitRefusals(int count) {
    Patience.until(WAIT, count + " refusals", () -> refusals().size() >= count);
    return refusals();
  }

  private List<String> refusals() {
    return brokerSaid.problems().stream().filter(problem -> problem.startsWith(REFUSAL)).toList();
  }

  @Override
  public void close() {
    broker.close();
    bridge.close();
  }
}
