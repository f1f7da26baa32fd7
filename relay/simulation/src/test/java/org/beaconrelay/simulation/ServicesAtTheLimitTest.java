package org.beaconrelay.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.Timeouts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Services share the `--max-connections` of bridge and broker, or have their own.
final class ServicesAtTheLimitTest extends PodsOfOneBridge {
  private static final long LEAK_MS = 200_000;
  private static final int MANY = 10_000;

  ServicesAtTheLimitTest() {
    world.settings.listeners = List.of("db", "vault", "web");
    world.settings.logsDecisions = false;
    offer("db", "vault", "web");
  }

  private void offer(String... names) {
    offerAt(bridge, names);
  }

  private static void offerAt(SimBridge bridge, String... names) {
    bridge.useServices(
        Stream.of(names)
            .map(name -> new SimService(bridge, SimService.Target.of(name), 0))
            .toList());
  }

  private List<Exchange> call(SimBroker pod, String service, int count, long idleMs) {
    List<Exchange> calls =
        IntStream.range(0, count)
            .mapToObj(
                _ -> pod.call(service, Script.sending(100).idleFor(idleMs), Script.answering(100)))
            .toList();
    world.time.run(SOON_MS);
    return calls;
  }

  private static long connected(List<Exchange> calls) {
    return calls.stream().filter(each -> each.bridge != null).count();
  }

  /// The process that gets the common limit. The other one has plenty of room.
  private SimProcess limit(SimBroker pod, boolean atBridge, int limit) {
    bridge.setMaxConnections(atBridge ? limit : MANY);
    pod.setMaxConnections(atBridge ? MANY : limit);
    return atBridge ? bridge : pod;
  }

  // ---- the common limit

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLeakThatFillsPlacesAndQueueLeavesATwentieth(boolean atBridge) {
    SimBroker pod = pod("a");
    SimProcess full = limit(pod, atBridge, 100);
    List<Exchange> leaked = call(pod, "db", 200 + MAX_QUEUED, LEAK_MS);
    assertThat(connected(leaked)).isEqualTo(95);
    assertThat(full.problems)
        .contains(
            "95 connections are open, so others wait. The service \"db\" has the most. Raise"
                + " --max-connections if you need more");

    assertThat(call(pod, "vault", 12, 0)).allMatch(Exchange::isWhole);
    assertThat(bridge.resets).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void twoLeaksLeaveTheLastPlace(boolean atBridge) {
    SimBroker pod = pod("a");
    limit(pod, atBridge, LIMIT);
    call(pod, "db", 2 * LIMIT, LEAK_MS);
    List<Exchange> first = call(pod, "web", 1, 0);
    assertThat(first).allMatch(Exchange::isWhole);

    limit(pod, atBridge, 5 * LIMIT / 2);
    call(pod, "web", LIMIT, LEAK_MS);
    assertThat(bridge.plan.openConnections()).isEqualTo(5 * LIMIT / 2 - 1);
    assertThat(call(pod, "vault", 3, 0)).allMatch(Exchange::isWhole);
  }

  @Test
  void aBrokerAtItsShareReachesAnotherService() {
    SimBroker shop = pod("shop");
    SimBroker bank = pod("bank");
    assertThat(connected(call(shop, "db", 2 * LIMIT, LEAK_MS))).isEqualTo(18);
    assertThat(call(shop, "vault", 1, 0)).allMatch(Exchange::isWhole);
    assertThat(call(bank, "db", 1, 0)).allMatch(Exchange::isWhole);
    assertThat(bridge.resets).isEmpty();
  }

  @Test
  void theReserveKeepsNoBrokerOut() {
    bridge.setMaxConnections(10);
    SimBroker bank = pod("bank");
    call(pod("shop"), "db", LIMIT, LEAK_MS);
    List<Exchange> served = call(bank, "db", 1, 0);
    world.time.run(Timeouts.DISPLACE_MS);
    assertThat(served).allMatch(Exchange::isWhole);
    assertThat(bridge.resets).isEmpty();
  }

  @Test
  void theReserveCostsNoConnectionUntilAnotherServiceNeedsIt() {
    SimBroker large = pod("a");
    SimBroker small = pod("a");
    call(large, "db", 15, LEAK_MS);
    List<Exchange> pool = call(small, "db", 5, LEAK_MS);
    world.time.run(Timeouts.DISPLACE_MS);
    assertThat(connected(pool)).isEqualTo(5);
    assertThat(bridge.resets).isEmpty();

    List<Exchange> served = call(large, "vault", 1, 0);
    world.time.run(Timeouts.DISPLACE_MS);
    assertThat(served).allMatch(Exchange::isWhole);
    assertThat(bridge.resets).containsExactly(ResetReason.DISPLACED);
    assertThat(pool).noneMatch(each -> each.caller.wasReset());
  }

  @Test
  void anOnlyServiceGetsAllPlacesAndGivesWayToANewOne() {
    offer("db");
    SimBroker pod = pod("a");
    assertThat(connected(call(pod, "db", LIMIT, LEAK_MS))).isEqualTo(LIMIT);

    offer("db", "vault");
    world.time.run(Timeouts.ROOM_MS);
    assertThat(bridge.resets).isEmpty();
    List<Exchange> served = call(pod, "vault", 1, 0);
    world.time.run(Timeouts.DISPLACE_MS);
    assertThat(served).allMatch(Exchange::isWhole);
  }

  @Test
  void aPlaceThatChangesItsServiceCountsForTheNewOne() {
    offer("db");
    SimBroker pod = pod("a");
    call(pod, "db", LIMIT, LEAK_MS);
    offer("db", "vault");
    bridge.setMaxConnections(LIMIT, Map.of("vault", 1));
    world.time.run(Timeouts.ROOM_MS);
    call(pod, "vault", 1, LEAK_MS);
    world.time.run(Timeouts.DISPLACE_MS);
    assertThat(bridge.resets).containsExactly(ResetReason.DISPLACED);

    bridge.setMaxConnections(MANY, Map.of("vault", 1, "db", LIMIT));
    assertThat(connected(call(pod, "vault", 1, LEAK_MS))).isZero();
    assertThat(connected(call(pod, "db", 2, LEAK_MS))).isOne();
  }

  @Test
  void aServiceDisplacesNoMoreThanTheReserve() {
    offer("db");
    bridge.setMaxConnections(100);
    SimBroker pod = pod("a");
    pod.setMaxConnections(MANY);
    call(pod, "db", 100, LEAK_MS);
    offer("db", "vault");
    world.time.run(Timeouts.ROOM_MS);
    List<Exchange> calls = call(pod, "vault", 20, LEAK_MS);
    world.time.run(Timeouts.ROOM_MS);
    assertThat(connected(calls)).isEqualTo(5);
  }

  @Test
  void aSmallServiceLosesNothingToAPodOfALargeOne() {
    bridge.setMaxConnections(100);
    SimBroker ofVault = pod("a");
    List<Exchange> few = call(ofVault, "vault", 5, LEAK_MS);
    for (int i = 0; i < 32; i++) {
      call(pod("a"), "db", 3, LEAK_MS);
    }
    call(pod("a"), "db", 1, LEAK_MS);
    world.time.run(2 * Timeouts.DISPLACE_MS);
    assertThat(few).noneMatch(each -> each.caller.wasReset());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSmallerServiceGetsAFreePlaceFirst(boolean atBridge) {
    SimBroker pod = pod("a");
    limit(pod, atBridge, 100);
    call(pod, "db", 20, LEAK_MS);
    limit(pod, atBridge, 10);
    List<Exchange> older = call(pod, "db", 80, LEAK_MS);
    List<Exchange> newer = call(pod, "vault", 10, LEAK_MS);
    limit(pod, atBridge, 40);
    world.time.run(SOON_MS);
    assertThat(connected(newer)).isEqualTo(10);
    assertThat(connected(older)).isEqualTo(8);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aServiceThatIsNoLongerTheLargestGetsRoomAtOnce(boolean atBridge) {
    SimBroker pod = pod("a");
    offer("db", "vault");
    pod.closeListeners(Set.of("web"));
    limit(pod, atBridge, 200);
    call(pod, "vault", 95, LEAK_MS);
    List<Exchange> calls = call(pod, "db", 97, LEAK_MS);
    assertThat(connected(calls)).isEqualTo(96);
    call(pod, "vault", 1, LEAK_MS);
    assertThat(connected(calls)).isEqualTo(97);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theReserveGoesWithTheLastOtherService(boolean atBridge) {
    SimBroker pod = pod("a");
    limit(pod, atBridge, LIMIT);
    List<Exchange> calls = call(pod, "db", LIMIT, LEAK_MS);
    if (atBridge) {
      offer("db");
    } else {
      pod.closeListeners(Set.of("vault", "web"));
    }
    world.time.run(SOON_MS);
    assertThat(connected(calls)).isEqualTo(LIMIT);
  }

  @Test
  void twoServicesDoNotTakeTheOnlyPlaceFromEachOther() {
    bridge.setMaxConnections(1);
    SimBroker pod = pod("a");
    call(pod, "db", 1, LEAK_MS);
    List<Exchange> waiter = call(pod, "vault", 1, LEAK_MS);
    world.time.run(2 * Timeouts.DISPLACE_MS);

    assertThat(connected(waiter)).isZero();
    assertThat(bridge.resets).isEmpty();
  }

  @Test
  void aboveALoweredLimitAServiceDisplacesNothing() {
    SimBroker pod = pod("a");
    call(pod, "db", 8, LEAK_MS);
    bridge.setMaxConnections(4);
    List<Exchange> waiter = call(pod, "vault", 1, LEAK_MS);
    world.time.run(2 * Timeouts.DISPLACE_MS);

    assertThat(connected(waiter)).isZero();
    assertThat(bridge.resets).isEmpty();
  }

  // ---- the limit of a service

  @Test
  void aServiceAtItsOwnLimitDisplacesNoOtherService() {
    bridge.setMaxConnections(100, Map.of("vault", 1));
    SimBroker pod = pod("a");
    call(pod, "db", 10, LEAK_MS);
    List<Exchange> calls = call(pod, "vault", 2, LEAK_MS);
    world.time.run(2 * Timeouts.DISPLACE_MS);

    assertThat(connected(calls)).isOne();
    assertThat(bridge.resets).isEmpty();
  }

  @Test
  void aServiceThatComesBackCountsItsOpenConnections() {
    bridge.setMaxConnections(MANY, Map.of("db", 2));
    SimBroker pod = pod("a");
    call(pod, "db", 2, LEAK_MS);
    offer("vault");
    world.time.run(SOON_MS);
    offer("db", "vault");
    world.time.run(SOON_MS);

    assertThat(bridge.plan.openConnections()).isEqualTo(2);
    assertThat(connected(call(pod, "db", 1, LEAK_MS))).isZero();
  }

  @Test
  void aFullServiceThatABrokerMayNotUseDoesNotTurnItAway() {
    bridge.setMaxConnections(MANY, Map.of("db", 1));
    SimBroker shop = pod("shop");
    call(shop, "db", 1, LEAK_MS);
    assertThat(shop.plan.bridges()).allMatch(each -> each.notice().isFull());

    // All brokers have the same rights here, so nobody is left to fill the service.
    bridge.setMaxConnections(MANY, Map.of("db", 0));
    bridge.allowedServices = Set.of("vault");
    SimBroker bank = pod("bank");
    call(bank, "vault", 1, LEAK_MS);
    assertThat(bank.plan.bridges()).singleElement().matches(each -> !each.notice().isFull());
  }

  @Test
  void callersThatWaitAtTheBridgeDoNotFillTheBroker() {
    bridge.setMaxConnections(MANY, Map.of("db", 5));
    SimBroker pod = pod("a");
    pod.setMaxConnections(LIMIT);
    assertThat(connected(call(pod, "db", 2 * LIMIT, LEAK_MS))).isEqualTo(5);
    assertThat(call(pod, "vault", 1, 0)).allMatch(Exchange::isWhole);
    assertThat(bridge.problems)
        .contains(
            "5 connections are open, so others wait. The service \"db\" is at its own limit. Raise"
                + " --max-connections db=N if you need more");
  }

  @Test
  void aBrokerLeavesATenthOfItToOthers() {
    bridge.setMaxConnections(MANY, Map.of("db", LIMIT));
    SimBroker bank = pod("bank");
    assertThat(connected(call(pod("shop"), "db", LIMIT, LEAK_MS))).isEqualTo(18);
    assertThat(connected(call(bank, "db", 2, LEAK_MS))).isEqualTo(2);
  }

  @Test
  void brokersAndPodsShareIt() {
    bridge.setMaxConnections(MANY, Map.of("db", LIMIT));
    SimBroker leaky = pod("shop");
    SimBroker sibling = pod("shop");
    List<Exchange> other = call(leaky, "vault", 2 * LIMIT, LEAK_MS);
    assertThat(connected(call(leaky, "db", 2 * LIMIT, LEAK_MS))).isEqualTo(LIMIT);

    List<Exchange> bank = call(pod("bank"), "db", 3, LEAK_MS);
    List<Exchange> served = call(sibling, "db", 1, 0);
    world.time.run(Timeouts.DISPLACE_MS);
    assertThat(served).allMatch(Exchange::isWhole);
    assertThat(connected(bank)).isGreaterThanOrEqualTo(2);
    assertThat(bridge.resets).hasSize(3);
    assertThat(other).noneMatch(each -> each.caller.wasReset());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 9})
  void aSmallOneKeepsNoBrokerOutUnlessItHasOnlyOnePlace(int limit) {
    bridge.setMaxConnections(MANY, Map.of("db", limit));
    SimBroker bank = pod("bank");
    assertThat(connected(call(pod("shop"), "db", LIMIT, LEAK_MS))).isEqualTo(limit);
    List<Exchange> calls = call(bank, "db", 2, LEAK_MS);
    world.time.run(Timeouts.ROOM_MS);
    assertThat(connected(calls)).isEqualTo(limit == 1 ? 0 : 1);
    assertThat(bridge.resets).hasSize(limit == 1 ? 0 : 1);
  }

  @Test
  void aLowerOneEndsNothingAndAHigherOneLetsCallersIn() {
    SimBroker sibling = pod("a");
    call(pod("a"), "db", 8, LEAK_MS);
    bridge.setMaxConnections(LIMIT, Map.of("db", 4));
    List<Exchange> waiter = call(sibling, "db", 1, 0);
    world.time.run(2 * Timeouts.DISPLACE_MS);
    assertThat(connected(waiter)).isZero();

    bridge.setMaxConnections(LIMIT, Map.of("db", 9));
    world.time.run(SOON_MS);
    assertThat(waiter).allMatch(Exchange::isWhole);
    assertThat(bridge.resets).isEmpty();
  }

  @Test
  void waitingCallersMoveToABridgeWithRoom() {
    bridge.setMaxConnections(MANY, Map.of("db", 2));
    SimBroker pod = pod("a");
    List<Exchange> calls = call(pod, "db", 4, LEAK_MS);
    world.settings.service = "db";
    world.addBridge();
    world.time.run(Timeouts.ROOM_MS - 2 * SOON_MS);
    assertThat(connected(calls)).isEqualTo(4);
  }

  @Test
  void aLeakThatFillsTwoBridgesHidesNoRoomOfAnotherService() {
    bridge.setMaxConnections(MANY, Map.of("db", 1, "vault", 1));
    SimBridge second = world.addBridge();
    offerAt(second, "db", "vault");
    second.setMaxConnections(MANY, Map.of("db", 5, "vault", 5));
    SimBroker pod = pod("a");
    for (int i = 0; i < 6; i++) {
      assertThat(connected(call(pod, "db", 1, LEAK_MS))).isOne();
    }
    assertThat(connected(call(pod, "vault", 6, LEAK_MS))).isEqualTo(6);

    List<Exchange> waiter = call(pod, "vault", 1, 0);
    world.time.run(Timeouts.DISPLACE_MS);
    assertThat(waiter).noneMatch(Exchange::isOver);
    assertThat(bridge.resets).isEmpty();
  }
}
