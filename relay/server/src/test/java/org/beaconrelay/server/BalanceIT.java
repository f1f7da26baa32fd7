package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.link.LinkRecord;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.transport.TlsServer;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The links and pairs of one bridge CA use all event loops.
@Tag("slow")
final class BalanceIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final InfoHash infoHash = InfoHashes.random();
  private final List<TestPair> pairs = new ArrayList<>();

  private static TestRelay start(int loops) throws Exception {
    return TestRelay.start(settings -> widen(settings, loops));
  }

  private static void widen(TestSettings settings, int loops) {
    settings.eventLoops = loops;
    settings.maxLinks = 4_000;
    settings.announceRatePerAddress = Integer.MAX_VALUE;
  }

  private void open(int count, TestRelay ofBridge, TestRelay ofBroker) throws Exception {
    for (int i = 0; i < count; i++) {
      TestLink bridge = ofBridge.waiting(Role.BRIDGE, infoHash);
      TestLink broker = ofBroker.announce(Role.BROKER, infoHash);
      pairs.add(new TestPair(bridge, broker, infoHash, broker.awaitPaired()));
      bridge.awaitPaired();
    }
  }

  private void closeAll() throws IOException {
    for (TestPair pair : pairs) {
      pair.close();
    }
  }

  private static List<LoopStatus> loops(TestRelay relay) {
    try {
      Census census = relay.relay().census(PATIENCE);
      assertThat(census.faults()).isEmpty();
      return census.loops();
    } catch (TimeoutException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /// The bytes that each loop has moved since `before`.
  private static long[] movedSince(List<LoopStatus> before, TestRelay relay) {
    List<LoopStatus> now = loops(relay);
    return IntStream.range(0, now.size())
        .mapToLong(i -> now.get(i).movedBytes() - before.get(i).movedBytes())
        .toArray();
  }

  /// Pairs that all run on the same loop.
  private List<TestPair> onOneLoop(TestRelay relay, int count) throws IOException {
    List<TestPair> found = new ArrayList<>();
    for (int i = 0; found.size() < count; i++) {
      List<LoopStatus> before = loops(relay);
      pairs.get(i).exchange();
      if (movedSince(before, relay)[0] > 0) {
        found.add(pairs.get(i));
      }
    }
    return found;
  }

  @Test
  void noneOf16LoopsHasOverATenthOf256BusyPairs() throws Exception {
    try (TestRelay relay = start(16)) {
      open(256, relay, relay);
      List<LoopStatus> before = loops(relay);
      for (int round = 0; round < 20; round++) {
        for (TestPair pair : pairs) {
          pair.exchange();
        }
      }
      long[] moved = movedSince(before, relay);
      double share = 100.0 * LongStream.of(moved).max().orElseThrow() / LongStream.of(moved).sum();
      System.out.printf("the busiest of 16 loops has %.1f %% of the messages%n", share);
      assertThat(share).isLessThanOrEqualTo(10);
      closeAll();
    }
  }

  @Test
  void pairsAcrossReplicasUseAllLoopsOfBoth() throws Exception {
    try (LinkedRelays relays = LinkedRelays.startHeld(settings -> widen(settings, 4))) {
      open(64, relays.one(), relays.other());
      for (TestPair pair : pairs) {
        pair.exchange();
      }
      for (TestRelay relay : List.of(relays.one(), relays.other())) {
        assertThat(loops(relay)).allSatisfy(loop -> assertThat(loop.pairs()).isBetween(8, 24));
      }
      closeAll();
    }
  }

  @Test
  void handshakesUseAllLoops() throws Exception {
    TlsServer identity = TestIdentity.make("relay");
    try (TestRelay relay =
        TestRelay.start(
            settings -> {
              widen(settings, 4);
              settings.maxPendingPerAddress = 200;
              settings.outerTls = () -> identity;
            })) {
      List<TestLink> silent = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        silent.add(relay.connect());
      }
      Patience.until(PATIENCE, "all are pending", () -> relay.relay().pendingLinks() == 200);
      assertThat(loops(relay)).allSatisfy(loop -> assertThat(loop.links()).isPositive());
      for (TestLink link : silent) {
        link.close();
      }
    }
  }

  /// Waits until each of these floods has a loop of its own.
  private static void awaitApart(TestRelay relay, List<Flood> floods) {
    Patience.until(
        PATIENCE,
        "each flood has a loop of its own",
        () -> {
          long moves = relay.relay().count(Counter.PAIRS_MOVED);
          List<LoopStatus> before = loops(relay);
          for (Flood flood : floods) {
            long goal = flood.receivedBytes() + (32 << 20);
            Patience.until(PATIENCE, "a flood goes on", () -> flood.receivedBytes() > goal);
          }
          return LongStream.of(movedSince(before, relay)).filter(bytes -> bytes > 0).count()
                  == floods.size()
              && relay.relay().count(Counter.PAIRS_MOVED) == moves;
        });
  }

  @Test
  void fourBulkPairsAmongAThousandEndUpOnFourLoopsAndLoseNoByte() throws Exception {
    try (TestRelay relay = start(4)) {
      open(1_004, relay, relay);
      List<TestPair> bulk = onOneLoop(relay, 4);
      List<Flood> floods =
          bulk.stream().map(pair -> new Flood(pair.bridge(), pair.broker())).toList();
      awaitApart(relay, floods);
      System.out.printf("apart after %d moves%n", relay.relay().count(Counter.PAIRS_MOVED));
      Patience.until(
          PATIENCE,
          "each pair counts once for its bridge CA",
          () -> relay.busiestCas(1).busiest().getFirst().pairs() == pairs.size());

      List<Long> sent = new ArrayList<>();
      for (Flood flood : floods) {
        sent.add(flood.finish() + 64); // and the message that has found its loop
      }
      closeAll();
      Map<Long, Long> logged =
          relay.awaitRecords(2 * pairs.size()).stream()
              .filter(record -> record.role() == Role.BRIDGE)
              .collect(Collectors.toMap(LinkRecord::pairId, LinkRecord::bytesFrom));
      assertThat(bulk).extracting(pair -> logged.get(pair.pairId())).isEqualTo(sent);
    }
  }

  @Test
  void aPairMovesWithItsHopAndWhileItIsHalfClosed() throws Exception {
    try (LinkedRelays relays = LinkedRelays.start(settings -> widen(settings, 2))) {
      open(16, relays.one(), relays.other());
      List<Flood> floods = new ArrayList<>();
      for (TestPair pair : onOneLoop(relays.one(), 2)) {
        pair.broker().halfClose();
        assertThat(pair.bridge().isAtEnd()).isTrue();
        floods.add(new Flood(pair.bridge(), pair.broker()));
      }
      awaitApart(relays.one(), floods);
      for (Flood flood : floods) {
        flood.finish();
      }
      assertThat(relays.one().awaitCloseReasons(2)).containsOnly(CloseReason.COMPLETED);
      closeAll();
    }
  }

  @Test
  void aPairKeepsItsTimeoutWhenItMoves() throws Exception {
    try (TestRelay relay =
        TestRelay.start(
            settings -> {
              widen(settings, 2);
              settings.idleTimeout = Duration.ofSeconds(3);
            })) {
      open(8, relay, relay);
      List<Flood> floods =
          onOneLoop(relay, 2).stream()
              .map(pair -> new Flood(pair.bridge(), pair.broker()))
              .toList();
      awaitApart(relay, floods);
      for (Flood flood : floods) {
        flood.finish();
      }
      assertThat(relay.awaitCloseReasons(16)).containsOnly(CloseReason.IDLE_TIMEOUT);
      closeAll();
    }
  }

  /// Links that wait at the start of a walk are paired during it, and so go to other shards.
  @Test
  void aWalkReportsEachLinkOnceWhileLinksMove() throws Exception {
    try (TestRelay relay = start(8)) {
      List<TestLink> links = new ArrayList<>();
      List<InfoHash> hashes = new ArrayList<>();
      for (int i = 0; i < 400; i++) {
        hashes.add(InfoHashes.random());
        links.add(relay.waiting(Role.BRIDGE, hashes.getLast()));
      }
      List<Integer> expected = links.stream().map(link -> link.source().getPort()).toList();
      List<Integer> reported = new ArrayList<>();
      relay
          .relay()
          .forEachLink(
              PATIENCE,
              record -> {
                if (reported.size() == 150) {
                  hashes.forEach(hash -> links.add(pairedBroker(relay, hash)));
                }
                reported.add(record.source().getPort());
              });
      assertThat(reported).containsExactlyInAnyOrderElementsOf(expected);
      for (TestLink link : links) {
        link.close();
      }
    }
  }

  private static TestLink pairedBroker(TestRelay relay, InfoHash hash) {
    try {
      TestLink broker = relay.announce(Role.BROKER, hash);
      broker.awaitPaired();
      return broker;
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
