package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.settings.AccessSettings;
import org.beaconrelay.server.settings.AllowedHashes;
import org.beaconrelay.server.settings.TeamSettings;
import org.beaconrelay.server.teams.Bytes;
import org.beaconrelay.server.teams.DeliveredBytes;
import org.beaconrelay.server.teams.TeamStatus;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The links, pairs and bytes of teams at a running relay, while their fields change.
@Timeout(120)
final class TeamsIT {
  private static final Duration WAIT = Duration.ofSeconds(60);

  private final InfoHash shop = InfoHashes.random();
  private final InfoHash other = InfoHashes.random();
  private volatile Map<InfoHash, TeamSettings> list = Map.of();

  private void withList(TestSettings settings) {
    AllowedHashes hashes =
        new AllowedHashes() {
          @Override
          public boolean contains(InfoHash infoHash) {
            return true;
          }

          @Override
          public Map<InfoHash, TeamSettings> teams() {
            return list;
          }
        };
    settings.access = new AccessSettings(List.of(), List.of(), hashes, List.of());
  }

  private void change(TestRelay relay, TeamSettings fields) {
    list = Map.of(shop, fields);
    relay.relay().useTeams();
  }

  private static TestPair pair(TestRelay relay, InfoHash infoHash) throws Exception {
    TestLink bridge = relay.waiting(Role.BRIDGE, infoHash);
    TestLink broker = relay.announce(Role.BROKER, infoHash);
    assertThat(broker.awaitPaired()).isEqualTo(bridge.awaitPaired());
    return new TestPair(bridge, broker, infoHash, 0);
  }

  private static TeamStatus team(TestRelay relay) {
    return relay.relay().eachTeam().findFirst().orElseThrow();
  }

  /// Links, waiting bridges, waiting brokers and pairs.
  private static void awaitCounts(TestRelay relay, Integer... expected) {
    Patience.until(
        WAIT,
        "the team has " + List.of(expected),
        () -> {
          TeamStatus now = team(relay);
          return List.of(now.links(), now.waitingBridges(), now.waitingBrokers(), now.pairs())
              .equals(List.of(expected));
        });
  }

  private static void download(TestRelay relay, TestPair pair, int bytes) throws Exception {
    long goal = relay.relay().count(Counter.BYTES_TO_BROKER) + bytes;
    pair.bridge().send(new byte[bytes]);
    pair.broker().receive(bytes);
    Patience.until(WAIT, "counted", () -> relay.relay().count(Counter.BYTES_TO_BROKER) == goal);
  }

  @Test
  void aNameCountsOpenLinksAndEachByteFromThenOn() throws Exception {
    try (TestRelay relay = TestRelay.start(this::withList)) {
      try (TestPair pair = pair(relay, shop);
          TestPair unnamed = pair(relay, other);
          TestLink _ = relay.waiting(Role.BROKER, shop)) {
        download(relay, pair, 1);
        change(relay, new TeamSettings("shop", 0, 0));
        awaitCounts(relay, 3, 0, 1, 1);
        download(relay, pair, 20);
        change(relay, new TeamSettings("store", 0, 0));
        awaitCounts(relay, 3, 0, 1, 1);
        download(relay, pair, 300);
        download(relay, unnamed, 4000);
      }

      awaitCounts(relay, 0, 0, 0, 0);
      assertThat(team(relay).delivered()).isEqualTo(new Bytes(300, 0));
      assertThat(relay.relay().takeDeliveredBytes())
          .isEqualTo(
              new DeliveredBytes(
                  new Bytes(4001, 0),
                  Map.of("shop", new Bytes(20, 0), "store", new Bytes(300, 0))));
    }
  }

  @Test
  void aPairAcrossReplicasCountsItsBytesOnce() throws Exception {
    list = Map.of(shop, new TeamSettings("shop", 0, 0));
    try (LinkedRelays relays = LinkedRelays.startHeld(this::withList);
        TestLink bridge = relays.one().waiting(Role.BRIDGE, shop);
        TestLink broker = relays.other().announce(Role.BROKER, shop)) {
      assertThat(broker.awaitPaired()).isEqualTo(bridge.awaitPaired());
      bridge.send(new byte[100]);
      broker.receive(100);
      broker.send(new byte[7]);
      bridge.receive(7);

      for (TestRelay relay : List.of(relays.one(), relays.other())) {
        Patience.until(WAIT, "it counts", () -> relay.relay().count(Counter.BYTES_TO_BRIDGE) == 7);
      }
      assertThat(team(relays.one()).delivered()).isEqualTo(new Bytes(0, 7));
      assertThat(team(relays.other()).delivered()).isEqualTo(new Bytes(100, 0));
      awaitCounts(relays.one(), 1, 0, 0, 1);
      awaitCounts(relays.other(), 1, 0, 0, 1);
    }
  }

  @Test
  void maxLinksHoldsOverAllCasOfATeamAndForNoOther() throws Exception {
    InfoHash successor = InfoHashes.random();
    TeamSettings fields = new TeamSettings("shop", 0, 3);
    list = Map.of(shop, fields, successor, fields);
    try (TestRelay relay = TestRelay.start(this::withList);
        TestLink _ = relay.waiting(Role.BRIDGE, successor)) {
      try (TestPair _ = pair(relay, shop);
          TestLink refused = relay.announce(Role.BROKER, successor);
          TestPair beside = pair(relay, other)) {
        assertThat(refused.awaitRejected()).isEqualTo(RejectReason.RELAY_FULL);
        beside.exchange();
      }

      awaitCounts(relay, 1, 1, 0, 0);
      pair(relay, shop).close();
      assertThat(team(relay).refusedLinks()).isOne();
      Patience.until(WAIT, "both pairs count", () -> team(relay).pairsOpened() == 2);
      assertThat(relay.relay().count(LinkRefusal.MAX_LINKS_OF_TEAM)).isOne();
    }
  }

  @ParameterizedTest
  @EnumSource(Role.class)
  void theWaitingLinksOfOneRoleCannotKeepTheOtherOut(Role role) throws Exception {
    list = Map.of(shop, new TeamSettings("shop", 0, 2));
    try (TestRelay relay = TestRelay.start(this::withList);
        TestLink oldest = relay.waiting(role, shop);
        TestLink newest = relay.waiting(role, shop);
        TestLink counterpart = relay.announce(role.counterpart(), shop)) {
      assertThat(counterpart.awaitPaired()).isEqualTo(newest.awaitPaired());
      assertThat(oldest.awaitRejected()).isEqualTo(RejectReason.RELAY_FULL);
      awaitCounts(relay, 2, 0, 0, 1);
    }
  }

  @Test
  void aLowerLimitCountsTheOpenLinksAndEndsNone() throws Exception {
    try (TestRelay relay = TestRelay.start(this::withList);
        TestPair first = pair(relay, shop);
        TestPair second = pair(relay, shop)) {
      change(relay, new TeamSettings(null, 0, 2));

      try (TestLink refused = relay.announce(Role.BRIDGE, shop)) {
        assertThat(refused.awaitRejected()).isEqualTo(RejectReason.RELAY_FULL);
      }
      first.exchange();
      second.exchange();
    }
  }

  @Test
  void aRateReachesAnOpenPairAndNoOtherTeam() throws Exception {
    int bytes = 60_000; // ten minutes at the rate below
    try (TestRelay relay = TestRelay.start(this::withList);
        TestPair capped = pair(relay, shop);
        TestPair free = pair(relay, other)) {
      change(relay, new TeamSettings("shop", 100, 0));
      download(relay, free, bytes);
      assertThat(relay.relay().count(Counter.RATE_WAITS)).isZero();
      capped.bridge().send(new byte[bytes]);
      Patience.until(WAIT, "it waits", () -> relay.relay().count(Counter.RATE_WAITS) > 0);
      assertThat(team(relay).delivered().toBrokers()).isLessThan(bytes);

      change(relay, new TeamSettings("shop", 0, 0));

      capped.broker().receive(bytes);
    }
  }
}
