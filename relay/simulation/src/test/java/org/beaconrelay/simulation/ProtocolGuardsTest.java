package org.beaconrelay.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.endpoint.RawPeer.CLOSE;
import static org.beaconrelay.endpoint.RawPeer.CONFIRM;
import static org.beaconrelay.endpoint.RawPeer.DATA;
import static org.beaconrelay.endpoint.RawPeer.END;
import static org.beaconrelay.endpoint.RawPeer.FIRST_LIMIT;
import static org.beaconrelay.endpoint.RawPeer.GONE;
import static org.beaconrelay.endpoint.RawPeer.HELLO;
import static org.beaconrelay.endpoint.RawPeer.OPEN;
import static org.beaconrelay.endpoint.RawPeer.OPENED;
import static org.beaconrelay.endpoint.RawPeer.PING;
import static org.beaconrelay.endpoint.RawPeer.QUIT;
import static org.beaconrelay.endpoint.RawPeer.REFUSED;
import static org.beaconrelay.endpoint.RawPeer.RESET;
import static org.beaconrelay.endpoint.RawPeer.frame;
import static org.beaconrelay.endpoint.RawPeer.join;
import static org.beaconrelay.endpoint.RawPeer.open;

import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.RawPeer;
import org.beaconrelay.endpoint.RawTunnel;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.Timeouts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// An endpoint's reaction to frames that no honest peer sends, or only in a race.
final class ProtocolGuardsTest {
  /// How far a broker may send before the first OPENED.
  private static final int FIRST_WINDOW_BYTES = 1 << 18;

  private final World world = new World(1);

  @BeforeEach
  void begin() {
    world.excuses.allowAll();
    world.settings.socketBytes = 1 << 14;
    world.addRelay();
  }

  private static byte[] openAgain(int number, int attempt) {
    return frame(OPEN, number, attempt, 0L, 1L << 16, 1, (byte) 0, new byte[2]);
  }

  private static byte[] data(int number, int offset, int length) {
    return frame(DATA, number, offset, 0, new byte[length]);
  }

  private static Arguments wrong(String message, byte[]... frames) {
    return Arguments.argumentSet(message, message, join(frames));
  }

  /// The frames that a peer of either role sends while connection 1 is open.
  private static Stream<Arguments> toBoth() {
    return Stream.of(
        wrong("bytes that are no frame", new byte[8]),
        wrong("a frame PING of 4097 bytes", RawTunnel.frame(PING, 4_097, 0)),
        wrong("DATA with a length of 8", frame(DATA, 1, 0, 0)),
        wrong("DATA with a length of 65545", RawTunnel.frame(DATA, 65_545, 1)),
        wrong("a damaged frame CONFIRM", frame(CONFIRM, 1, 0L)),
        wrong("position 5 of connection 1 instead of 0", data(1, 5, 1)),
        wrong("confirmed more than it was sent", frame(CONFIRM, 1, 9L, 0L)),
        wrong("confirmed more than it was sent", frame(DATA, 1, 0, 9, (byte) 1)),
        wrong("data behind the end", frame(END, 1, 0, 0), data(1, 1, 1)),
        wrong("ended connection 1 twice", frame(END, 1, 0, 0), frame(END, 1, 1, 0)),
        wrong("ended connection 1 twice", frame(RESET, 1, 0, 0), frame(RESET, 1, 1, 0)),
        wrong("sent RESERVED", frame(11, 0, 0L)),
        wrong("a mark that was not sent", frame(RawPeer.PONG, RawPeer.MARK, 5L)),
        wrong("a second HELLO", frame(HELLO, 0)));
  }

  static Stream<Arguments> toBridge() {
    byte[][] skipping =
        IntStream.range(2, 10_010)
            .mapToObj(i -> frame(OPEN, 2 * i, 1, 0L, 0L, 1, (byte) 1))
            .toArray(byte[][]::new);
    return Stream.concat(
        toBoth(),
        Stream.of(
            wrong("a damaged OPEN", frame(OPEN, -1, 1, 0L, 0L, -1, (byte) 0)),
            wrong("a damaged OPEN", openAgain(2, 0)),
            wrong("a damaged OPEN", frame(OPEN, 2, 1, 0L, 0L, 3, (byte) 0)),
            wrong("a damaged request", frame(OPEN, 2, 1, 0L, 0L, 1, (byte) 0)),
            wrong("skips too many connection numbers", skipping),
            wrong("the broker sent REFUSED", frame(REFUSED, 1, 0, 0, (byte) 1))));
  }

  static Stream<Arguments> toBroker() {
    return Stream.concat(toBoth(), Stream.of(wrong("the bridge sent OPEN", open(2, 0))));
  }

  /// A false bridge, whose broker has a caller that neither reads nor writes.
  private RawEnd bridgeWithCaller(SimBroker broker) {
    Exchange exchange =
        broker.call(Script.sending(0).idleFor(1 << 30).stalledFor(1 << 30), Script.sending(0));
    exchange.service.hasSentFin = true; // the test may send END
    RawEnd bridge = RawEnd.bridge(world, SimCertificate.lasting("bridge"));
    assertThat(bridge.welcome(1, false)).contains(OPEN);
    return bridge;
  }

  private void assertEnds(SimProcess endpoint, RawEnd peer, String message, byte[] frames) {
    peer.send(frames);
    world.time.run(3_000);
    assertThat(peer.isEnded()).isTrue();
    assertThat(endpoint.problems).anyMatch(problem -> problem.contains(message));
    world.time.run(Timeouts.RESUME_MS);
    endpoint.checkAllIsBack();
  }

  @ParameterizedTest
  @MethodSource("toBridge")
  void aBridgeEndsTheTunnelOfAFalseBroker(String message, byte[] frames) {
    SimBridge bridge = world.addBridge();
    RawEnd broker = RawEnd.session(world, "a");
    broker.send(open(1, FIRST_LIMIT));
    assertEnds(bridge, broker, message, frames);
  }

  @ParameterizedTest
  @MethodSource("toBroker")
  void aBrokerEndsTheTunnelOfAFalseBridge(String message, byte[] frames) {
    SimBroker broker = world.addBroker();
    assertEnds(broker, bridgeWithCaller(broker), message, frames);
  }

  static Stream<Arguments> harmless() {
    byte[][] flood =
        IntStream.range(0, 200).mapToObj(i -> data(1, i << 16, 1 << 16)).toArray(byte[][]::new);
    return Stream.of(
        Arguments.argumentSet("data beyond the limit", (Object) join(flood)),
        Arguments.argumentSet("a needless REWIND", (Object) frame(RawPeer.REWIND, 1, 0L, 0L)),
        Arguments.argumentSet("an unknown NOTICE", (Object) frame(RawPeer.NOTICE, 77, 5L)));
  }

  @ParameterizedTest
  @MethodSource("harmless")
  void aTunnelOutlastsWhatTheProtocolAllows(byte[] frames) {
    world.addBridge();
    RawEnd broker = RawEnd.session(world, "a");
    broker.send(open(1, FIRST_LIMIT));
    broker.send(frames);
    world.time.run(3_000);
    assertThat(broker.isEnded()).isFalse();
  }

  @Test
  void noConnectionBeginsBeforeHello() {
    SimBridge bridge = world.addBridge();
    RawEnd broker = RawEnd.broker(world, SimCertificate.lasting("a"));
    assertEnds(bridge, broker, "OPEN before its HELLO", open(1, FIRST_LIMIT));
    assertThat(bridge.connects).isZero();
  }

  @Test
  @Tag("slow")
  void aPeerThatReadsNoAnswersIsCutOff() {
    SimBridge bridge = world.addBridge();
    RawEnd broker = RawEnd.session(world, "a");
    broker.reads = false;
    byte[] pings = join(Collections.nCopies(1_200_000, frame(PING, 0)).toArray(byte[][]::new));
    assertEnds(bridge, broker, "does not read the answers", pings);
  }

  // ---- start once

  @Test
  void aNumberStartsOnce() {
    SimBridge bridge = world.addBridge();
    RawEnd broker = RawEnd.session(world, "a");
    broker.send(open(1, FIRST_LIMIT), frame(RESET, 1, 0, 0));
    broker.send(frame(CONFIRM, 1, 1L, 0L));
    assertThat(bridge.memory.connections()).isZero();

    assertThat(broker.ask(openAgain(1, 2))).containsExactly(GONE);
    broker.send(frame(OPEN, 9, 1, 0L, 0L, 9, (byte) 0, new byte[2]));
    assertThat(broker.ask(openAgain(1, 3))).as("below the oldest").containsExactly(GONE);
    assertThat(bridge.connects).isEqualTo(2);
  }

  @Test
  void aConnectionWhoseCallerHasGoneDoesNotStart() {
    SimBridge bridge = world.addBridge();
    RawEnd broker = RawEnd.session(world, "a");
    assertThat(broker.ask(frame(OPEN, 1, 2, 0L, 0L, 1, (byte) 1, new byte[2])))
        .containsExactly(GONE);
    assertThat(bridge.connects).isZero();
  }

  @Test
  void onlyTheTunnelOfTheNewestOpenCounts() {
    SimBridge bridge = world.addBridge();
    RawEnd old = RawEnd.broker(world, SimCertificate.lasting("a"));
    RawEnd newer = RawEnd.broker(world, SimCertificate.lasting("a"));
    newer.greet(old.greet());
    assertThat(newer.ask(openAgain(1, 2))).containsExactly(OPENED);

    assertThat(old.ask(openAgain(1, 1), data(1, 0, 5))).isEmpty();
    newer.send(data(1, 0, 3));
    assertThat(bridge.silentServices.getFirst().readableBytes()).isEqualTo(3);
  }

  @Test
  void theRestOfAFrameDoesNotCountAfterAMove() {
    SimBridge bridge = world.addBridge();
    RawEnd old = RawEnd.broker(world, SimCertificate.lasting("a"));
    RawEnd newer = RawEnd.broker(world, SimCertificate.lasting("a"));
    newer.greet(old.greet());
    byte[] frame = data(1, 0, 10);
    old.send(open(1, FIRST_LIMIT), Arrays.copyOf(frame, frame.length - 4));

    newer.send(openAgain(1, 2));
    old.send(new byte[4]);
    assertThat(bridge.silentServices.getFirst().readableBytes()).isEqualTo(6);
  }

  @Test
  void noFrameCountsUntilTheBridgeHasAnsweredALaterOpen() {
    SimBroker broker = world.addBroker();
    bridgeWithCaller(broker).hangUp();
    RawEnd next = RawEnd.bridge(world, SimCertificate.lasting("bridge"));
    assertThat(next.welcome(1, true)).containsOnlyOnce(OPEN);
    next.send(data(1, 5, 1));
    assertThat(next.isEnded()).isFalse();
  }

  /// Otherwise the bridge would report a loss.
  @Test
  void aTunnelThatRetiresStaysUntilTheBridgeUsesTheNextOne() {
    RawEnd old = bridgeWithCaller(world.addBroker());
    old.send(frame(CLOSE, 0));
    RawEnd next = RawEnd.bridge(world, SimCertificate.lasting("bridge"));
    next.welcome(1, true);
    assertThat(old.isEnded()).isFalse();
    next.send(frame(OPENED, 1, 2, 0L, 0L));
    assertThat(old.isEnded()).isTrue();
  }

  @Test
  void aServiceThatAnswersAfterTheEndOfItsConnectionIsReset() {
    SimBridge bridge = world.addBridge();
    bridge.connectUs = 1_000_000;
    RawEnd.session(world, "a").send(open(1, FIRST_LIMIT), frame(QUIT, 0));
    world.time.run(1_000);
    assertThat(bridge.silentServices).singleElement().matches(TcpEnd::wasReset);
  }

  @Test
  void anAnswerToAnEarlierAttemptDoesNotCount() {
    SimBroker broker = world.addBroker();
    bridgeWithCaller(broker).send(frame(GONE, 1, 2), frame(OPENED, 1, 2, 9L, 0L));
    assertThat(broker.problems).isEmpty();
    assertThat(broker.memory.connections()).isOne();
  }

  @ParameterizedTest
  @CsvSource({"2, true", "1, false"})
  void aBridgeCannotNameAWrongSession(int id, boolean continues) {
    SimBroker broker = world.addBroker();
    bridgeWithCaller(broker).hangUp();
    RawEnd.bridge(world, SimCertificate.lasting("bridge")).welcome(id, continues);
    assertThat(broker.problems).anyMatch(problem -> problem.contains("named a wrong session"));
  }

  // ---- memory

  @Test
  void dataBeyondTheLimitStaysInTheKernel() {
    world.settings.socketBytes = 1 << 20;
    SimBroker broker = world.addBroker();
    broker.call(Script.sending(500_000), Script.sending(0));
    RawEnd.bridge(world, SimCertificate.lasting("bridge")).welcome(1, false);
    assertThat(broker.memory.heldBytes())
        .isBetween(FIRST_WINDOW_BYTES - 1_024L, 3L * FIRST_WINDOW_BYTES / 2 + 8_192);
  }

  /// The shortest read can exceed the credit.
  @Test
  void dataThatWasReadBeyondTheLimitIsNotSent() {
    world.settings.bytesPerS = 1L << 30;
    world.settings.socketBytes = 1 << 20;
    SimBroker broker = world.addBroker();
    IntStream.range(0, 20).forEach(_ -> broker.call(Script.sending(500_000), Script.sending(0)));
    RawEnd bridge = RawEnd.bridge(world, SimCertificate.lasting("bridge"));
    Map<Integer, Integer> bytes =
        bridge.send(frame(HELLO, 0, new byte[RawPeer.ID_LENGTH], (byte) 0)).stream()
            .filter(frame -> frame.type() == DATA)
            .collect(
                Collectors.toMap(
                    RawTunnel.Frame::number, frame -> frame.payload().length - 8, Integer::sum));
    assertThat(Collections.max(bytes.values())).isEqualTo(FIRST_WINDOW_BYTES);
  }

  @Test
  void aResetDoesNotWaitBehindDataThatWasReadBeyondTheLimit() {
    world.settings.socketBytes = 1 << 20;
    SimBroker broker = world.addBroker();
    for (int i = 0; i < 50; i++) {
      Script caller = Script.sending(FIRST_WINDOW_BYTES + 50_000).idleFor(1 << 30);
      caller.abortMs = 2_000;
      broker.call(caller, Script.sending(0));
    }
    RawEnd bridge = RawEnd.bridge(world, SimCertificate.lasting("bridge"));
    bridge.welcome(1, false);
    world.time.run(3 * Timeouts.LAST_DATA_MS);

    assertThat(bridge.ask())
        .filteredOn(type -> type == RESET || type == RawPeer.ABORTING)
        .hasSize(50);
  }

  @Test
  void aSlowReaderKeepsItsAnswerIfTheBridgeHasForgottenTheConnection() {
    SimBroker broker = world.addBroker();
    broker.call(Script.sending(0).stalledFor(1 << 30), Script.sending(0));
    RawEnd bridge = RawEnd.bridge(world, SimCertificate.lasting("bridge"));
    bridge.welcome(1, false);
    bridge.send(data(1, 0, 60_000), frame(END, 1, 60_000, 0), frame(GONE, 1, 1));
    assertThat(bridge.isEnded()).isFalse();
    assertThat(broker.resets).isEmpty();
    assertThat(broker.plan.openCallers()).isOne();
  }

  @Test
  void aSlowReaderGetsTheEndThatCameBeforeAReset() {
    world.addBridge();
    Script caller = Script.sending(150_000);
    caller.abortMs = 1_000;
    Script service = Script.sending(100).stalledFor(3_000);
    service.writeBytes = 1; // the broker notices the reset when it writes
    service.writePauseMs = 100;
    Exchange upload = world.addBroker().call(caller, service);
    world.time.run(2_000);
    assertThat(upload.caller.hasSentFin && upload.caller.hasAborted).isTrue();
    world.time.run(2_000);
    assertThat(upload.service.gotFin).isTrue();
  }

  /// This limits how much data a small request has to wait behind.
  @Test
  void littleIsOnItsWayUntilThePeerReportsItsArrival() {
    SimBroker broker = world.addBroker();
    broker.call(Script.sending(10 << 20), Script.sending(0));
    RawEnd bridge = bridgeWithCaller(broker);
    bridge.answersMarks = false;
    int limit = 1 << 19;
    assertThat(bridge.send(frame(CONFIRM, 1, 0L, Long.MAX_VALUE)))
        .extracting(frame -> frame.payload().length)
        .satisfies(
            lengths ->
                assertThat(lengths.stream().mapToInt(Integer::intValue).sum())
                    .isBetween(limit / 2, limit + 100_000));
  }

  @Test
  void aPeerThatNeverAcknowledgesGetsLittleDespiteItsLimit() {
    SimBroker broker = world.addBroker();
    Exchange upload = broker.call(Script.sending(100 << 20), Script.sending(0));
    RawEnd bridge = RawEnd.bridge(world, SimCertificate.lasting("bridge"));
    bridge.welcome(1, false);
    bridge.send(frame(CONFIRM, 1, 0L, Long.MAX_VALUE));
    world.time.run(3_000);
    assertThat(upload.caller.written).isBetween(1 << 20, 13 << 20);
  }

  /// Otherwise each further tunnel would end for the same reason.
  @Test
  void aTunnelThatEndsForLackOfMemoryFreesSome() {
    world.settings.memoryBytes = 1 << 17;
    world.settings.linkBytes = 1 << 14;
    SimBroker broker = world.addBroker();
    RawEnd bridge = bridgeWithCaller(broker);
    bridge.reads = false;
    IntStream.range(0, 150).forEach(_ -> broker.call(Script.sending(5_000), Script.sending(0)));
    world.time.run(1_000);
    assertThat(broker.lostTunnels).singleElement().asString().contains("used up");
    assertThat(broker.resets).isNotEmpty().containsOnly(ResetReason.OUT_OF_MEMORY);
  }

  @Test
  void aBridgeKeepsFewRefusedConnections() {
    world.settings.maxConnections = 10;
    SimBridge bridge = world.addBridge();
    RawEnd.session(world, "a")
        .send(
            IntStream.rangeClosed(1, 5_000)
                .mapToObj(i -> frame(OPEN, i, 1, 0L, 0L, 1, (byte) 0, new byte[] {1, 'x', 0}))
                .toArray(byte[][]::new));
    assertThat(bridge.memory.connections()).isEqualTo(10 + 4_096);
  }

  @Test
  void readersThatStandStillLoseTheirConnectionsWhenTheMemoryIsUsedUp() {
    world.settings.memoryBytes = 1 << 19;
    world.settings.socketBytes = 1 << 10;
    SimBridge bridge = world.addBridge();
    RawEnd broker = RawEnd.session(world, "a");
    broker.send(IntStream.rangeClosed(1, 200).mapToObj(i -> open(i, 0)).toArray(byte[][]::new));
    broker.send(
        IntStream.rangeClosed(1, 200)
            .mapToObj(i -> join(data(i, 0, 4_096), data(i, 4_096, 4_096)))
            .toArray(byte[][]::new));
    world.time.run(1_000);
    assertThat(bridge.resets).isNotEmpty().containsOnly(ResetReason.OUT_OF_MEMORY);
    assertThat(bridge.memory.heldBytes()).isLessThanOrEqualTo(1 << 19);
  }
}
