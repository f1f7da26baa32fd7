package org.beaconrelay.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.beaconrelay.simulation.SimService.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The rules of a reload that [RandomReloads] meet rarely. A reset needs no excuse here only if
/// [ReloadAudit] expects it.
final class ReloadsTest {
  private static final Target DEFAULT = Target.of(SimBridge.SERVICE);
  private static final Target DB = Target.of("db");
  private static final long DRAIN_MS = 10_000;
  private static final long LONG_MS = 100_000;

  /// Enough for a few round trips, and for a new tunnel.
  private static final long SOON_MS = 1_000;

  /// The connections that a broker may have beyond `--max-connections`.
  private static final int MAX_UNFINISHED = 4_096;

  private final World world = new World(1);
  private final Timeline time = world.time;
  private final SimRelay relay = world.addRelay();
  private final SimBridge bridge;
  private final SimBroker broker;

  ReloadsTest() {
    world.settings.drainTimeoutMs = DRAIN_MS;
    world.settings.maxConnections = 10;
    world.settings.revokes = true;
    bridge = world.addBridge();
    offer(DEFAULT, DB);
    broker = addPod();
  }

  private SimBroker addPod() {
    SimBroker pod = world.addBroker(SimCertificate.lasting("pods"));
    time.run(3 * SOON_MS);
    return pod;
  }

  private void offer(Target... targets) {
    bridge.useServices(
        Arrays.stream(targets).map(each -> new SimService(bridge, each, 0)).toList());
  }

  private static Exchange begin(SimBroker at, String service, long idleMs) {
    return at.call(service, Script.sending(1).idleFor(idleMs), Script.answering(1));
  }

  private List<Exchange> call(SimBroker at, String service, int count, long idleMs) {
    List<Exchange> calls =
        IntStream.range(0, count).mapToObj(_ -> begin(at, service, idleMs)).toList();
    time.run(SOON_MS);
    return calls;
  }

  private Exchange open(String service) {
    return call(broker, service, 1, LONG_MS).getFirst();
  }

  // ---- withdrawn access

  /// Gives or withdraws the access to `db`.
  private void give(boolean atBridge, boolean isGiven) {
    if (atBridge) {
      offer(DEFAULT, isGiven ? DB : DB.at(1));
    } else {
      broker.closeListeners(isGiven ? Set.of() : Set.of("db"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void accessThatIsRestoredInTimeSparesItsConnections(boolean atBridge) {
    Exchange open = open("db");
    give(atBridge, false);
    time.run(DRAIN_MS - 1);
    give(atBridge, true);
    world.finish();

    assertThat(open.isWhole()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void furtherReloadsDoNotPutOffTheReset(boolean atBridge) {
    Exchange withdrawn = open("db");
    Exchange other = open("");
    for (int i = 0; i < 4; i++) {
      give(atBridge, false);
      time.run(DRAIN_MS / 4 - 1);
    }
    assertThat(withdrawn.isOver()).isFalse();
    time.run(SOON_MS);
    assertThat(withdrawn.wasCut()).isTrue();

    world.finish();
    assertThat(other.isWhole()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSecondWithdrawalHasItsOwnDrainTimeout(boolean atBridge) {
    Exchange open = open("db");
    give(atBridge, false);
    time.run(DRAIN_MS / 2);
    give(atBridge, true);
    give(atBridge, false);
    time.run(DRAIN_MS - 1);
    assertThat(open.isOver()).isFalse();

    time.run(SOON_MS);
    assertThat(open.wasCut()).isTrue();
  }

  @Test
  void aConnectThatOutlastsTheDrainTimeoutCarriesNoByte() {
    world.excuses.allow(CallerRefusal.UNKNOWN_SERVICE);
    bridge.connectUs = 2 * DRAIN_MS * 1_000;
    Exchange slow = open("db");
    offer(DEFAULT);
    world.finish();

    assertThat(bridge.resets).containsExactly(ResetReason.DENIED);
    assertThat(slow.service.read).isZero();
  }

  @Test
  void waitersForARemovedServiceAreRefusedAndOthersWaitOn() {
    world.excuses.allow(CallerRefusal.UNKNOWN_SERVICE);
    bridge.lacksAddress = true;
    open("db");
    bridge.lacksAddress = false;
    call(broker, "", 9, 20_000);
    call(broker, "db", 2, DRAIN_MS / 2);
    Exchange other = open("");

    offer(DEFAULT);
    time.run(1);
    assertThat(bridge.refusals)
        .containsExactly(CallerRefusal.UNKNOWN_SERVICE, CallerRefusal.UNKNOWN_SERVICE);
    bridge.lookups.removeFirst().accept(true);
    world.finish();
    assertThat(other.isWhole()).isTrue();
    assertThat(bridge.connects).isEqualTo(11);
  }

  @Test
  void aDefaultServiceThatBecomesANamedOneIsWithdrawn() {
    bridge.allowedServices = Set.of(ServiceOffer.listedDefault(SimBridge.SERVICE), "db");
    time.run(3 * SOON_MS);
    Exchange before = open("");
    offer(new Target(SimBridge.SERVICE, false, 0), DB);
    time.run(DRAIN_MS + SOON_MS);
    assertThat(before.wasCut()).isTrue();

    world.excuses.allow(CallerRefusal.UNKNOWN_SERVICE);
    List<Exchange> later = List.of(open(""), open(SimBridge.SERVICE));
    world.finish();
    assertThat(later).allMatch(each -> each.bridge == null);
  }

  // ---- what brokers are offered

  @Test
  void aCallerOfARemovedDefaultServiceDoesNotReachTheOnlyOtherInItsNextTunnel() {
    world.excuses.allow(CallerRefusal.UNKNOWN_SERVICE);
    relay.pairs().forEach(end -> relay.cut(end, true, true));
    Exchange lost = begin(broker, "", 0);
    offer(DB);
    world.finish();

    assertThat(lost.bridge).isNull();
  }

  /// The broker has not heard of the reload yet, and asks in its old tunnel.
  @Test
  void aCallerRightAfterTheReloadReachesTheAddedService() {
    offer(DEFAULT, DB, Target.of("web"));
    Exchange first = begin(broker, "web", 0);
    world.finish();

    assertThat(first.isWhole()).isTrue();
  }

  /// Enough brokers that the bridge spreads their dials.
  private List<SimBroker> addFleet() {
    List<SimBroker> fleet = IntStream.range(0, 150).mapToObj(_ -> world.addBroker()).toList();
    time.run(10 * SOON_MS);
    return fleet;
  }

  private static long knowing(List<SimBroker> fleet, String service) {
    return fleet.stream()
        .filter(pod -> pod.plan.bridges().stream().anyMatch(each -> each.offer().has(service)))
        .count();
  }

  @Test
  void aFleetChangesItsTunnelsInTurnAndReachesTheAddedServiceBefore() {
    List<SimBroker> fleet = addFleet();
    offer(DEFAULT, DB, Target.of("web"));
    Exchange early = begin(fleet.getLast(), "web", 0);
    time.run(SOON_MS / 2);

    assertThat(early.isWhole()).isTrue();
    assertThat(knowing(List.of(fleet.getLast()), "web")).as("it has asked for it").isOne();
    assertThat(knowing(fleet, "db")).as("have a tunnel").isGreaterThan(fleet.size() * 3L / 4);
    assertThat(knowing(fleet, "web")).isLessThan(fleet.size() / 4);
    time.run(20 * SOON_MS);
    assertThat(knowing(fleet, "web")).isEqualTo(fleet.size());
  }

  @Test
  void aChangeThatIsUndoneSparesTheRestOfAFleet() {
    addFleet();
    int tunnels = bridge.checked.size();
    offer(DEFAULT, DB, Target.of("web"));
    offer(DEFAULT, DB);
    time.run(20 * SOON_MS);

    assertThat(bridge.checked).hasSizeLessThan(tunnels + 5);
  }

  private void assertEachReaches(List<SimBroker> fleet, String service) {
    time.run(SOON_MS / 2);
    List<Exchange> calls = fleet.stream().map(pod -> begin(pod, service, 0)).toList();
    time.run(30 * SOON_MS);
    assertThat(calls).allMatch(Exchange::isWhole);
  }

  @Test
  void aFleetFollowsItsDefaultServiceToAnotherPortAtOnce() {
    List<SimBroker> fleet = addFleet();
    offer(new Target("8300", true, 1), DB);
    assertEachReaches(fleet, "");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFleetFindsAServiceAtTheOnlyBridgeThatHasAddedIt(boolean hasMoved) {
    Target web = Target.of("web");
    SimBridge second = world.addBridge();
    offer(hasMoved ? new Target[] {DEFAULT, web} : new Target[] {DEFAULT});
    List<SimBroker> fleet = addFleet();

    second.useServices(List.of(new SimService(second, DEFAULT, 0), new SimService(second, web, 0)));
    offer(DEFAULT);

    assertEachReaches(fleet, "web");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFleetFindsAnAddedServiceAfterItsOtherBridgeHasStopped(boolean isAddedFirst) {
    SimBridge second = world.addBridge();
    second.useServices(List.of(new SimService(second, DEFAULT, 0)));
    world.settings.waitTimeoutMs = 5 * SOON_MS;
    List<SimBroker> fleet = addFleet();
    assertEachReaches(fleet, "db"); // brokers that began at the second bridge now have both

    if (!isAddedFirst) {
      bridge.stop(DRAIN_MS);
      time.run(SOON_MS);
    }
    second.useServices(List.of(new SimService(second, DEFAULT, 0), new SimService(second, DB, 0)));
    if (isAddedFirst) {
      bridge.stop(DRAIN_MS);
    }

    assertEachReaches(fleet, "db");
  }

  @Test
  void aCallerThatAsksAnotherBridgeInVainIsRefusedBecauseItsOwnHasGone() {
    world.excuses.allow(CallerRefusal.NO_BRIDGE);
    SimBridge second = world.addBridge();
    second.useServices(List.of(new SimService(second, DEFAULT, 0)));
    time.run(SOON_MS);
    bridge.stop(DRAIN_MS);
    time.run(10 * SOON_MS);
    call(broker, "", 1, 0);
    call(broker, "db", 1, 0);
    time.run(world.settings.waitTimeoutMs);

    assertThat(second.refusals).containsExactly(CallerRefusal.UNKNOWN_SERVICE);
    assertThat(broker.refusals).containsExactly(CallerRefusal.NO_BRIDGE);
  }

  @Test
  void aBrokerLearnsAServiceThatIsAddedBetweenItsAdmissionAndItsHello() {
    bridge.checked.clear();
    SimBroker late = world.addBroker();
    time.runUntil(
        () ->
            bridge.checked.stream()
                .anyMatch(peer -> peer.credentials().equals(late.certificate) && peer.isAdmitted()),
        SOON_MS);
    offer(DEFAULT, DB, Target.of("web"));
    time.run(3 * SOON_MS);

    assertThat(call(late, "web", 1, 0)).allMatch(Exchange::isWhole);
  }

  // ---- limits

  @Test
  void nothingIsDisplacedAboveALowerLimit() {
    offer(DEFAULT);
    SimBroker other = addPod();
    world.excuses.allow(CallerRefusal.TOO_MANY_CONNECTIONS);
    List<Exchange> earlier = call(broker, "", 8, 40_000);
    bridge.setMaxConnections(4);
    call(other, "", 1, 0);
    world.finish();
    assertThat(earlier).allMatch(Exchange::isWhole);

    world.excuses.allow(ResetReason.DISPLACED);
    call(broker, "", 4, LONG_MS);
    List<Exchange> waiter = call(other, "", 1, 0);
    time.run(Timeouts.DISPLACE_MS + SOON_MS);
    assertThat(waiter).allMatch(Exchange::isWhole);
    assertThat(bridge.resets).containsExactly(ResetReason.DISPLACED);
  }

  @Test
  void aLeakFromBeforeALowerLimitGivesWayWithinThatLimit() {
    offer(DEFAULT);
    SimBroker other = addPod();
    world.excuses.allow(ResetReason.DISPLACED);
    call(broker, "", 4, LONG_MS);
    bridge.setMaxConnections(4);
    List<Exchange> waiter = call(other, "", 1, 0);
    time.run(Timeouts.DISPLACE_MS + SOON_MS);
    assertThat(waiter).allMatch(Exchange::isWhole);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void waitersGetRoomOnlyBelowTheLimitOfNow(boolean atBridge) {
    offer(DEFAULT);
    SimProcess process = atBridge ? bridge : broker;
    process.setMaxConnections(3);
    call(broker, "", 2, LONG_MS);
    call(broker, "", 1, 4 * SOON_MS);
    call(broker, "", 3, LONG_MS);
    process.setMaxConnections(2);
    time.run(5 * SOON_MS);
    assertThat(bridge.connects).isEqualTo(3);

    process.setMaxConnections(4);
    time.run(SOON_MS);
    assertThat(bridge.connects).isEqualTo(5);
  }

  @Test
  void aRaisedLimitAlsoHoldsInTheTunnelsThatAreOpen() {
    offer(DEFAULT);
    int limit = world.settings.maxConnections + MAX_UNFINISHED + 100;
    world.settings.logsDecisions = false;
    bridge.setMaxConnections(limit);
    for (int left = limit; left > 0; left -= 1_000) {
      call(broker, "", Math.min(left, 1_000), LONG_MS);
    }
    assertThat(bridge.plan.openConnections()).isEqualTo(limit);

    bridge.setMaxConnections(1);
    world.finish();
    assertThat(world.exchanges).allMatch(Exchange::isWhole);
  }
}
