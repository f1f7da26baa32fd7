package org.beaconrelay.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.Timeouts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A broker with several bridges. The simulation fails at any reset or refusal that a test has not
/// allowed, and if a connection reaches a service twice.
final class SeveralBridgesTest {
  private final World world = new World(1);
  private final SimRelay relay = world.addRelay();

  private SimBroker start(int bridges) {
    IntStream.range(0, bridges).forEach(_ -> world.addBridge());
    world.time.run(100);
    SimBroker broker = world.addBroker();
    world.time.run(3_000);
    return broker;
  }

  private SimBridge bridge(int index) {
    return world.bridges.get(index);
  }

  private static Exchange request(SimBroker broker) {
    return broker.call(Script.sending(100), Script.answering(1_000));
  }

  /// Requests, one after the other.
  private List<Exchange> requests(SimBroker broker, int count) {
    List<Exchange> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(request(broker));
      world.time.run(200);
    }
    return all;
  }

  private List<Exchange> pool(SimBroker broker, int count, long idleMs) {
    List<Exchange> all =
        IntStream.range(0, count)
            .mapToObj(
                _ ->
                    broker.call(
                        Script.sending(100).idleFor(idleMs),
                        Script.answering(1_000).idleFor(idleMs)))
            .toList();
    world.time.run(500);
    return all;
  }

  private static long at(SimBridge bridge, List<Exchange> exchanges) {
    return exchanges.stream().filter(each -> each.bridge == bridge).count();
  }

  private long awaitResetMs(Exchange exchange) {
    long startMs = world.time.nowMs();
    assertThat(world.time.runUntil(() -> exchange.caller.gotReset, 100_000)).isTrue();
    return world.time.nowMs() - startMs;
  }

  private void finishWhole() {
    world.finish();
    assertThat(world.exchanges).allMatch(Exchange::isWhole);
    world.checkQuiet();
  }

  // ---- health checks

  private void setHealthy(SimBridge bridge, boolean isHealthy) {
    bridge.plan.onService(bridge.service, isHealthy);
    world.time.run(200);
  }

  @Test
  void theFirstCallerOfABrokerAvoidsAnUnhealthyService() {
    SimBridge healthy = world.addBridge();
    world.time.run(100);
    setHealthy(world.addBridge(), false); // the relay pairs its links first

    Exchange first = request(world.addBroker());
    world.time.run(500);

    assertThat(first.bridge).isSameAs(healthy);
    finishWhole();
  }

  @Test
  void callersGetThroughIfNoServiceIsHealthy() {
    SimBroker broker = start(2);
    world.bridges.forEach(bridge -> setHealthy(bridge, false));
    world.lists = 0;

    assertThat(requests(broker, 20)).allMatch(Exchange::isWhole);
    assertThat(world.lists).isOne();
    finishWhole();
  }

  /// The broker looks for the killed bridge in vain.
  private SimBroker startWithOneKilledAndOneUnhealthy() {
    SimBroker broker = start(2);
    setHealthy(bridge(1), false);
    bridge(0).kill();
    world.time.run(200);
    return broker;
  }

  @Test
  void onlyTheFirstCallersWaitForASearchThatFindsNothing() {
    SimBroker broker = startWithOneKilledAndOneUnhealthy();
    Exchange first = request(broker);
    world.time.run(Timeouts.SEARCH_MS + 200);
    assertThat(first.isWhole()).isTrue();

    assertThat(requests(broker, 5)).allMatch(Exchange::isWhole);
  }

  @Test
  void aCallerThatIsRefusedAfterASearchWaitsForNoSecondOne() {
    SimBroker broker = startWithOneKilledAndOneUnhealthy();
    bridge(1).setService(false);
    world.excuses.allow(CallerRefusal.SERVICE_UNREACHABLE);

    List<Exchange> callers = List.of(request(broker), request(broker));
    world.time.run(Timeouts.SEARCH_MS + 200);

    assertThat(callers).allMatch(each -> each.caller.gotReset);
  }

  // ---- sharing the load

  @Test
  void callersTakeTurns() {
    SimBroker broker = start(3);

    List<Exchange> all = requests(broker, 30);

    assertThat(world.bridges).allMatch(bridge -> at(bridge, all) == 10);
    assertThat(world.handshakes).isEqualTo(3);
    finishWhole();
  }

  @Test
  void aNewBridgeGetsTheCallersUntilItHasAsManyAsTheOthers() {
    SimBroker broker = start(2);
    pool(broker, 20, 60_000);

    SimBridge added = world.addBridge();
    requests(broker, (int) Timeouts.LIST_MS / 200);

    assertThat(at(added, pool(broker, 10, 10_000))).isEqualTo(10);
    assertThat(world.lists).isEqualTo(2);
    finishWhole();
  }

  @Test
  void aBrokerUsesAtMostEight() {
    SimBroker broker = start(12);

    requests(broker, 300);

    assertThat(broker.plan.bridges()).hasSize(8);
    assertThat(world.handshakes).isEqualTo(8);
  }

  // ---- bridges that cannot serve

  @ParameterizedTest
  @ValueSource(ints = {0, 100, 200_000, 3_000_000})
  void anotherBridgeGetsAllThatTheCallerHasSent(int bytes) {
    SimBroker broker = start(2);
    bridge(0).setService(false);
    bridge(0).connectUs = 1_000_000;

    IntStream.range(0, 4).forEach(_ -> broker.call(Script.sending(bytes), Script.answering(10)));

    finishWhole();
    assertThat(bridge(0).refusals).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 15, 25, 500, 1_015, 1_025})
  void alsoIfTheTunnelIsLostMeanwhile(int afterMs) {
    SimBroker broker = start(2);
    bridge(0).setService(false);
    bridge(0).connectUs = 1_000_000;
    IntStream.range(0, 4).forEach(_ -> broker.call(Script.sending(50_000), Script.answering(10)));
    world.time.run(afterMs);

    relay.pairs().forEach(end -> relay.cut(end, true, true));

    finishWhole();
  }

  @Test
  void alsoIfTheBridgeHasDroppedData() {
    world.settings.memoryBytes = 1 << 20;
    world.addBridge().setService(false);
    bridge(0).connectUs = 1_000_000;
    world.settings.memoryBytes = 128 << 20;
    SimBroker broker = start(1);

    IntStream.range(0, 8).forEach(_ -> broker.call(Script.sending(400_000), Script.answering(10)));

    finishWhole();
    assertThat(bridge(0).memory.drops()).isPositive();
  }

  @Test
  void aBridgeWithoutItsServiceIsAvoidedUntilItHasItAgain() {
    SimBroker broker = start(2);
    SimBroker other = world.addBroker();
    bridge(0).setService(false);

    requests(broker, 10);
    requests(other, 10);
    requests(world.addBroker(), 10);
    assertThat(bridge(0).connects).isLessThanOrEqualTo(2);
    bridge(0).setService(true);
    world.time.run(10_200);

    assertThat(at(bridge(0), requests(broker, 10))).isEqualTo(5);
    finishWhole();
  }

  @Test
  void aRefusedCallerWaitsWhileAnIdleBrokerLooksForAnotherBridge() {
    SimBroker broker = start(1);
    world.addBridge();
    bridge(0).setService(false);
    world.time.run(1_000);

    request(broker);

    finishWhole();
  }

  @Test
  void aRefusedCallerGetsATunnelAlsoIfNoneIsKeptReady() {
    world.settings.dialsAhead = false;
    world.lookupUs = 500_000; // the search for another bridge takes this long
    SimBroker broker = start(1);
    bridge(0).setService(false);
    bridge(0).connectUs = 3_000_000;
    Exchange refused = request(broker);
    assertThat(world.time.runUntil(() -> !bridge(0).refusals.isEmpty(), 5_000)).isTrue();
    world.time.run(100);
    bridge(0).kill();
    world.time.run(5_000);

    world.addBridge();

    assertThat(world.time.runUntil(refused::isWhole, 5_000)).isTrue();
  }

  @Test
  void ifNoBridgeReachesTheServiceEachIsAskedOnce() {
    world.excuses.allow(CallerRefusal.SERVICE_UNREACHABLE);
    SimBroker broker = start(3);
    world.bridges.forEach(bridge -> bridge.setService(false));

    assertThat(awaitResetMs(request(broker))).isLessThan(200);
    assertThat(awaitResetMs(request(broker))).isLessThan(100);

    assertThat(world.bridges).allMatch(bridge -> bridge.connects == 2);
    assertThat(broker.refusals).hasSize(2);
    world.finish();
  }

  @Test
  void aRefusedCallerDoesNotWaitLongForABridgeThatIsGone() {
    world.excuses.allow(CallerRefusal.SERVICE_UNREACHABLE);
    SimBroker broker = start(2);
    bridge(0).setService(false);
    bridge(1).kill();
    world.time.run(100);

    assertThat(awaitResetMs(request(broker)))
        .isBetween(Timeouts.SEARCH_MS, Timeouts.SEARCH_MS + 100);
    world.finish();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 15, 1_000})
  void aRefusedCallerThatResetsItsConnectionLeavesNothing(int afterMs) {
    world.excuses.allow(CallerRefusal.SERVICE_UNREACHABLE);
    SimBroker broker = start(2);
    bridge(0).setService(false);
    bridge(1).kill();
    world.time.run(100);
    for (int bytes : new int[] {100, 3_000_000}) {
      Script caller = Script.sending(bytes);
      caller.abortMs = afterMs;
      Script service = Script.sending(1 << 30);
      broker.call(caller, service);
    }
    world.time.afterMs(
        2_000,
        () -> {
          world.bridges.remove(1);
          world.addBridge();
        });

    world.finish();
  }

  @Test
  void aFullBridgeLetsNobodyWaitWhileAnotherHasRoom() {
    world.settings.maxConnections = 5;
    world.addBridge();
    world.settings.maxConnections = 1_000;
    SimBroker broker = start(1);

    List<Exchange> burst = pool(broker, 40, 60_000);
    int refusals = bridge(0).refusals.size();
    pool(broker, 40, 60_000);

    assertThat(at(bridge(0), burst)).isEqualTo(5);
    assertThat(at(bridge(1), world.exchanges)).isEqualTo(75);
    assertThat(bridge(0).refusals).hasSize(refusals);
    finishWhole();
    assertThat(at(bridge(0), requests(broker, 10))).isEqualTo(5);
  }

  /// The callers come at once, so the notices of both bridges are too late.
  @Test
  void aCallerReturnsToAFullBridgeIfTheOtherOneCannotServe() {
    world.settings.maxConnections = 1;
    world.addBridge();
    world.settings.maxConnections = 1_000;
    SimBroker broker = start(1);
    bridge(1).setService(false);

    List<Exchange> burst = pool(broker, 4, 5_000);

    finishWhole();
    assertThat(at(bridge(0), burst)).isEqualTo(4);
  }

  @Test
  void callersThatQueueAtTheFirstBridgeMoveToOneThatIsFoundLater() {
    world.settings.maxConnections = 12;
    world.addBridge();
    world.addBridge();

    List<Exchange> all = pool(world.addBroker(), 20, 60_000);
    world.time.run(1_000);

    assertThat(all).allMatch(each -> each.bridge != null);
    finishWhole();
  }

  @Test
  void aCallerThatWaitsMovesToTheBridgeThatHasRoomFirst() {
    world.settings.maxConnections = 1;
    SimBroker broker = start(2);
    pool(broker, 1, 100_000);
    pool(broker, 1, 3_000);

    List<Exchange> waiting = pool(broker, 6, 0);
    world.time.run(6_000);

    assertThat(waiting).allMatch(Exchange::isWhole);
    finishWhole();
  }

  @Test
  void aCallerThatWaitsMovesToABridgeThatHasRefusedItEarlier() {
    world.settings.maxConnections = 1;
    SimBroker broker = start(2);
    SimBridge full = pool(broker, 1, 100_000).getFirst().bridge;
    SimBridge other = bridge(full == bridge(0) ? 1 : 0);
    other.setService(false);
    Exchange caller = request(broker);
    world.time.run(1_000);

    other.setService(true);
    world.time.run(11_000);

    assertThat(caller.isWhole()).isTrue();
    assertThat(full.refusals).hasSizeLessThan(3);
  }

  @Test
  void aCallerThatWaitsFindsANewBridgeThoughNoFurtherOneComes() {
    world.settings.maxConnections = 1;
    SimBroker broker = start(2);
    pool(broker, 2, 100_000);
    Exchange caller = request(broker);
    world.time.run(1_000);

    world.addBridge();
    world.time.run(Timeouts.LIST_MS);

    assertThat(caller.isWhole()).isTrue();
  }

  @Test
  void aCallerDoesNotWaitAtEachFullBridgeInTurn() {
    world.excuses.allow(CallerRefusal.TOO_MANY_CONNECTIONS);
    world.settings.maxConnections = 1;
    SimBroker broker = start(3);
    pool(broker, 3, 200_000);

    assertThat(awaitResetMs(request(broker))).isBetween(Timeouts.ROOM_MS, Timeouts.ROOM_MS + 200);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCallerWaitsForTheOnlyBridgeWithItsService(boolean returns) {
    world.settings.service = "db";
    world.addBridge();
    world.settings.service = "vault";
    world.settings.wantedService = "vault";
    SimBroker broker = start(1);
    bridge(1).stop(1_000);
    world.time.run(2_000);

    Exchange caller = request(broker);

    if (returns) {
      world.time.afterMs(10_000, world::addBridge);
      finishWhole();
    } else {
      world.excuses.allow(CallerRefusal.NO_BRIDGE);
      assertThat(awaitResetMs(caller)).isBetween(30_000L, 30_100L);
    }
    assertThat(world.lists).isLessThan(20);
  }

  /// The bridge replaces its tunnels to tell the broker, which is no loss of that bridge.
  @Test
  void aCallerDoesNotWaitForAServiceThatItsBrokerHasLost() {
    world.settings.revokes = true;
    SimBroker broker = start(1);
    bridge(0).allowedServices = Set.of("another");
    world.time.run(5_000);

    world.excuses.allow(CallerRefusal.UNKNOWN_SERVICE);
    assertThat(awaitResetMs(request(broker))).isLessThanOrEqualTo(Timeouts.SEARCH_MS + 100);
  }

  @Test
  void aBrokerThatWasRevokedWhileItsBridgeRestartedResetsItsCallersAtOnce() {
    world.excuses.allowAll();
    world.settings.revokes = true;
    SimBroker broker = start(1);
    Exchange open = pool(broker, 1, 100_000).getFirst();
    bridge(0).kill();
    world.revoke(broker.certificate.subject());
    world.addBridge();

    assertThat(awaitResetMs(open)).isLessThan(1_000);
    for (int i = 0; i < 100; i++) {
      assertThat(awaitResetMs(request(broker))).isLessThan(200);
      assertThat(broker.state).contains("it was revoked");
      world.time.run(1_000);
    }
  }

  @Test
  void callersWaitIfAllAreFull() {
    world.settings.maxConnections = 2;

    pool(start(3), 20, 1_000);

    finishWhole();
  }

  @Test
  void aCallerGetsABridgeThatOffersItsService() {
    world.addBridge().allowedServices = Set.of("another");
    SimBroker broker = start(1);

    requests(broker, 10);

    assertThat(bridge(0).refusals).isEmpty();
    finishWhole();
  }

  @Test
  void aBridgeThatStopsGetsNoCallersAndKeepsItsConnections() {
    SimBroker broker = start(2);
    pool(broker, 10, 40_000);

    bridge(0).stop(120_000);
    List<Exchange> later = requests(broker, 20);
    relay.kill();
    relay.start();

    assertThat(at(bridge(0), later.subList(1, 20))).isZero();
    finishWhole();
    assertThat(world.handshakes).isLessThanOrEqualTo(2 + 3);
  }

  @Test
  void aCallerKeepsItsDeadlineIfOnlyOneOfTwoBridgesStops() {
    SimBroker broker = start(2);
    pool(broker, 10, 40_000);
    bridge(0).stop(120_000);
    world.time.run(1_000);

    relay.drain();
    relay.pairs().stream()
        .filter(end -> bridge(1).sockets.stream().anyMatch(socket -> socket.tcp == end.peer()))
        .forEach(end -> relay.cut(end, true, true));
    world.time.run(100);
    Exchange waiting = request(broker);
    world.time.run(2 * Timeouts.SUCCESSOR_MS);
    relay.kill();
    relay.start();

    finishWhole();
    assertThat(waiting.bridge).isSameAs(bridge(1));
  }

  @Test
  void connectionsDoNotWaitOutThePauseAfterRefusedSpareTunnels() {
    world.addRelay();
    world.settings.maxTunnelsPerBroker = 1;
    SimBridge strict = world.addBridge();
    world.settings.maxTunnelsPerBroker = 10;
    SimBroker broker = start(1);
    List<Exchange> open = pool(broker, 4, 300_000);
    assertThat(at(strict, open)).isPositive();
    world.time.run(200_000);
    int refusals = strict.problems.size();
    assertThat(world.time.runUntil(() -> strict.problems.size() > refusals, 70_000)).isTrue();
    world.time.run(1_000);

    for (SimRelay each : world.relays) {
      each.pairs().stream()
          .filter(end -> strict.sockets.stream().anyMatch(socket -> socket.tcp == end.peer()))
          .forEach(end -> each.cut(end, true, true));
    }

    world.finish();
    assertThat(open).allMatch(Exchange::isWhole);
  }

  @Test
  void aKilledBridgeEndsOnlyItsOwnConnections() {
    world.excuses.allow(ResetReason.PEER_ENDED);
    SimBroker broker = start(3);
    List<Exchange> open = pool(broker, 9, 60_000);

    bridge(0).kill();
    world.time.run(50);
    requests(broker, 20);

    world.finish();
    assertThat(world.exchanges).allMatch(each -> each.isWhole() == (each.bridge != bridge(0)));
    assertThat(broker.resets).hasSize((int) at(bridge(0), open));
    assertThat(world.handshakes).isEqualTo(3);
    world.checkQuiet();
  }

  @Test
  void aBridgeThatDoesNotAnswerIsAvoidedAfterASecond() {
    SimBroker broker = start(2);
    List<Exchange> first = requests(broker, 1);
    SimBridge silent = first.getFirst().bridge;
    relay.pairs().stream()
        .filter(end -> silent.sockets.stream().anyMatch(socket -> socket.tcp == end.peer()))
        .forEach(end -> relay.cut(end, false, false));
    pool(broker, 2, 30_000);
    world.time.run(1_000);

    assertThat(pool(broker, 10, 30_000)).allMatch(each -> each.bridge != null);
    finishWhole();
  }

  @Test
  void theDenialOfOneBridgeEndsNothingAtAnother() {
    world.excuses.allowEndOfTunnel("not invited");
    SimBroker broker = start(1);
    pool(broker, 5, 100_000);
    world.addBridge().strangers.add(broker.certificate.subject());

    requests(broker, 200);
    relay.kill();
    relay.start();
    requests(broker, 20);

    world.finish();
    assertThat(world.exchanges).allMatch(Exchange::isWhole);
    assertThat(world.handshakes).isLessThan(8);
  }

  @Test
  void aBrokerFindsTheBridgeThatKnowsIt() {
    world.excuses.allowEndOfTunnel("not invited");
    world.addBridge();
    world.time.run(100);
    world.addBridge().strangers.add("broker 0");

    requests(start(0), 10);

    finishWhole();
  }

  // ---- lost tunnels

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("slow")
  void noConnectionIsLostWithRelaysAndTunnels(int relays) {
    IntStream.range(1, relays).forEach(_ -> world.addRelay());
    start(3);
    IntStream.range(1, 5).forEach(_ -> world.addBroker());
    world.time.run(3_000);
    world.brokers.forEach(broker -> pool(broker, 12, 600_000));

    for (int i = 0; i < 50; i++) {
      SimRelay failing = world.time.pick(world.relays);
      int lost = failing.pairs().size();
      int before = world.handshakes;
      if (i % 2 == 0) {
        failing.kill();
        world.time.afterMs(world.time.pick(0, 500, 3_000), failing::start);
      } else {
        boolean brokerNotices = world.time.oneIn(2);
        failing.pairs().forEach(end -> failing.cut(end, brokerNotices, !brokerNotices));
      }
      world.time.run(11_000);
      assertThat(world.handshakes - before).isLessThanOrEqualTo(2 * lost);
    }

    finishWhole();
  }

  @Test
  void connectionsWaitAMinuteWhileNoBridgeAnswers() {
    SimBroker broker = start(3);
    pool(broker, 9, 100_000);

    relay.freeze();
    world.time.run(55_000);
    relay.start();

    finishWhole();
  }

  @Test
  void bridgesWithoutConnectionsAreFoundAgainAfterAnOutage() {
    SimBroker broker = start(3);

    relay.kill();
    world.time.run(40_000);
    relay.start();
    world.time.run(3_000);

    assertThat(broker.plan.bridges()).hasSize(3);
  }

  /// The broker has missed the start of a second bridge, and meets that one first after an outage.
  private void meetNewBridgeFirst(long firstIsLateMs) {
    world.addBridge();
    world.time.run(1_000);
    bridge(0).goOffline(firstIsLateMs);
    relay.kill();
    world.time.run(100);
    relay.start();
  }

  @Test
  void connectionsReturnToTheLostBridgeThoughANewOneAnswersFirst() {
    SimBroker broker = start(1);
    pool(broker, 3, 60_000);
    meetNewBridgeFirst(5_000);

    finishWhole();
  }

  @Test
  void aCallerAvoidsAnUnhealthyNewBridgeWhileTheLostOneReturns() {
    SimBroker broker = start(1);
    meetNewBridgeFirst(1_000);
    setHealthy(bridge(1), false);
    Exchange caller = request(broker);

    finishWhole();
    assertThat(caller.bridge).isSameAs(bridge(0));
  }

  @Test
  void aCallerLeavesAFullNewBridgeWhenTheLostOneReturns() {
    SimBroker broker = start(1);
    world.settings.maxConnections = 1;
    meetNewBridgeFirst(5_000);
    pool(broker, 1, 60_000);
    Exchange caller = request(broker);

    assertThat(world.time.runUntil(caller::isWhole, 8_000)).isTrue();
  }

  @Test
  void aCallerThatANewBridgeRefusesWaitsForTheLostOne() {
    SimBroker broker = start(1);
    meetNewBridgeFirst(1_000);
    bridge(1).setService(false);
    request(broker);

    finishWhole();
  }

  @Test
  void connectionsMoveWhenTheCertificateOfTheBrokerIsRenewed() {
    world.addBridge();
    world.addBridge();
    SimBroker broker = world.addBroker(new SimCertificate("broker", false, 90_000));
    world.time.run(3_000);
    pool(broker, 10, 200_000);

    broker.renew(SimCertificate.lasting("broker"));

    finishWhole();
    assertThat(broker.moves().completed()).isEqualTo(10);
    assertThat(world.handshakes).isLessThanOrEqualTo(5);
  }

  @Test
  void aCallerWaitsOnIfItsTunnelEndsTogetherWithItsSearch() {
    SimBroker broker = start(1);
    SimSocket tunnel = broker.sockets.iterator().next();
    bridge(0).setService(false);
    Exchange caller = request(broker);
    // After the refusal, the only link is the one that asks for the list.
    assertThat(world.time.runUntil(() -> !broker.links.isEmpty(), 1_000)).isTrue();
    assertThat(world.time.runUntil(broker.links::isEmpty, 1_000)).isTrue();
    assertThat(bridge(0).refusals).hasSize(1);

    // Runs after the plan has ended the search, and before the dispatcher hears of it.
    tunnel.execute(() -> tunnel.onBroken(true));
    bridge(0).kill();
    world.time.run(5_000);
    assertThat(caller.caller.gotReset).isFalse();

    world.addBridge();
    assertThat(world.time.runUntil(caller::isWhole, 10_000)).isTrue();
  }
}
