package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.transport.TlsServer;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.SourceAddresses;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Limits on links that send nothing, and on the links of one source address.
@Timeout(60)
@Tag("slow")
final class AdmissionIT {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final InetAddress crowded = SourceAddresses.next().getAddress();
  private final List<TestLink> links = new ArrayList<>();

  @AfterEach
  void closeLinks() throws IOException {
    for (TestLink link : links) {
      link.close();
    }
  }

  private TestLink from(InetAddress source, TestRelay relay) throws IOException {
    TestLink link = TestLink.connectFrom(source, relay.address());
    links.add(link);
    return link;
  }

  private TestLink waitingFrom(InetAddress source, TestRelay relay) throws IOException {
    TestLink link = from(source, relay);
    link.send(Announce.of(Role.BRIDGE, InfoHashes.random()).toBytes());
    link.awaitWaiting();
    return link;
  }

  private static void awaitPending(TestRelay relay, int count) {
    Patience.until(
        PATIENCE, count + " links are pending", () -> relay.relay().pendingLinks() == count);
  }

  private static long count(TestRelay relay, LinkRefusal refusal) {
    return relay.relay().count(refusal);
  }

  private static long count(TestRelay relay, Counter counter) {
    return relay.relay().count(counter);
  }

  // ---- plain

  @Test
  void limitsPendingLinksOfOneAddress() throws Exception {
    try (TestRelay relay = TestRelay.start(settings -> settings.maxPendingPerAddress = 3)) {
      for (int i = 0; i < 3; i++) {
        from(crowded, relay);
      }
      awaitPending(relay, 3);
      assertThat(from(crowded, relay).receiveFrame())
          .isEqualTo(new Frame.Rejected(RejectReason.ADDRESS_LIMIT, 5));
      relay.pair().close(); // from elsewhere

      TestLink first = links.getFirst();
      first.send(Announce.of(Role.BRIDGE, InfoHashes.random()).toBytes());
      first.awaitWaiting();
      waitingFrom(crowded, relay);
      assertThat(count(relay, LinkRefusal.MAX_PENDING_PER_ADDRESS)).isOne();
      closeLinks();
    }
  }

  private static TestRelay startDelaying(Consumer<TestSettings> change) throws Exception {
    return TestRelay.start(
        settings -> {
          settings.maxPendingPerAddress = 1;
          change.accept(settings);
        });
  }

  private TestLink announceFromCrowded(TestRelay relay) throws Exception {
    TestLink link = from(crowded, relay);
    link.send(Announce.of(Role.BRIDGE, InfoHashes.random()).toBytes());
    return link;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void delaysSomeLinksOfAnAddressThatComesTooFast(boolean isBoundByItsLinks) throws Exception {
    try (TestRelay relay =
        startDelaying(
            settings -> {
              settings.maxDelayed = isBoundByItsLinks ? 100 : 4;
              settings.maxLinksPerAddress = isBoundByItsLinks ? 3 : 100;
            })) {
      TestLink slow = from(crowded, relay);
      awaitPending(relay, 1);
      List<TestLink> later = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        later.add(announceFromCrowded(relay));
      }
      Patience.until(
          PATIENCE, "one is refused", () -> count(relay, LinkRefusal.MAX_PENDING_PER_ADDRESS) == 1);

      slow.close();

      List<Frame> answers = new ArrayList<>();
      for (TestLink link : later) {
        answers.add(link.receiveFrame());
      }
      assertThat(answers)
          .containsExactlyInAnyOrder(
              new Frame.Waiting(),
              new Frame.Waiting(),
              new Frame.Rejected(RejectReason.ADDRESS_LIMIT, 5));
      assertThat(count(relay, Counter.LINKS_DELAYED)).isEqualTo(2);
      closeLinks();
    }
  }

  /// A delayed link counts as an open link of its source.
  private TestLink delayedBehindOne(TestRelay relay) throws IOException {
    from(crowded, relay);
    awaitPending(relay, 1);
    TestLink delayed = from(crowded, relay);
    awaitMostLinks(relay, 2);
    return delayed;
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false"})
  void beginsNoHandshakeForADelayedLinkThatIsGone(boolean hasTls, boolean isReset)
      throws Exception {
    TlsServer identity = hasTls ? TestIdentity.make("relay") : null;
    try (TestRelay relay =
        startDelaying(
            settings -> {
              settings.maxDelayed = 2;
              settings.eventLoops = 1; // sees the two ends in their order
              settings.outerTls = identity == null ? null : () -> identity;
            })) {
      TestLink gone = delayedBehindOne(relay);
      if (hasTls || isReset) {
        gone.send(new byte[1]);
      }
      if (isReset) {
        gone.reset();
      } else {
        gone.close();
      }
      links.getFirst().close();

      assertThat(relay.awaitCloseReasons(2)).contains(CloseReason.ADDRESS_LIMIT);
      assertThat(count(relay, LinkRefusal.MAX_PENDING_PER_ADDRESS)).isOne();
      awaitMostLinks(relay, 0);
    }
  }

  @Test
  void completesTheTlsHandshakeOfADelayedLink() throws Exception {
    TlsServer identity = TestIdentity.make("relay");
    try (TestRelay relay =
        startDelaying(
            settings -> {
              settings.maxDelayed = 2;
              settings.outerTls = () -> identity;
            })) {
      FutureTask<TestLink> handshake = new FutureTask<>(delayedBehindOne(relay)::secure);
      Thread.startVirtualThread(handshake);
      links.getFirst().close();

      TestLink link = handshake.get();
      link.send(Announce.of(Role.BRIDGE, InfoHashes.random()).toBytes());
      link.accepted().awaitWaiting();
      closeLinks();
    }
  }

  @Test
  void pairsADelayedLinkThatHasSentAllItsBytes() throws Exception {
    InfoHash infoHash = InfoHashes.random();
    try (TestRelay relay = startDelaying(settings -> settings.maxDelayed = 2);
        TestLink bridge = relay.waiting(Role.BRIDGE, infoHash)) {
      TestLink broker = delayedBehindOne(relay);
      broker.send(Announce.of(Role.BROKER, infoHash).toBytes());
      broker.halfClose();
      links.getFirst().close();

      assertThat(broker.awaitPaired()).isEqualTo(bridge.awaitPaired());
      assertThat(bridge.isAtEnd()).isTrue();
      closeLinks();
    }
  }

  @Test
  void rejectsALinkThatWasDelayedForMostOfItsTime() throws Exception {
    try (TestRelay relay =
        startDelaying(
            settings -> {
              settings.maxPendingPerAddress = 100;
              settings.announceRatePerAddress = 1;
              settings.maxDelayed = 100;
              settings.handshakeTimeout = Duration.ofSeconds(1);
            })) {
      for (int i = 0; i < 30; i++) {
        announceFromCrowded(relay);
      }
      Patience.until(
          PATIENCE,
          "most are refused",
          () -> count(relay, LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS) > 15);
      assertThat(count(relay, Counter.LINKS_DELAYED)).as("each counts once").isLessThan(30);
      closeLinks();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPairCountsOnlyForTheAddressOfItsBroker(boolean isAcrossReplicas) throws Exception {
    InetAddress gateway = SourceAddresses.next().getAddress();
    try (LinkedRelays relays =
        LinkedRelays.startHeld(settings -> settings.maxLinksPerAddress = 2)) {
      TestRelay ofBrokers = isAcrossReplicas ? relays.other() : relays.one();
      for (InetAddress source : List.of(gateway, gateway, SourceAddresses.next().getAddress())) {
        InfoHash infoHash = InfoHashes.random();
        TestLink bridge = from(crowded, relays.one());
        bridge.send(Announce.of(Role.BRIDGE, infoHash).toBytes());
        bridge.awaitWaiting();
        TestLink broker = from(source, ofBrokers);
        broker.send(Announce.of(Role.BROKER, infoHash).toBytes());
        assertThat(broker.awaitPaired()).isEqualTo(bridge.awaitPaired());
        broker.send(new byte[1]);
        bridge.receive(1); // the pair runs
      }
      assertThat(from(gateway, ofBrokers).awaitRejected()).isEqualTo(RejectReason.ADDRESS_LIMIT);
      waitingFrom(crowded, relays.one());
      waitingFrom(crowded, relays.one());
      assertThat(from(crowded, relays.one()).awaitRejected()).isEqualTo(RejectReason.ADDRESS_LIMIT);
      closeLinks();
    }
  }

  /// Anyone with a CA of their own can play both roles. The last broker finds no room for a bridge.
  @Test
  void aSourceInBothRolesHoldsAtMostTwiceItsLimit() throws Exception {
    int limit = 5;
    InfoHash infoHash = InfoHashes.random();
    try (TestRelay relay = TestRelay.start(settings -> settings.maxLinksPerAddress = limit)) {
      for (int brokers = 1; brokers <= limit; brokers++) {
        TestLink broker = from(crowded, relay);
        broker.send(Announce.of(Role.BROKER, infoHash).toBytes());
        broker.awaitWaiting();
        if (brokers < limit) {
          TestLink bridge = from(crowded, relay);
          bridge.send(Announce.of(Role.BRIDGE, infoHash).toBytes());
          assertThat(bridge.awaitPaired()).isEqualTo(broker.awaitPaired());
          broker.send(new byte[1]);
          bridge.receive(1); // the pair runs
        }
      }
      assertThat(relay.relay().mostLinksOfOneSource()).isEqualTo(limit);
      assertThat(from(crowded, relay).awaitRejected()).isEqualTo(RejectReason.ADDRESS_LIMIT);
      closeLinks();
      awaitMostLinks(relay, 0);
    }
  }

  /// The replica of the broker can close its link while the last bytes wait at the other one.
  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "false, true"})
  void aBridgeLinkThatCanOutliveItsBrokersCountsAgain(boolean isFinFirst, boolean isAtLimit)
      throws Exception {
    try (LinkedRelays relays =
        LinkedRelays.startHeld(settings -> settings.maxLinksPerAddress = 1)) {
      TestRelay relay = relays.one();
      InfoHash infoHash = InfoHashes.random();
      TestLink bridge = from(crowded, relay);
      bridge.send(Announce.of(Role.BRIDGE, infoHash).toBytes());
      bridge.awaitWaiting();
      TestLink broker = relays.other().announce(Role.BROKER, infoHash);
      links.add(broker);
      assertThat(broker.awaitPaired()).isEqualTo(bridge.awaitPaired());
      if (isFinFirst) {
        bridge.halfClose();
        assertThat(broker.isAtEnd()).isTrue();
      }
      awaitMostLinks(relay, 0);
      if (isAtLimit) {
        waitingFrom(crowded, relay);
      }

      fillAllBuffers(broker.channel());
      if (!isFinFirst) {
        bridge.halfClose();
      }

      if (isAtLimit) {
        assertThat(relay.awaitCloseReasons(1)).containsExactly(CloseReason.ADDRESS_LIMIT);
      }
      awaitMostLinks(relay, 1);
      assertThat(from(crowded, relay).awaitRejected()).isEqualTo(RejectReason.ADDRESS_LIMIT);
      closeLinks();
      awaitMostLinks(relay, 0);
    }
  }

  private static void awaitMostLinks(TestRelay relay, int count) {
    Patience.until(
        PATIENCE,
        "the busiest source has " + count + " links",
        () -> relay.relay().mostLinksOfOneSource() == count);
  }

  private static void fillAllBuffers(SocketChannel sender) throws IOException {
    sender.configureBlocking(false);
    try (Selector selector = Selector.open()) {
      sender.register(selector, SelectionKey.OP_WRITE);
      ByteBuffer bytes = ByteBuffer.allocate(1 << 20);
      while (selector.select(_ -> {}, 500) > 0) {
        sender.write(bytes.clear());
      }
    }
  }

  @Test
  void limitsPendingLinksOfAllAddresses() throws Exception {
    try (TestRelay relay = TestRelay.start(settings -> settings.maxPending = 3);
        TestPair pair = relay.pair()) {
      for (int i = 0; i < 3; i++) {
        links.add(relay.connect());
      }
      awaitPending(relay, 3);
      try (TestLink tooMany = relay.connect()) {
        assertThat(tooMany.awaitRejected()).isEqualTo(RejectReason.RELAY_FULL);
      }
      pair.exchange();
      links.removeFirst().close();
      awaitPending(relay, 2);
      relay.pair().close();
      assertThat(count(relay, LinkRefusal.MAX_PENDING)).isOne();
      closeLinks();
    }
  }

  @Test
  void limitsLinksOfOneAddress() throws Exception {
    try (TestRelay relay = TestRelay.start(settings -> settings.maxLinksPerAddress = 3)) {
      for (int i = 0; i < 3; i++) {
        waitingFrom(crowded, relay);
      }
      assertThat(from(crowded, relay).awaitRejected()).isEqualTo(RejectReason.ADDRESS_LIMIT);
      relay.pair().close(); // from elsewhere

      assertThat(count(relay, LinkRefusal.MAX_LINKS_PER_ADDRESS)).isOne();
      links.removeFirst().close();
      Patience.until(PATIENCE, "there is room again", () -> isLetIn(relay));
      closeLinks();
    }
  }

  @Test
  void limitsTheAnnounceRateOfOneAddress() throws Exception {
    try (TestRelay relay = TestRelay.start(settings -> settings.announceRatePerAddress = 5)) {
      for (int i = 0; i < 5; i++) {
        waitingFrom(crowded, relay);
      }
      RejectReason reason = null;
      while (reason == null) { // on a slow machine, the bucket may have refilled
        reason = rejection(from(crowded, relay));
      }
      assertThat(reason).isEqualTo(RejectReason.RATE_LIMITED);
      assertThat(count(relay, LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS)).isOne();
      relay.pair().close(); // from elsewhere
      Patience.until(PATIENCE, "the address may announce again", () -> isLetIn(relay));
      closeLinks();
    }
  }

  private boolean isLetIn(TestRelay relay) {
    try {
      return rejection(from(crowded, relay)) == null;
    } catch (IOException e) {
      return false; // it was closed at once
    }
  }

  /// The reject reason of a link that announces.
  private static @Nullable RejectReason rejection(TestLink link) throws IOException {
    link.send(Announce.of(Role.BRIDGE, InfoHashes.random()).toBytes());
    return link.receiveFrame() instanceof Frame.Rejected(RejectReason reason, _) ? reason : null;
  }

  /// Links after the first few receive REJECTED too, but the relay does not wait until they have
  /// read it.
  @Test
  void keepsNoLinkOfAFloodOpen() throws Exception {
    int flood = 500;
    try (TestRelay relay = TestRelay.start(settings -> settings.maxLinksPerAddress = 1);
        TestPair pair = relay.pair()) {
      waitingFrom(crowded, relay);
      for (int i = 0; i < flood; i++) {
        assertThat(from(crowded, relay).awaitRejected()).isEqualTo(RejectReason.ADDRESS_LIMIT);
      }
      relay.awaitLinks(3); // none of the flood has ended by itself
      assertThat(count(relay, LinkRefusal.MAX_LINKS_PER_ADDRESS)).isEqualTo(flood);
      assertThat(relay.relay().closedCount(CloseReason.ADDRESS_LIMIT)).isEqualTo(flood);
      pair.exchange();
      closeLinks();
    }
  }

  @Test
  void forgetsAddressesWithoutLinks() throws Exception {
    try (TestRelay relay = TestRelay.start()) {
      for (int i = 0; i < 20; i++) {
        relay.pair().close();
        from(crowded, relay);
      }
      assertThat(relay.relay().knownSources()).isPositive();
      closeLinks();
      relay.awaitNoLinks();
      Patience.until(PATIENCE, "no source is known", () -> relay.relay().knownSources() == 0);
    }
  }

  // ---- inside outer TLS

  private static TestRelay startWithTls(int maxLinksPerAddress) throws Exception {
    TlsServer identity = TestIdentity.make("relay");
    return TestRelay.start(
        settings -> {
          settings.outerTls = () -> identity;
          settings.maxLinksPerAddress = maxLinksPerAddress;
        });
  }

  @Test
  void rejectsAFewInsideOuterTlsAndClosesTheOthers() throws Exception {
    int flood = 100;
    try (TestRelay relay = startWithTls(1)) {
      from(crowded, relay);
      awaitPending(relay, 1);
      try (TestLink rejected = TestLink.connectFrom(crowded, relay.address()).secure()) {
        rejected.send(Announce.of(Role.BRIDGE, InfoHashes.random()).toBytes());
        assertThat(rejected.awaitRejected()).isEqualTo(RejectReason.ADDRESS_LIMIT);
      }
      for (int i = 0; i < flood; i++) {
        from(crowded, relay);
      }
      Patience.until(
          PATIENCE,
          "all are rejected",
          () -> count(relay, LinkRefusal.MAX_LINKS_PER_ADDRESS) == flood + 1);
      assertThat(count(relay, Counter.CLOSED_UNTOLD)).isPositive();
      try (TestLink elsewhere = relay.connect().secure()) {
        elsewhere.send(Announce.of(Role.BRIDGE, InfoHashes.random()).toBytes());
        elsewhere.accepted().awaitWaiting();
      }
      closeLinks();
    }
  }
}
