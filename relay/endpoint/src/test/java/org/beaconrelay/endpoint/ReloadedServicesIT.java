package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.beaconrelay.endpoint.EndpointFixture.IDENTITIES;
import static org.beaconrelay.endpoint.EndpointFixture.WAIT;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.BrokerRules;
import org.beaconrelay.endpoint.bridge.HealthProbe;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.machines.bridge.ServiceLimits;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A bridge whose services and limit change while it runs.
@Tag("slow")
@SuppressWarnings("NullAway.Init") // each test calls `start`
final class ReloadedServicesIT extends ClosesParts {
  private static final int VAULT = 0;
  private static final int DB = 1;
  private static final Duration AT_ONCE = Duration.ofMillis(1);
  private static final Duration LONG = Duration.ofHours(1);

  private final RelayFixture relay = keep(RelayFixture.withoutProof());
  private final TestServer vaultServer = keep(TestServer.start(TestServer::echo));
  private final TestServer dbServer = keep(TestServer.start(TestServer::echo));
  private final NamedService vault = named("vault", vaultServer.address());
  private final NamedService db = named("db", dbServer.address());
  private final RecordingObserver bridgeSaid = new RecordingObserver();
  private volatile Set<String> allowed = Set.of();
  private String secondListener = "db";
  private Bridge bridge;
  private ServiceLimits limits = new ServiceLimits(10, Map.of());
  private Broker broker;

  ReloadedServicesIT() throws Exception {}

  private static NamedService named(String name, HostPort address) {
    return new NamedService(name, new ServiceAddress.Tcp(address));
  }

  private static NamedService dead(String name) {
    return named(name, new HostPort("127.0.0.1", StablePorts.next()));
  }

  private void start(NamedService... services) throws Exception {
    Bridge.Settings settings =
        EndpointFixture.bridgeSettings(
                List.of(relay.address()),
                relay.trust(),
                IDENTITIES.bridgeIdentity(),
                List.of(services),
                null,
                2,
                10)
            .with(IDENTITIES.bridgeIdentity(), _ -> new BrokerRules.AdmittedBroker("a", allowed));
    bridge = keep(Bridge.start(settings, bridgeSaid));
    bridgeSaid.awaitReady();
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    broker =
        keep(
            Broker.start(
                EndpointFixture.brokerSettings(
                    List.of(relay.address()),
                    relay.trust(),
                    IDENTITIES.brokerIdentity(),
                    List.of(new Listener(anyPort, "vault"), new Listener(anyPort, secondListener)),
                    WAIT,
                    /* dialsAhead= */ true,
                    10),
                new RecordingObserver()));
  }

  private void reload(Duration drainTimeout, NamedService... services) throws Exception {
    try (Change change = new Change()) {
      bridge.prepareServices(List.of(services), limits, drainTimeout, change);
      change.commit();
    }
  }

  private void setLimit(int common) throws Exception {
    limits = new ServiceLimits(common, Map.of());
    reload(AT_ONCE, bridge.services().toArray(NamedService[]::new));
  }

  private Socket call(int listener) throws IOException {
    Socket caller = keep(new Socket());
    caller.connect(broker.listeners().get(listener).address());
    caller.setSoTimeout((int) WAIT.toMillis());
    return caller;
  }

  private Socket open(int listener) throws IOException {
    Socket caller = call(listener);
    assertThat(echoes(caller)).isTrue();
    return caller;
  }

  private static boolean echoes(Socket caller) throws IOException {
    caller.getOutputStream().write('x');
    return caller.getInputStream().read() == 'x';
  }

  private boolean reaches(int listener) {
    try (Socket caller = call(listener)) {
      return echoes(caller);
    } catch (IOException _) {
      return false;
    }
  }

  private static void assertIsReset(Socket caller) {
    assertThatThrownBy(() -> caller.getInputStream().read()).isInstanceOf(SocketException.class);
  }

  private void awaitOffer(String... names) {
    Patience.until(
        WAIT,
        "a tunnel with the new offer",
        () ->
            broker.status().bridges().stream()
                .anyMatch(each -> each.services().equals(List.of(names))));
  }

  @Test
  void anAddedServiceIsReachedAndEndsNothing() throws Exception {
    start(vault);
    Socket kept = open(VAULT);

    reload(AT_ONCE, vault, db);

    Patience.until(WAIT, "the new service", () -> reaches(DB));
    assertThat(echoes(kept)).isTrue();
  }

  @Test
  void aRemovedServiceTakesNoCallerAndDrains() throws Exception {
    start(vault, db);
    Socket kept = open(VAULT);
    Socket draining = open(DB);

    reload(LONG, vault);

    assertThat(reaches(DB)).isFalse();
    awaitOffer("vault");
    assertThat(bridge.applyRules(WAIT)).isTrue();
    assertThat(echoes(draining)).as("in a new tunnel, and after an access check").isTrue();
    assertThat(dbServer.accepted()).isOne();

    reload(AT_ONCE, vault);

    assertIsReset(draining);
    assertThat(echoes(kept)).isTrue();
  }

  @Test
  void aBrokerThatIsLeftWithoutAServiceDrainsToo() throws Exception {
    allowed = Set.of("db");
    start(vault, db);
    Socket draining = open(DB);

    reload(LONG, vault);

    awaitOffer();
    assertThat(echoes(draining)).isTrue();
  }

  @Test
  void aBrokerThatLosesItsRightsDoesNotDrain() throws Exception {
    start(vault, db);
    Socket draining = open(DB);
    reload(LONG, vault);

    allowed = Set.of("vault");
    bridge.applyRules(WAIT);

    assertIsReset(draining);
  }

  @Test
  void aMovedServiceGetsTheNextCaller() throws Exception {
    start(vault, db);
    Socket old = open(DB);

    reload(AT_ONCE, vault, named("db", vaultServer.address()));

    open(DB);
    assertThat(dbServer.accepted()).isOne();
    assertThat(vaultServer.accepted()).isOne();
    assertIsReset(old);
  }

  @Test
  void aCallerThatWaitsForRoomGetsTheTableOfItsTurn() throws Exception {
    start(vault, db);
    setLimit(1);
    Socket first = open(VAULT);
    Socket waiting = call(DB);
    bridgeSaid.awaitProblem("others wait");

    reload(AT_ONCE, vault, named("db", vaultServer.address()));
    first.close();

    assertThat(echoes(waiting)).isTrue();
    assertThat(dbServer.accepted()).isZero();
  }

  @Test
  void aListenerWithoutANameDoesNotGetAServiceThatIsCalledLikeTheFormerDefault() throws Exception {
    secondListener = "";
    NamedService byDefault = named("", dbServer.address());
    start(vault, byDefault);
    setLimit(1);
    Socket first = open(VAULT);
    Socket waiting = call(DB);
    bridgeSaid.awaitProblem("others wait");

    reload(AT_ONCE, vault, named(byDefault.offeredName(), vaultServer.address()));
    first.close();

    assertThatThrownBy(() -> echoes(waiting)).isInstanceOf(SocketException.class);
    assertThat(vaultServer.accepted()).isOne();
  }

  @Test
  void aLowerLimitEndsNothingAndAHigherOneMakesRoom() throws Exception {
    start(vault, db);
    List<Socket> open = List.of(open(VAULT), open(VAULT), open(VAULT));

    setLimit(1);
    Socket waiting = call(DB);
    bridgeSaid.awaitProblem("3 connections are open, so others wait");
    assertThat(dbServer.accepted()).isZero();
    setLimit(4);

    assertThat(echoes(waiting)).isTrue();
    for (Socket each : open) {
      assertThat(echoes(each)).isTrue();
    }
  }

  @Test
  void aServiceThatWorksIsNotReplacedByOneThatDoesNot() throws Exception {
    start(vault, db);

    for (String name : List.of("db", "typo")) {
      assertThatThrownBy(() -> reload(AT_ONCE, vault, dead(name)))
          .hasMessageContainingAll("service " + name, "connection refused");
    }

    assertThat(bridge.services()).containsExactly(vault, db);
    assertThat(bridgeSaid.changes()).as("no outage").noneMatch(line -> line.contains("refused"));
    assertThat(reaches(DB)).isTrue();
  }

  @Test
  void aServiceThatIsDownCanBeAddedMovedAndRemoved() throws Exception {
    start(vault);

    reload(AT_ONCE, vault, dead("db"));
    bridgeSaid.awaitChange("no connection to service db=");
    reload(AT_ONCE, vault, dead("db"));
    reload(AT_ONCE, vault, dead("other"));
    reload(AT_ONCE, vault, db);

    Patience.until(WAIT, "the service", () -> reaches(DB));
  }

  @Test
  void aHealthCheckRunsOnlyWhileItIsInTheTable() throws Exception {
    AtomicInteger running = new AtomicInteger();
    HealthProbe.Source sealed =
        () -> {
          running.incrementAndGet();
          return new HealthProbe() {
            @Override
            public String check() {
              return "sealed";
            }

            @Override
            public void close() {
              running.decrementAndGet();
            }
          };
        };
    start(vault);
    Socket kept = open(VAULT);
    assertThatThrownBy(() -> reload(AT_ONCE, dead("vault").withHealth(sealed)))
        .isInstanceOf(IOException.class);
    assertThat(running).hasValue(0);

    reload(AT_ONCE, vault.withHealth(sealed));
    Patience.until(
        WAIT, "a check", () -> bridge.status().targets().getFirst().fault().endsWith("sealed"));
    reload(AT_ONCE, vault);

    Patience.until(WAIT, "its end", () -> running.get() == 0);
    assertThat(bridge.status().targets().getFirst().isConnected()).isTrue();
    assertThat(echoes(kept)).isTrue();
  }
}
