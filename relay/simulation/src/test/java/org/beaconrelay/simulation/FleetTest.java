package org.beaconrelay.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.protocol.RejectReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Many brokers of one bridge, 40 ms from the relay, with handshakes that take processor time.
@Timeout(value = 30, unit = TimeUnit.MINUTES) // for the largest fleet, on a busy host
final class FleetTest {
  /// `-Dbeacon.brokers=20000` takes minutes.
  private static final int LARGE_FLEET = Integer.getInteger("beacon.brokers", 1_000);

  /// Enough for that fleet to connect.
  private static final long LARGE_START_MS = 10_000 + 9L * LARGE_FLEET / 4;

  private static final int SLOWER = 4;

  private final World world = new World(1);
  private final SimRelay relay = world.addRelay();

  FleetTest() {
    world.settings.logsDecisions = false;
    world.settings.processors = 1;
    world.settings.delayUs = 20_000;
    relay.processor.handshakeUs = 2_500;
  }

  private SimBridge addBridge(long handshakeUs) {
    SimBridge bridge = world.addBridge();
    bridge.processor.handshakeUs = handshakeUs;
    return bridge;
  }

  /// Slow hosts give a quarter of the brokers the queues of a whole fleet, and save most of the
  /// work.
  private void slowDownRelay() {
    relay.processor.handshakeUs *= SLOWER;
  }

  private void addBrokers(int count) {
    IntStream.range(0, count).forEach(_ -> world.addBroker());
  }

  private static Exchange request(SimBroker broker) {
    return broker.call(Script.sending(1), Script.answering(1));
  }

  /// Opens a connection at each tenth broker, which stays idle for a while.
  private List<Exchange> hold(long idleMs) {
    List<Exchange> open =
        IntStream.range(0, world.brokers.size() / 10)
            .mapToObj(i -> world.brokers.get(10 * i))
            .map(broker -> broker.call(Script.sending(1).idleFor(idleMs), Script.answering(1)))
            .toList();
    world.time.run(1_000);
    return open;
  }

  private List<Exchange> requestAtEach() {
    return world.brokers.stream().map(FleetTest::request).toList();
  }

  private void restartRelay() {
    relay.kill();
    world.time.run(1_000);
    relay.start();
    relay.announces = 0;
  }

  /// Ends early, because each second of an idle fleet takes time to simulate.
  private void assertWithin(long ms, LongSupplier count, long expected) {
    for (long leftMs = ms; leftMs > 0 && count.getAsLong() < expected; leftMs -= 1_000) {
      world.time.run(1_000);
    }
    assertThat(count.getAsLong()).isEqualTo(expected);
  }

  private void assertWholeWithin(long ms, List<Exchange> exchanges) {
    assertWithin(ms, () -> exchanges.stream().filter(Exchange::isWhole).count(), exchanges.size());
  }

  private void startBrokers(int count) {
    addBrokers(count);
    assertWithin(25_000, this::served, count);
    world.time.run(Timeouts.SWEEP_MS); // until each broker knows the spread
  }

  private long served() {
    return world.brokers.stream().filter(broker -> broker.tunnels() > 0).count();
  }

  // ---- restarts

  @Test
  void aThousandBrokersOutliveTheRelay() {
    addBridge(3_500);
    startBrokers(1_000);
    List<Exchange> open = hold(17_000);

    restartRelay();

    assertWholeWithin(16_000, requestAtEach());
    assertWholeWithin(16_000, open);
    assertThat(relay.announces).isLessThanOrEqualTo(3_100);
  }

  @Test
  void connectionsWaitForTheirBridgeWhileAnotherOneAnswers() {
    slowDownRelay();
    addBridge(SLOWER * 2_000);
    addBridge(SLOWER * 12_000);
    addBrokers(1_000 / SLOWER);
    world.time.run(40_000);
    assertWholeWithin(30_000, requestAtEach());
    world.time.run(10_000);
    List<Exchange> open = hold(40_000);
    assertThat(open.stream().map(each -> each.bridge).distinct()).hasSize(2);

    restartRelay();

    assertWholeWithin(29_000, requestAtEach());
    assertWholeWithin(40_000, open);
  }

  /// The relay restarts. The bridge with the connections then needs 30 s for its brokers.
  private List<Exchange> queueForASlowBridgeBesideAnother() {
    SimBridge slow = addBridge(0);
    startBrokers(150);
    List<Exchange> open =
        world.brokers.stream()
            .map(broker -> broker.call(Script.sending(1).idleFor(100_000), Script.answering(1)))
            .toList();
    world.time.run(1_000);
    addBridge(0);
    world.brokers.forEach(
        broker -> broker.call(Script.sending(1).idleFor(100_000), Script.answering(1)));
    world.time.run(30_000);
    slow.processor.handshakeUs = 100_000;
    restartRelay();
    return open;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void connectionsOutliveALongQueueAlsoIfNoListShowsIt(boolean listsBusy) {
    world.settings.pool = 32; // so handshakes queue at the bridge too
    relay.listsBusy = listsBusy;
    assertWholeWithin(120_000, queueForASlowBridgeBesideAnother());
  }

  @Test
  void aSlowListFromTheOnlyRelayOfABusyBridgeCostsNoConnection() {
    world.addRelay().denies = process -> process == world.bridges.getFirst();
    List<Exchange> open = queueForASlowBridgeBesideAnother();
    relay.listDelayMs = 8_000;
    assertWholeWithin(120_000, open);
  }

  @Test
  void aRejectionInALongQueueCostsNoConnection() {
    List<Exchange> open = queueForASlowBridgeBesideAnother();
    world.time.run(16_000);
    relay.rejectBrokers(new RejectedException(RejectReason.RELAY_FULL, 5));
    world.time.run(1_000);
    relay.rejection = null;
    assertWholeWithin(120_000, open);
  }

  @Test
  void aFewBrokersSoonGiveUpAKilledBridgeThoughTheyQueueForIt() {
    world.excuses.allowAll();
    SimBridge killed = addBridge(0);
    addBrokers(24);
    world.time.run(2_000);
    List<Exchange> open =
        world.brokers.stream()
            .map(broker -> broker.call(Script.sending(1).idleFor(100_000), Script.answering(1)))
            .toList();
    addBridge(0);
    world.time.run(1_000);

    killed.kill();
    world.time.run(Timeouts.BRIDGE_GONE_MS + 3_000);

    assertThat(open).allMatch(each -> each.caller.gotReset);
  }

  @Test
  void callersWaitInTheQueueForTheSuccessorOfABridge() {
    slowDownRelay();
    SimBridge old = addBridge(SLOWER * 3_500);
    startBrokers(1_000 / SLOWER);
    List<Exchange> open = hold(17_000);

    addBridge(SLOWER * 5_000);
    world.time.run(500);
    old.stop(30_000);
    world.time.run(200);

    assertWholeWithin(16_000, requestAtEach());
    assertWholeWithin(16_000, open);
  }

  @Test
  void tunnelsAreNotAllReplacedInTheLastMinuteOfTheBridgesCertificate() {
    SimBridge bridge = addBridge(0);
    bridge.certificate = new SimCertificate("bridge", false, 1_200_000);
    addBrokers(50);
    world.time.run(600_000);
    bridge.certificate = SimCertificate.lasting("bridge");
    world.handshakes = 0;

    world.time.run(600_000 - Timeouts.EXPIRY_MARGIN_MS - 30_000);

    assertThat(world.handshakes).isGreaterThan(25);
  }

  // ---- overload

  @Test
  void noFewerBrokersAreServedEachSecondIfMoreOfThemWait() {
    assertThat(servedInEightSeconds(4_000)).isGreaterThanOrEqualTo(servedInEightSeconds(1_000));
  }

  private static long servedInEightSeconds(int brokers) {
    FleetTest fleet = new FleetTest();
    fleet.slowDownRelay();
    fleet.addBrokers(brokers / SLOWER);
    fleet.world.time.run(12_000);
    fleet.addBridge(SLOWER * 5_000);
    fleet.world.time.run(8_000);
    return fleet.served();
  }

  /// The bridge needs 80 s for all brokers, and callers keep coming.
  @Test
  @Tag("slow")
  void aLongOverloadServesAsManyBrokersAtItsEndAsAtItsBeginning() {
    world.excuses.allow(CallerRefusal.values());
    relay.processor.handshakeUs = 15_000_000 / LARGE_FLEET;
    addBridge(40_000_000 / LARGE_FLEET);
    addBrokers(LARGE_FLEET);
    assertWithin(150_000, this::served, LARGE_FLEET);
    world.time.run(Timeouts.SWEEP_MS);
    List<Exchange> open = hold(150_000);
    restartRelay();
    requestAtEach();

    List<Long> eachTenSeconds = new ArrayList<>();
    for (long before = 0; before < LARGE_FLEET && eachTenSeconds.size() < 30; before = served()) {
      world.time.run(10_000);
      eachTenSeconds.add(served() - before);
    }
    System.out.println("brokers served in each 10 s: " + eachTenSeconds);

    // At first the relay is busy with the brokers' own handshakes, and the last interval is short.
    List<Long> busy =
        eachTenSeconds.stream().dropWhile(count -> count < 0.9 * LARGE_FLEET / 8).toList();
    assertThat(busy).hasSizeGreaterThan(6);
    assertThat(busy.subList(0, busy.size() - 1)).allMatch(count -> count >= 0.9 * LARGE_FLEET / 8);
    assertWholeWithin(150_000, open);
  }

  /// Events show the work of the protocol, and allocated bytes that of passing over all brokers.
  @Test
  @Tag("slow")
  void theWorkForEachBrokerDoesNotGrowWithTheFleet() {
    Work _ = workForEach(20); // loads the classes
    Work few = workForEach(LARGE_FLEET / 10);
    Work many = workForEach(LARGE_FLEET);
    System.out.printf(
        "for each of %d brokers: %s; of ten times as many: %s%n", LARGE_FLEET / 10, few, many);
    assertThat(many.links).isLessThanOrEqualTo(1.2 * few.links);
    assertThat(many.events).isLessThanOrEqualTo(1.2 * few.events);
    assertThat(many.bytes).isLessThanOrEqualTo(1.2 * few.bytes);
  }

  private record Work(double links, double events, double bytes) {}

  /// A cold start and a restart of the relay, on hosts that are fast enough for the larger fleet.
  private static Work workForEach(int brokers) {
    ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long bytes = thread.getCurrentThreadAllocatedBytes();
    FleetTest fleet = new FleetTest();
    fleet.world.settings.revokes = true;
    // The larger fleet waits equally long for its handshakes, whatever `beacon.brokers` says.
    fleet.relay.processor.handshakeUs = 250_000 / LARGE_FLEET;
    fleet.addBridge(350_000 / LARGE_FLEET);
    fleet.addBrokers(brokers);
    fleet.world.time.run(LARGE_START_MS);
    List<Exchange> open = fleet.hold(LARGE_START_MS - 5_000);
    int announces = fleet.relay.announces;
    fleet.restartRelay();
    fleet.world.time.run(LARGE_START_MS);
    assertThat(open).allMatch(Exchange::isWhole);
    assertThat(fleet.served()).isEqualTo(brokers);
    return new Work(
        (double) (announces + fleet.relay.announces) / brokers,
        (double) fleet.world.time.events() / brokers,
        (double) (thread.getCurrentThreadAllocatedBytes() - bytes) / brokers);
  }

  @Test
  void aBrokerThatQueuesSaysSo() {
    addBrokers(100);
    world.time.run(3_000);
    assertThat(world.brokers.getFirst().state).startsWith("no bridge waits");
    assertThat(world.brokers.getLast().state).startsWith("many brokers queue");
  }

  /// With 64 links on their way, a handshake would take longer than a broker waits.
  @Test
  void aSlowBridgeWastesFewHandshakes() {
    SimBridge bridge = addBridge(60_000);
    addBrokers(600);
    world.time.run(60_000);

    assertThat(bridge.plan.sessions()).as("of 500 that it can compute").isGreaterThan(450);
  }

  @Test
  void thePoolReturnsToItsMinimum() {
    addBridge(0);
    addBrokers(200);
    world.time.run(5_000);
    assertThat(relay.waitingBridges()).isGreaterThan(world.settings.pool);
    world.time.run(15_000);
    assertThat(relay.waitingBridges()).isEqualTo(world.settings.pool);
  }

  @Test
  void strangersDoNotMakeThePoolGrow() {
    addBridge(0);
    relay.losesHandshakes = true;
    IntStream.range(0, 100).forEach(_ -> RawEnd.stranger(world));
    world.time.run(5_000);
    assertThat(relay.waitingBridges()).isEqualTo(world.settings.pool);
  }
}
