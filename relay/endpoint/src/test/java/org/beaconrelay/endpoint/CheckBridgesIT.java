package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.endpoint.EndpointFixture.IDENTITIES;
import static org.beaconrelay.endpoint.EndpointFixture.WAIT;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.BrokerRules;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.check.BrokerCheck;
import org.beaconrelay.endpoint.check.CheckReport;
import org.beaconrelay.endpoint.check.Line;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.endpoint.check.PathCheck;
import org.beaconrelay.endpoint.check.PathHop;
import org.beaconrelay.endpoint.check.ServiceNames;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The check of a broker, with several bridges.
@ExtendWith(LeakCheck.class)
@Tag("slow")
final class CheckBridgesIT extends ClosesParts {
  private final RelayFixture relay = keep(RelayFixture.withoutProof());
  private final HostPort up = keep(TestServer.start(TestServer::readAll)).address();
  private final HostPort down = new HostPort("127.0.0.1", StablePorts.next());
  private final RecordingObserver said = new RecordingObserver();
  private List<HostPort> relays = List.of(relay.address());
  private Map<String, String> tlsNames = Map.of();
  private BrokerRules rules = BrokerRules.CERTIFICATE_IS_ENOUGH;
  private int maxConnections = 100;

  CheckBridgesIT() throws Exception {}

  private static NamedService tcp(String name, HostPort address) {
    return new NamedService(name, new ServiceAddress.Tcp(address));
  }

  private Bridge bridge(NamedService... services) throws IOException {
    return bridgeAt(relay, services);
  }

  private Bridge bridgeAt(RelayFixture at, NamedService... services) throws IOException {
    int waiting = at.waitingLinks();
    Bridge.Settings settings =
        EndpointFixture.bridgeSettings(
                List.of(at.address()),
                at.trust(),
                IDENTITIES.bridgeIdentity(),
                List.of(services),
                null,
                4,
                maxConnections)
            .with(IDENTITIES.bridgeIdentity(), rules);
    Bridge bridge = keep(Bridge.start(settings, said));
    Patience.until(
        WAIT,
        "the bridge waits",
        () -> at.waitingLinks() > waiting && bridge.status().waitingLinks() == 4);
    return bridge;
  }

  private CheckReport check(String... used) {
    return check(WAIT, used);
  }

  private CheckReport check(Duration atMost, String... used) {
    return PathCheck.run(
        new BrokerCheck.Settings(
            new RelayRoute(relays, Map.of(), relay.trust()),
            IDENTITIES.brokerIdentity(),
            null,
            Set.of(used),
            Duration.ofSeconds(5),
            false,
            new ServiceNames(tlsNames, null)),
        atMost);
  }

  /// The lines that warn or fail, such as `WARN service db`. The outer TLS is off in these tests.
  private static List<String> faults(CheckReport report) {
    return Stream.concat(report.lines(Status.FAIL), report.lines(Status.WARN))
        .map(
            line -> "%s %s %s".formatted(line.status(), line.hop().label(), line.service()).strip())
        .filter(text -> !text.equals("WARN outer-tls"))
        .toList();
  }

  private static List<Line> reached(CheckReport report) {
    return report.lines(Status.OK).filter(line -> !line.service().isEmpty()).toList();
  }

  // ---- several bridges

  @Test
  void bridgesCanOfferDifferentServices() throws Exception {
    String a = bridge(tcp("a", up)).status().tag();
    String b = bridge(tcp("b", up)).status().tag();

    CheckReport report = check("a", "b");

    assertThat(faults(report)).isEmpty();
    assertThat(reached(report))
        .map(line -> line.bridge() + line.service())
        .containsExactlyInAnyOrder(a + "a", b + "b");
    assertThat(check("a", "c").lines(Status.FAIL))
        .hasSize(2)
        .allMatch(line -> line.result().contains("wants c,"));
  }

  @Test
  void theyCanWaitAtDifferentRelays() throws Exception {
    RelayFixture other = keep(RelayFixture.withoutProof());
    bridge(tcp("a", up));
    bridgeAt(other, tcp("b", up));
    relays = List.of(relay.address(), other.address());

    assertThat(faults(check("a", "b"))).isEmpty();
  }

  @Test
  void aServiceFailsOnlyIfNoBridgeReachesIt() throws Exception {
    bridge(tcp("a", up), tcp("b", down));
    bridge(tcp("a", down), tcp("b", down));

    assertThat(faults(check()))
        .containsExactly("FAIL service b", "FAIL service b", "WARN service a");
  }

  @Test
  void aFailedHandshakeOfTheServiceCountsAtEachBridge() throws Exception {
    HostPort plain = keep(TestServer.start(_ -> {})).address();
    bridge(tcp("a", plain));
    bridge(tcp("a", plain));
    tlsNames = Map.of("a", "a.test");

    assertThat(faults(check("a"))).containsExactly("FAIL service-tls a", "FAIL service-tls a");
  }

  @Test
  void aBridgeThatDeniesTheBrokerIsAWarningBesideOneThatServesIt() throws Exception {
    rules =
        _ -> {
          throw new DeniedException("a broker", DenyReason.UNKNOWN);
        };
    bridge(tcp("a", up));
    assertThat(faults(check("a"))).containsExactly("FAIL access");

    rules = BrokerRules.CERTIFICATE_IS_ENOUGH;
    bridge(tcp("a", up));
    assertThat(faults(check("a"))).containsExactly("WARN access");
  }

  @Test
  void aBrokerNeedNotBeAllowedAServiceOfEachBridge() throws Exception {
    rules = _ -> new BrokerRules.AdmittedBroker("limited", Set.of("a"));
    bridge(tcp("b", up));
    assertThat(faults(check())).containsExactly("FAIL offer");

    bridge(tcp("a", up));
    assertThat(faults(check())).isEmpty();
  }

  @Test
  void aListenerWithoutANameGetsTheDefaultService() throws Exception {
    bridge(tcp("0", down), tcp("", up));
    assertThat(faults(check(""))).containsExactly("WARN service 0");

    bridge(tcp("db", up));
    assertThat(faults(check(""))).containsExactly("WARN service 0");
  }

  @Test
  void aListenerHasToNameANamedService() throws Exception {
    bridge(tcp("db", up));

    assertThat(check("").lines(Status.FAIL))
        .singleElement()
        .satisfies(line -> assertThat(line.advice()).startsWith("Write --listen ADDRESS=db"));
    assertThat(faults(check("db"))).isEmpty();
  }

  @Test
  void theDefaultServiceCanHaveAnotherPortAtEachBridge() throws Exception {
    bridge(tcp("", up));
    bridge(tcp("", keep(TestServer.start(TestServer::readAll)).address()));
    assertThat(faults(check(""))).containsExactly("WARN offer", "WARN offer");
  }

  // ---- the tunnel that callers use

  @Test
  void probesEachServiceAndEndsItsSession() throws Exception {
    Bridge bridge = bridge(tcp("a", up), tcp("b", down));

    CheckReport report = check();

    assertThat(faults(report)).containsExactly("FAIL service b");
    assertThat(reached(report))
        .singleElement()
        .matches(line -> line.result().endsWith("beacon-tunnel/3"));
    assertThat(said.problems()).allMatch(problem -> problem.contains(down.toString()));
    Patience.until(WAIT, "no session is left", () -> bridge.status().sessions().open() == 0);
  }

  @Test
  void reachesServicesThatNeverAnswerOrNeverEnd() throws Exception {
    TestServer silent = keep(TestServer.handingOver(new LinkedBlockingQueue<>()));
    TestServer endless =
        keep(
            TestServer.start(
                socket -> {
                  while (!socket.isClosed()) {
                    socket.getOutputStream().write(new byte[8_192]);
                  }
                }));
    bridge(tcp("endless", endless.address()), tcp("silent", silent.address()));

    assertThat(faults(check())).isEmpty();
    assertThat(said.problems()).isEmpty();
  }

  @Test
  void aConnectionThatWaitsForRoomHasNotReachedTheService() throws Exception {
    maxConnections = 1;
    Bridge bridge = bridge(tcp("a", up));
    RawPeer other =
        keep(RawPeer.connect(relay, Role.BROKER, IDENTITIES.broker(), RawPeer.SHARED_VERSION));
    other.greet();
    other.send(RawPeer.frame(RawPeer.OPEN, 1, 1, 0L, 0L, 1, (byte) 0, new byte[] {1, 'a', 0}));
    Patience.until(WAIT, "the bridge is full", () -> bridge.status().connections().open() == 1);
    bridge(tcp("a", up));

    CheckReport report = check(Duration.ofSeconds(2), "a");

    assertThat(reached(report)).hasSizeLessThan(2);
    assertThat(report.lines(Status.FAIL)).as("the time is up").isNotEmpty();
  }

  @Test
  void namesABridgeWithAnUnknownProtocol() throws Exception {
    FutureTask<CheckReport> checking = new FutureTask<>(this::check);
    Thread.ofVirtual().start(checking);
    RawPeer.assertIsCutOff(
        () ->
            keep(RawPeer.connect(relay, Role.BRIDGE, IDENTITIES.bridge(), "")).frames().receive());

    assertThat(checking.get().lines(Status.FAIL))
        .singleElement()
        .matches(line -> line.hop() == PathHop.END_TO_END)
        .asString()
        .contains("the bridge speaks an unknown protocol");
  }

  @Test
  void aBridgeThatStopsServesNoCaller() throws Exception {
    FutureTask<CheckReport> checking = new FutureTask<>(this::check);
    Thread.ofVirtual().start(checking);
    RawPeer bridge =
        keep(RawPeer.connect(relay, Role.BRIDGE, IDENTITIES.bridge(), RawPeer.SHARED_VERSION));
    bridge.await(RawPeer.HELLO);

    bridge.send(
        RawPeer.frame(RawPeer.SERVICES, 0, (byte) 1, (byte) 'a'),
        RawPeer.frame(RawPeer.HELLO, 0, (Object) new byte[RawPeer.ID_LENGTH + 1]),
        RawPeer.frame(RawPeer.STOP, 0));

    bridge.await(RawPeer.QUIT);
    bridge.close();
    assertThat(faults(checking.get())).containsExactly("FAIL access");
  }
}
