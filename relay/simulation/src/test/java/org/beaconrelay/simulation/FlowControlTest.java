package org.beaconrelay.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.endpoint.RawPeer.frame;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.beaconrelay.endpoint.RawPeer;
import org.beaconrelay.endpoint.RawTunnel;
import org.beaconrelay.machines.Timeouts;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The speed and the memory of `beacon-tunnel/3`, in virtual time.
@ExtendWith(Seeded.class)
@Tag("slow")
@Tag("long")
final class FlowControlTest {
  private static final int MIB = 1 << 20;
  private static final long FOREVER_MS = 1 << 30;

  private World world = new World(1);

  private SimBroker start(int roundTripMs, int mbitPerS) {
    world.settings.delayUs = roundTripMs * 250L;
    world.settings.bytesPerS = mbitPerS * 125_000L;
    world.settings.linkBytes = 32 * MIB;
    world.addRelay();
    world.addBridge();
    SimBroker broker = world.addBroker();
    world.time.run(3_000);
    return broker;
  }

  private static Exchange transfer(SimBroker broker, boolean isUpload, int bytes) {
    return broker.call(
        Script.sending(isUpload ? bytes : 1), Script.answering(isUpload ? 1 : bytes));
  }

  private long awaitMs(Exchange exchange) {
    long startMs = world.time.nowMs();
    assertThat(world.time.runUntil(() -> exchange.caller.gotFin, 100_000)).isTrue();
    return world.time.nowMs() - startMs;
  }

  /// The share of the bandwidth that a transfer has after its start.
  private double percentOfLine(SimBroker broker, boolean isUpload, long startMs, long forMs) {
    Exchange exchange = transfer(broker, isUpload, Integer.MAX_VALUE);
    Application reader = isUpload ? exchange.service : exchange.caller;
    world.time.run(startMs);
    return percentOfLine(broker, reader, forMs);
  }

  private double percentOfLine(SimBroker broker, Application reader, long forMs) {
    int before = reader.read;
    world.time.run(forMs);
    return 100_000.0 * (reader.read - before) / forMs / broker.down.bytesPerS;
  }

  /// Invariant 7.
  @Test
  void aTransferThatIsAloneReachesFourFifthsOfItsPath(Random random) {
    for (long seed : random.longs(Seeded.cases(100)).toArray()) {
      world = new World(seed);
      world.settings.lateUs = world.time.pick(0, 200);
      int roundTripMs = world.time.pick(1, 2, 10, 40, 150, 300);
      int mbitPerS = world.time.pick(1, 2, 20, 100, roundTripMs <= 40 ? 400 : 100);
      SimBroker broker = start(roundTripMs, mbitPerS);
      assertThat(
              percentOfLine(
                  broker,
                  world.time.oneIn(2),
                  6L * roundTripMs,
                  Math.max(200 + 4L * roundTripMs, 4_000 / mbitPerS)))
          .as("%d ms, %d Mbit/s", roundTripMs, mbitPerS)
          .isGreaterThan(80);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void idleConnectionsCostNothing(boolean isUpload) {
    SimBroker broker = start(40, 100);
    for (int i = 0; i < 2_000; i++) {
      int bytes = i < 10 ? 2 * MIB : 100;
      broker.call(
          Script.sending(bytes).idleFor(FOREVER_MS), Script.sending(bytes).idleFor(FOREVER_MS));
    }
    world.time.run(10_000);
    assertThat(world.living()).allMatch(process -> process.memory.heldBytes() == 0);

    assertThat(awaitMs(transfer(broker, isUpload, 200 << 10))).isLessThan(40 + 17 + 10);
    assertThat(awaitMs(transfer(broker, isUpload, 2 * MIB))).isLessThan(2 * 40 + 168 + 10);
  }

  /// The behaviour of 500 other connections.
  enum Crowd {
    TRICKLES,
    QUEUES
  }

  @ParameterizedTest
  @CsvSource({"TRICKLES, 40", "QUEUES, 200"})
  void aCrowdThatLeavesMemoryFreeSlowsDownNoTransfer(Crowd crowd, int roundTripMs) {
    for (boolean isUpload : List.of(false, true)) {
      for (int bytes : List.of(300 << 10, 10 * MIB)) {
        assertThat(transferMs(crowd, 500, roundTripMs, isUpload, bytes))
            .as("%s of %d bytes", isUpload ? "upload" : "download", bytes)
            .isLessThanOrEqualTo(transferMs(crowd, 0, roundTripMs, isUpload, bytes) * 5 / 4);
      }
    }
  }

  /// The time of a transfer on a connection that was opened before the others.
  private long transferMs(Crowd crowd, int others, int roundTripMs, boolean isUpload, int bytes) {
    world = new World(1);
    world.settings.maxConnections = crowd == Crowd.QUEUES ? 1 : 1_000;
    SimBroker broker = start(roundTripMs, 1_000);
    awaitMs(transfer(broker, isUpload, 10 * MIB));
    long beginMs = world.time.nowMs() + 5_000;
    Script writer = Script.sending(100 + bytes).idleFor(FOREVER_MS);
    writer.pausesAt = 100;
    writer.resumeMs = beginMs;
    Script reader = Script.sending(100).idleFor(FOREVER_MS);
    Exchange exchange = broker.call(isUpload ? writer : reader, isUpload ? reader : writer);
    world.time.run(1_000);
    for (int i = 0; i < others; i++) {
      broker.call(scriptOf(crowd), scriptOf(crowd));
    }
    Application reading = isUpload ? exchange.service : exchange.caller;
    assertThat(world.time.runUntil(() -> reading.read == 100 + bytes, 20_000)).isTrue();
    return world.time.nowMs() - beginMs;
  }

  private static Script scriptOf(Crowd crowd) {
    Script script = Script.sending(300 << 10).idleFor(FOREVER_MS);
    if (crowd == Crowd.TRICKLES) {
      script.writeBytes = 1_000;
      script.writePauseMs = 100;
    }
    return script;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSmallRequestPassesTransfersOnASlowLine(boolean areUploads) {
    SimBroker broker = start(40, 2);
    IntStream.range(0, 6).forEach(_ -> transfer(broker, areUploads, 100 * MIB));
    world.time.run(5_000);
    for (int i = 0; i < 60; i++) {
      assertThat(awaitMs(transfer(broker, false, 500))).isLessThan(200);
      world.time.run(1_000);
    }
  }

  @Test
  void aSmallRequestPassesHundredsOfTransfers() {
    world.settings.socketBytes = 1 << 16;
    SimBroker broker = start(2, 100);
    IntStream.range(0, 450).forEach(_ -> transfer(broker, false, 100 * MIB));
    world.time.run(8_000);
    for (int i = 0; i < 5; i++) {
      assertThat(awaitMs(transfer(broker, false, 500))).isLessThan(40);
      world.time.run(100);
    }
  }

  @Test
  void theLimitFollowsALineThatSlowsDown() {
    SimBroker broker = start(40, 100);
    transfer(broker, false, 100 * MIB);
    world.time.run(1_000);
    broker.down.bytesPerS = 250_000;
    world.time.run(12_000);
    for (int i = 0; i < 20; i++) {
      assertThat(awaitMs(transfer(broker, false, 500))).isLessThan(300);
      world.time.run(1_000);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 300", "60, 1", "60, 2"})
  void theLimitFollowsAPathThatGetsLonger(int steps, int stepMs) {
    SimBroker broker = start(40, 20);
    Exchange download = transfer(broker, false, 1_000 * MIB);
    for (int i = 0; i < steps; i++) {
      world.time.run(100);
      broker.down.delayUs += stepMs * 1_000L;
    }
    world.time.run(2 * Timeouts.MIN_ROUND_TRIP_MS);
    assertThat(percentOfLine(broker, download.caller, 10_000)).isGreaterThan(80);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 20})
  void bothDirectionsAreFilledAtOnce(int upMbitPerS) {
    SimBroker broker = start(20, 20);
    broker.up.bytesPerS = upMbitPerS * 125_000L;
    Exchange download = transfer(broker, false, 1_000 * MIB);
    transfer(broker, true, 1_000 * MIB);
    world.time.run(8_000);
    for (int i = 0; i < 20; i++) {
      assertThat(percentOfLine(broker, download.caller, 3_000)).isGreaterThan(65);
      assertThat(awaitMs(transfer(broker, false, 500))).isLessThan(350);
    }
  }

  @Test
  void smallRequestsDoNotLowerTheLimit() {
    SimBroker broker = start(150, 100);
    awaitMs(transfer(broker, false, 10 * MIB));
    for (int i = 0; i < 20; i++) {
      awaitMs(transfer(broker, false, 50_000));
      world.time.run(5_000);
    }
    assertThat(awaitMs(transfer(broker, false, 2 * MIB))).isLessThan(150 + 168 + 10);
  }

  /// The simulation fails at any reset, and checks the memory at each step.
  @ParameterizedTest
  @CsvSource({"1, 300, false", "200, 2, true"})
  void readersThatStandStillLeaveRoomForOthers(int brokers, int each, boolean areUploads) {
    world.settings.memoryBytes = 16 * MIB;
    world.settings.socketBytes = 1 << 14;
    world.settings.pool = 64;
    SimBroker broker = start(40, 1_000);
    IntStream.range(1, brokers).forEach(_ -> world.addBroker());
    world.time.run(3_000);
    for (SimBroker from : world.brokers) {
      for (int i = 0; i < each; i++) {
        Script writer = Script.sending(600_000);
        Script reader = Script.sending(0).stalledFor(60_000);
        from.call(areUploads ? writer : reader, areUploads ? reader : writer);
      }
    }
    world.time.run(10_000);
    assertThat(world.living()).allMatch(process -> process.memory.heldBytes() < 16 * MIB);
    long waitedMs =
        world.living().stream()
            .mapToLong(
                process -> process.memory.creditWaits().totalMs(process.loops.getFirst().nowMs()))
            .sum();
    assertThat(waitedMs / brokers / each).isBetween(5_000L, 10_000L);

    assertThat(awaitMs(transfer(broker, areUploads, 500))).isLessThan(60);
    assertThat(awaitMs(transfer(broker, areUploads, 2 * MIB))).isLessThan(5_000);
    world.finish();
    assertThat(world.exchanges).allMatch(Exchange::isWhole);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReaderThatGoesOnBesideThoseThatStandStillIsSoonFastAgain(boolean areUploads) {
    world.settings.memoryBytes = 16 * MIB;
    world.settings.socketBytes = 1 << 14;
    SimBroker broker = start(40, 1_000);
    for (int i = 0; i < 300; i++) {
      Script writer = Script.sending(2 * MIB);
      Script reader = Script.sending(0).stalledFor(i == 200 ? 10_000 : FOREVER_MS);
      broker.call(areUploads ? writer : reader, areUploads ? reader : writer);
    }
    Exchange exchange = world.exchanges.get(200);

    world.time.run(10_000 + 15 * 40);

    assertThat((areUploads ? exchange.service : exchange.caller).read).isGreaterThan(MIB / 2);
  }

  @Test
  void theEndOfAnAnswerCountsUntilTheKernelHasTakenIt() {
    world.settings.socketBytes = 1 << 14;
    SimBroker broker = start(40, 100);
    Exchange exchange = broker.call(Script.sending(1).stalledFor(5_000), Script.answering(60_000));

    world.time.run(3_000);
    assertThat(broker.memory.connections()).isZero();
    assertThat(broker.memory.heldBytes()).isPositive();

    awaitMs(exchange);
    assertThat(broker.memory.heldBytes()).isZero();
  }

  /// They were opened while memory was free, so each has a large window when its answer begins.
  @ParameterizedTest
  @ValueSource(ints = {0, 4 * MIB})
  void pooledConnectionsThatStandStillOneAfterAnotherLeaveRoomForOthers(int earlierBytes) {
    world.settings.socketBytes = 1 << 17;
    SimBroker broker = start(40, 400);
    awaitMs(transfer(broker, false, 20 * MIB));
    for (int i = 0; i < 60; i++) {
      Script caller = Script.sending(1).idleFor(FOREVER_MS);
      caller.readsUpTo = earlierBytes;
      Script service = Script.sending(100 * MIB);
      service.pausesAt = earlierBytes;
      service.resumeMs = world.time.nowMs() + 8_000 + 100L * i;
      broker.call(caller, service);
    }
    world.time.run(16_000);
    assertThat(percentOfLine(broker, false, 1_000, 1_000)).isGreaterThan(80);
  }

  /// Otherwise it would wait for a delayed CONFIRM after each buffer.
  @Test
  void aSenderThatIsShortOfMemoryGetsItsAcknowledgementsAtOnce() {
    world.settings.delayUs = 250;
    world.addRelay();
    world.settings.memoryBytes = 1 << 18;
    world.addBridge();
    world.settings.memoryBytes = 128 * MIB;
    SimBroker broker = world.addBroker();
    world.time.run(1_000);
    assertThat(percentOfLine(broker, false, 100, 1_000)).isGreaterThan(40);
  }

  // ---- frames

  private static byte[] data(int offset, int length) {
    return frame(RawPeer.DATA, 1, offset, 0, new byte[length]);
  }

  @Test
  void dataBeyondTheShareIsDroppedAndAskedForOnce() {
    world.settings.memoryBytes = MIB;
    world.settings.socketBytes = 1 << 14;
    world.addRelay();
    SimBridge bridge = world.addBridge();
    RawEnd broker = RawEnd.session(world, "a");
    broker.send(RawPeer.open(1, 0));

    List<RawTunnel.Frame> rewinds =
        broker
            .send(
                IntStream.range(0, 32).mapToObj(i -> data(i << 16, 1 << 16)).toArray(byte[][]::new))
            .stream()
            .filter(frame -> frame.type() == RawPeer.REWIND)
            .toList();

    assertThat(rewinds).hasSize(1);
    assertThat(bridge.memory.drops()).isOne();
    assertThat(bridge.memory.heldBytes()).isLessThan(MIB / 4);
    int received = (int) ByteBuffer.wrap(rewinds.getFirst().payload()).getLong();
    TcpEnd service = bridge.silentServices.getFirst();
    broker.send(frame(RawPeer.END, 1, 32 << 16, 0));
    assertThat(readAll(service)).isEqualTo(received);
    assertThat(service.hasFin()).isFalse();

    broker.send(data(received, 7), frame(RawPeer.END, 1, received + 7, 0));
    assertThat(readAll(service)).isEqualTo(7);
    assertThat(service.hasFin()).isTrue();
  }

  private int readAll(TcpEnd from) {
    int total = 0;
    while (from.readableBytes() > 0) {
      total += from.readableBytes();
      from.read(world.scratch, 0, from.readableBytes());
      world.time.run(10);
    }
    return total;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void afterAbortingAReaderIsResetOnlyIfItStandsStill(boolean standsStill) {
    world.settings.socketBytes = 1 << 14;
    world.addRelay();
    SimBridge bridge = world.addBridge();
    RawEnd broker = RawEnd.session(world, "a");
    broker.send(
        RawPeer.open(1, 0),
        data(0, 1 << 16),
        data(1 << 16, 1 << 16),
        data(2 << 16, 1 << 16),
        frame(RawPeer.ABORTING, 1, 0));
    if (!standsStill) {
      readAll(bridge.silentServices.getFirst());
    }
    world.time.run(3 * Timeouts.LAST_DATA_MS);
    assertThat(bridge.silentServices.getFirst().wasReset()).isEqualTo(standsStill);
  }

  @Test
  void aResetBehindDroppedDataIsAnnouncedAfterEachRewind() {
    world.addRelay();
    SimBroker broker = world.addBroker();
    Script caller = Script.sending(1_000).idleFor(FOREVER_MS);
    caller.abortMs = 2_000;
    broker.call(caller, Script.sending(0));
    RawEnd bridge = RawEnd.bridge(world, SimCertificate.lasting("bridge"));
    bridge.welcome(1, false);
    world.time.run(2_000);
    assertThat(bridge.ask()).containsExactly(RawPeer.RESET);

    assertThat(bridge.ask(frame(RawPeer.REWIND, 1, 0L, 0L))).containsExactly(RawPeer.ABORTING);
    assertThat(bridge.ask(frame(RawPeer.REWIND, 1, 0L, 0L))).containsExactly(RawPeer.ABORTING);
    assertThat(bridge.ask(frame(RawPeer.CONFIRM, 1, 0L, 1_000L)))
        .containsExactly(RawPeer.DATA, RawPeer.RESET);
  }

  @Test
  void aLimitThatFallsStopsTheSender() {
    world.addRelay();
    SimBroker broker = world.addBroker();
    Script caller = Script.sending(100_000);
    caller.writeBytes = 1_000;
    caller.writePauseMs = 100;
    broker.call(caller, Script.sending(0));
    RawEnd bridge = RawEnd.bridge(world, SimCertificate.lasting("bridge"));
    bridge.welcome(1, false);
    bridge.send(frame(RawPeer.CONFIRM, 1, 0L, 1L));
    assertThat(bridge.ask()).doesNotContain(RawPeer.DATA);
  }
}
