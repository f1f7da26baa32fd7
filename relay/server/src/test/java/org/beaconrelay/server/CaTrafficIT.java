package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.link.CaTraffic;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The traffic by bridge CA. Rates depend on the clock, so the tests compare them with each other,
/// and send again if a pause of the host has outdated a part.
final class CaTrafficIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private interface Attempt {
    boolean succeeds() throws IOException;
  }

  private static void until(String wanted, Attempt attempt) {
    Patience.until(
        PATIENCE,
        wanted,
        () -> {
          try {
            return attempt.succeeds();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private static TestPair open(TestRelay ofBridge, TestRelay ofBroker, InfoHash ca)
      throws IOException {
    TestLink bridge = TestLink.announce(ofBridge.address(), Role.BRIDGE, ca);
    bridge.awaitWaiting();
    TestLink broker = TestLink.announce(ofBroker.address(), Role.BROKER, ca);
    broker.awaitPaired();
    return new TestPair(bridge, broker, ca, bridge.awaitPaired());
  }

  private static void send(TestPair pair, int toBrokerBytes, int toBridgeBytes) throws IOException {
    pair.bridge().send(new byte[toBrokerBytes]);
    pair.broker().receive(toBrokerBytes);
    pair.broker().send(new byte[toBridgeBytes]);
    pair.bridge().receive(toBridgeBytes);
  }

  private static boolean isRatio(double one, double other, double ratio) {
    return Math.abs(one / other - ratio) < 1e-9;
  }

  /// With one loop, all rates are of the same moment.
  @Test
  void listsTheBusiestAndSumsTheRestExactly() throws Exception {
    try (TestRelay relay = TestRelay.start(settings -> settings.eventLoops = 1);
        TestPair first = relay.pair();
        TestPair firstToo = open(relay, relay, first.infoHash());
        TestPair second = relay.pair();
        TestPair third = relay.pair();
        TestPair fourth = relay.pair();
        TestLink _ = relay.waiting(Role.BRIDGE)) {
      until(
          "the rates are as the bytes",
          () -> {
            send(first, 4000, 50);
            send(firstToo, 4000, 50);
            send(second, 100, 6000);
            send(third, 300, 20);
            send(fourth, 100, 5);
            CaRanking now = relay.busiestCas(2);
            CaTraffic top = now.busiest().getFirst();
            return isRatio(top.toBrokerPerSecond(), top.toBridgePerSecond(), 80)
                && isRatio(now.busiest().getLast().toBridgePerSecond(), top.toBridgePerSecond(), 60)
                && isRatio(top.toBrokerPerSecond(), now.rest().toBrokerPerSecond(), 20)
                && isRatio(top.toBridgePerSecond(), now.rest().toBridgePerSecond(), 4)
                && top.pseudonym() == relay.relay().pseudonym(first.infoHash());
          });
      CaRanking now = relay.busiestCas(1);
      assertThat(now.busiest()).extracting(CaTraffic::pairs).containsExactly(2);
      assertThat(now.rest().pairs()).isEqualTo(3);
      assertThat(now.restCas()).isEqualTo(3);
    }
  }

  @Test
  @Tag("slow")
  void countsPairsThatHaveClosedAndThenForgetsThem() throws Exception {
    InfoHash ca = InfoHashes.random();
    try (TestRelay relay = TestRelay.start(settings -> settings.announceRatePerAddress = 100_000)) {
      try (TestPair steady = relay.pair()) {
        until(
            "the closed pairs are the busiest",
            () -> {
              send(steady, 5000, 1);
              for (int i = 0; i < 20; i++) {
                try (TestPair brief = open(relay, relay, ca)) {
                  send(brief, 1000, 1);
                }
              }
              relay.awaitLinks(2);
              CaTraffic top = relay.busiestCas(1).busiest().getFirst();
              return top.pseudonym() == relay.relay().pseudonym(ca) && top.pairs() == 0;
            });
      }
      CaRanking nothing = new CaRanking(List.of(), CaTraffic.NONE, 0);
      until("no account is left", () -> relay.busiestCas(1).equals(nothing));
    }
  }

  @Test
  void countsAPairAtBothReplicasUnderDifferentPseudonyms() throws Exception {
    InfoHash ca = InfoHashes.random();
    try (LinkedRelays relays = LinkedRelays.startHeld(_ -> {});
        TestPair pair = open(relays.one(), relays.other(), ca)) {
      for (TestRelay relay : List.of(relays.one(), relays.other())) {
        until(
            "the replica has the rates",
            () -> {
              send(pair, 3000, 100);
              CaTraffic top = relay.busiestCas(1).busiest().getFirst();
              return top.pairs() == 1
                  && isRatio(top.toBrokerPerSecond(), top.toBridgePerSecond(), 30);
            });
      }
      assertThat(relays.one().relay().pseudonym(ca))
          .isNotEqualTo(relays.other().relay().pseudonym(ca));
    }
  }
}
