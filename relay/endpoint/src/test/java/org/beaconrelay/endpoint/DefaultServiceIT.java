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
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.bridge.AccessEvent;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.BrokerRules;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.beaconrelay.machines.session.RefuseReason;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A service without a name beside named ones.
@Tag("slow")
final class DefaultServiceIT extends ClosesParts {
  private static final int FIRST = 1;
  private static final int DB = 2;
  private static final String ASKS_FOR_DEFAULT = "broker a: it asks for the default service";

  private final RelayFixture relay = keep(RelayFixture.withoutProof());
  private final TestServer first = keep(saying(FIRST));
  private final TestServer db = keep(saying(DB));
  private final String port = String.valueOf(first.address().port());
  private final RecordingObserver bridgeSaid = new RecordingObserver();
  private final RecordingObserver brokerSaid = new RecordingObserver();
  private final Queue<AccessEvent.What> log = new ConcurrentLinkedQueue<>();

  DefaultServiceIT() throws Exception {}

  private static TestServer saying(int number) throws IOException {
    return TestServer.start(
        socket -> {
          socket.getOutputStream().write(number);
          TestServer.readAll(socket);
        });
  }

  private static NamedService tcp(String name, TestServer server) {
    return new NamedService(name, new ServiceAddress.Tcp(server.address()));
  }

  /// The default service is not the first in the order of names.
  private Bridge startBridge(String... allowed) throws Exception {
    return startBridge(List.of(tcp("db", db), tcp("", first), tcp("0", db)), 10, allowed);
  }

  private Bridge startBridge(List<NamedService> services, int maxConnections, String... allowed)
      throws Exception {
    Bridge.Settings settings =
        EndpointFixture.bridgeSettings(
                List.of(relay.address()),
                relay.trust(),
                IDENTITIES.bridgeIdentity(),
                services,
                null,
                2,
                maxConnections)
            .with(
                IDENTITIES.bridgeIdentity(),
                _ -> new BrokerRules.AdmittedBroker("a", Set.of(allowed)));
    Bridge bridge = keep(Bridge.prepare(settings, bridgeSaid, event -> log.add(event.what())));
    bridge.startListening();
    bridgeSaid.awaitReady();
    return bridge;
  }

  private Broker broker(String... services) throws IOException {
    return broker(WAIT, services);
  }

  private Broker broker(Duration wait, String... services) throws IOException {
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Broker.Settings settings =
        new Broker.Settings(
            new RelayRoute(List.of(relay.address()), Map.of(), relay.trust()),
            IDENTITIES.brokerIdentity(),
            Stream.of(services).map(name -> new Listener(anyPort, name)).toList(),
            SocketAccess.DEFAULT,
            wait,
            /* dialsAhead= */ true,
            10,
            false);
    return keep(Broker.start(settings, brokerSaid));
  }

  private static int call(Broker broker, int listener) throws IOException {
    try (Socket caller = new Socket()) {
      caller.connect(broker.listeners().get(listener).address());
      return caller.getInputStream().read();
    }
  }

  @Test
  void isReachedWithoutANameAndByItsPort() throws Exception {
    startBridge();
    Broker broker = broker("", port, "db");

    assertThat(List.of(call(broker, 0), call(broker, 1), call(broker, 2)))
        .containsExactly(FIRST, FIRST, DB);
    assertThat(broker.status().serviceFaults()).isEmpty();
    assertThat(log)
        .filteredOn(AccessEvent.Opened.class::isInstance)
        .extracting("service")
        .containsExactlyInAnyOrder(port, port, "db");
  }

  @Test
  void aServiceThatIsNamedLikeAPortIsNotTheDefault() throws Exception {
    startBridge(List.of(tcp("5432", db)), 10);
    Broker broker = broker("", "5432");

    brokerSaid.awaitProblem("Write --listen ADDRESS=5432");
    assertThat(call(broker, 1)).isEqualTo(DB);
  }

  @Test
  void getsNoCallerOfAnUnknownService() throws Exception {
    startBridge();
    Broker broker = broker("mail");

    assertThatThrownBy(() -> call(broker, 0)).isInstanceOf(SocketException.class);
    assertThat(first.accepted()).isZero();
  }

  @Test
  void isClosedToABrokerThatIsLimitedToOthers() throws Exception {
    startBridge("db", "0");
    Broker broker = broker("", port);

    assertThatThrownBy(() -> call(broker, 0)).isInstanceOf(SocketException.class);
    assertThatThrownBy(() -> call(broker, 1)).isInstanceOf(SocketException.class);
    assertThat(first.accepted()).isZero();
    assertThat(log).extracting("reason").containsOnly("not_allowed");
    bridgeSaid.awaitProblem("it may not use the service \"%s\"".formatted(port));
  }

  @Test
  void isOpenToABrokerWhoseLimitHasItsPort() throws Exception {
    startBridge("0", port);

    assertThat(call(broker(""), 0)).isEqualTo(FIRST);
  }

  @Test
  void theStatusOfABrokerTellsItsLossFromThatOfOthers() throws Exception {
    startBridge();
    Broker broker = broker("", "db");

    db.close();
    assertThatThrownBy(() -> call(broker, 1)).isInstanceOf(SocketException.class);
    awaitFaults(broker, "the service \"db\" of --listen is down or unhealthy at every bridge");

    first.close();
    assertThatThrownBy(() -> call(broker, 0)).isInstanceOf(SocketException.class);
    awaitFaults(
        broker,
        "its service is down or unhealthy at every bridge",
        "the service \"db\" of --listen is down or unhealthy at every bridge");
  }

  private static void awaitFaults(Broker broker, String... faults) {
    Patience.until(
        WAIT,
        List.of(faults).toString(),
        () -> broker.status().serviceFaults().equals(List.of(faults)));
  }

  @Test
  void aBridgeWithAFurtherServiceIsNoProblemForABroker() throws Exception {
    startBridge();
    startBridge(List.of(tcp("", first)), 10);
    Broker broker = broker("");

    Patience.until(WAIT, "both bridges are known", () -> broker.status().bridges().size() == 2);
    assertThat(brokerSaid.problems()).noneMatch(problem -> problem.contains("other services"));
  }

  /// A broker whose listeners are the unnamed one and `db`, after its only bridge was replaced.
  private Broker brokerAfterChangeTo(NamedService... services) throws Exception {
    Bridge before = startBridge();
    Broker broker = broker(Duration.ofSeconds(2), "", "db");
    awaitAnswer(broker, 0, FIRST);
    before.close();
    startBridge(List.of(services), 10);
    return broker;
  }

  private static void awaitAnswer(Broker broker, int listener, int expected) {
    Patience.until(
        WAIT,
        "the service answers",
        () -> {
          try {
            return call(broker, listener) == expected;
          } catch (IOException _) {
            return false; // no tunnel yet
          }
        });
  }

  @Test
  void itsCallersDoNotGetTheServiceThatIsLeft() throws Exception {
    Broker broker = brokerAfterChangeTo(tcp("db", db));
    awaitAnswer(broker, 1, DB);
    int accepted = db.accepted();

    assertThatThrownBy(() -> call(broker, 0)).isInstanceOf(SocketException.class);
    assertThat(db.accepted()).isEqualTo(accepted);
    brokerSaid.awaitProblem("Write --listen ADDRESS=db");
    bridgeSaid.awaitProblem(ASKS_FOR_DEFAULT);
    assertThat(broker.status().fault()).as("the callers of db need this broker").isEmpty();
    Patience.until(
        WAIT,
        "the status names the cause",
        () ->
            broker
                .status()
                .serviceFault("")
                .contains("no bridge offers this broker a default service"));
  }

  @Test
  void anOnlyServiceWithANameIsNotTheDefault() throws Exception {
    startBridge(List.of(tcp("db", db)), 10);
    Broker broker = broker(Duration.ofSeconds(2), "", "db");
    brokerSaid.awaitProblem("Write --listen ADDRESS=db");
    awaitAnswer(broker, 1, DB);
    int accepted = db.accepted();

    assertThat(broker.status().fault()).contains("Write --listen ADDRESS=db");
    assertThatThrownBy(() -> call(broker, 0)).isInstanceOf(SocketException.class);
    assertThat(db.accepted()).isEqualTo(accepted);
    bridgeSaid.awaitProblem(ASKS_FOR_DEFAULT);

    startBridge(List.of(tcp("", first)), 10);
    awaitAnswer(broker, 0, FIRST);
    assertThat(broker.status().fault()).isEmpty();
  }

  @Test
  void aBrokerIsNotReadyIfAllServicesHaveNames() throws Exception {
    startBridge(List.of(tcp("db", db), tcp("first", first)), 10);
    Broker broker = broker("", "db");
    awaitAnswer(broker, 1, DB);

    assertThat(broker.status().fault()).contains("ADDRESS=NAME with one of db, first");
  }

  @Test
  void aBrokerIsNotReadyIfItsListLacksTheDefault() throws Exception {
    startBridge(List.of(tcp("db", db), tcp("", first)), 10, "db");
    Broker broker = broker(Duration.ofSeconds(2), "", "db");
    awaitAnswer(broker, 1, DB);

    assertThat(broker.status().fault()).contains("no default service", "`beacon change`");
    assertThatThrownBy(() -> call(broker, 0)).isInstanceOf(SocketException.class);
    assertThat(first.accepted()).isZero();
    bridgeSaid.awaitProblem("it may not use the service \"%s\"".formatted(port));
    assertThat(log)
        .filteredOn(AccessEvent.Refused.class::isInstance)
        .extracting("service")
        .containsOnly("");
  }

  /// The bridge has `db`, but neither `none` nor `other`.
  @ParameterizedTest
  @CsvSource({"first, db", "first, none", "other, db", "other, none"})
  void aBrokerIsToldWhatToAskForButNotWhetherTheServiceExists(String allowed, String wanted)
      throws Exception {
    startBridge(List.of(tcp("db", db), tcp("first", first)), 10, allowed);
    Broker broker = broker(Duration.ofSeconds(2), wanted);

    assertThatThrownBy(() -> call(broker, 0)).isInstanceOf(SocketException.class);

    RefuseReason reason =
        allowed.equals("first") ? RefuseReason.UNKNOWN_SERVICE : RefuseReason.NOT_ALLOWED;
    assertThat(brokerSaid.awaitProblem("closed a connection"))
        .contains(reason.text(), "`beacon change`");
    assertThat(brokerSaid.awaitProblem("--listen wants")).contains("`beacon change`");
    assertThat(broker.status().serviceFault(wanted)).contains("`beacon change`");
  }

  @ParameterizedTest
  @ValueSource(strings = {"db", "5432", ServiceOffer.NO_DEFAULT})
  void aBridgeRefusesAnEmptyNameIfItsOnlyServiceHasAName(String name) throws Exception {
    startBridge(List.of(tcp(name, db)), 10, name);
    RawPeer broker =
        keep(RawPeer.connect(relay, Role.BROKER, IDENTITIES.broker(), RawPeer.SHARED_VERSION));
    broker.greet();

    broker.send(RawPeer.open(1, 0));

    broker.await(RawPeer.REFUSED);
    assertThat(db.accepted()).isZero();
    bridgeSaid.awaitProblem(ASKS_FOR_DEFAULT);
  }

  @Test
  void aBrokerIsReadyIfItNamesTheService() throws Exception {
    startBridge(List.of(tcp("db", db)), 10);
    Broker broker = broker("db");

    assertThat(call(broker, 0)).isEqualTo(DB);
    assertThat(broker.status().fault()).isEmpty();
  }

  @Test
  void aNameThatLooksLikeAPortMakesNoDefault() throws Exception {
    Broker broker = brokerAfterChangeTo(tcp("0", db));

    assertThatThrownBy(() -> call(broker, 0)).isInstanceOf(SocketException.class);
    brokerSaid.awaitProblem("Write --listen ADDRESS=0");
    assertThat(db.accepted()).isZero();
  }

  @Test
  void itsCallersAvoidABridgeWithOnlyAnotherService() throws Exception {
    startBridge();
    startBridge(List.of(tcp("db", db)), 10);
    Broker broker = broker("");
    Patience.until(WAIT, "both bridges are known", () -> broker.status().bridges().size() == 2);

    for (int i = 0; i < 8; i++) {
      assertThat(call(broker, 0)).isEqualTo(FIRST);
    }
    assertThat(log).noneMatch(AccessEvent.Refused.class::isInstance);
  }

  @Test
  void canMoveToAnotherPort() throws Exception {
    TestServer moved = keep(saying(3));
    awaitAnswer(brokerAfterChangeTo(tcp("", moved), tcp("db", db)), 0, 3);
  }

  @Test
  void canBecomeTheOnlyServiceAgainAtAnyPort() throws Exception {
    TestServer moved = keep(saying(3));
    awaitAnswer(brokerAfterChangeTo(tcp("", moved)), 0, 3);
  }

  @Test
  void aBrokerWithdrawsTheCallersOfTheDefaultServiceByItsPort() throws Exception {
    startBridge(List.of(tcp("db", db), tcp("", first)), 1);
    RawPeer broker =
        keep(RawPeer.connect(relay, Role.BROKER, IDENTITIES.broker(), RawPeer.SHARED_VERSION));
    broker.greet();

    broker.send(
        RawPeer.open(1, 0),
        RawPeer.open(2, 0),
        RawPeer.frame(RawPeer.NOTICE, 2, new ServiceOffer(List.of(port)).toBytes()));

    assertThat(broker.await(RawPeer.REFUSED).number()).isEqualTo(2);
  }
}
