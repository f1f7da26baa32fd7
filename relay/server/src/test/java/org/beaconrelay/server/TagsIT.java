package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.TestLink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Brokers that ask for a certain bridge, or for the list of bridges.
final class TagsIT {
  /// One for all tests: closing two relays takes seconds.
  private static LinkedRelays relays;

  private final InfoHash infoHash = InfoHashes.random();

  @BeforeAll
  static void start() throws RelayStartException {
    relays = LinkedRelays.startHeld(_ -> {});
  }

  @AfterAll
  static void stop() {
    relays.close();
  }

  private TestLink announce(TestRelay at, Role role, BridgeTag tag) throws Exception {
    TestLink link = at.connect();
    link.send(Announce.of(role, infoHash).toBytes(tag));
    return link;
  }

  private TestLink waiting(TestRelay at, Role role, BridgeTag tag) throws Exception {
    TestLink link = announce(at, role, tag);
    link.awaitWaiting();
    return link;
  }

  private List<Integer> list(TestRelay at) throws Exception {
    try (TestLink link = announce(at, Role.BROKER, BridgeTag.LIST)) {
      int count = BridgeList.count(link.receive(Frame.LENGTH));
      BridgeList list = BridgeList.read(count, link.receive(BridgeList.TAGS_LENGTH));
      assertThat(link.isAtEnd()).isTrue();
      return list.tags();
    }
  }

  private static TestRelay relay(boolean isOther) {
    return isOther ? relays.other() : relays.one();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBrokerGetsTheBridgeThatItAsksFor(boolean isAtOtherReplica) throws Exception {
    try (TestLink wanted = waiting(relay(isAtOtherReplica), Role.BRIDGE, BridgeTag.of(-7));
        TestLink untagged = waiting(relay(isAtOtherReplica), Role.BRIDGE, BridgeTag.NONE);
        TestLink newest = waiting(relays.one(), Role.BRIDGE, BridgeTag.of(8));
        TestLink first = announce(relays.one(), Role.BROKER, BridgeTag.of(-7));
        TestLink second = announce(relays.one(), Role.BROKER, BridgeTag.of(BridgeTag.UNTAGGED))) {
      assertThat(first.awaitPaired()).isEqualTo(wanted.awaitPaired());
      assertThat(second.awaitPaired()).isEqualTo(untagged.awaitPaired());
      try (TestLink any = announce(relays.one(), Role.BROKER, BridgeTag.NONE)) {
        assertThat(any.awaitPaired()).isEqualTo(newest.awaitPaired());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBrokerWaitsBesideOtherBridges(boolean isAtOtherReplica) throws Exception {
    try (TestLink _ = waiting(relays.one(), Role.BRIDGE, BridgeTag.of(1));
        TestLink broker = waiting(relays.one(), Role.BROKER, BridgeTag.of(2));
        TestLink _ = waiting(relays.one(), Role.BROKER, BridgeTag.of(3));
        TestLink bridge = announce(relay(isAtOtherReplica), Role.BRIDGE, BridgeTag.of(2))) {
      assertThat(broker.awaitPaired()).isEqualTo(bridge.awaitPaired());
    }
  }

  @Test
  void aListNamesABridgeThatWorksThroughAQueue() throws Exception {
    List<TestLink> brokers = new ArrayList<>();
    try {
      for (int i = 0; i < 20; i++) {
        brokers.add(waiting(relays.one(), Role.BROKER, BridgeTag.of(5)));
      }
      try (TestLink bridge = announce(relays.one(), Role.BRIDGE, BridgeTag.of(5))) {
        bridge.awaitPaired();
      }
      assertThat(list(relays.one())).containsExactly(5);
      try (TestLink link = announce(relays.one(), Role.BROKER, BridgeTag.LIST)) {
        assertThat(BridgeList.hasQueue(link.receive(Frame.LENGTH))).isTrue();
      }
    } finally {
      for (TestLink broker : brokers) {
        broker.close();
      }
    }
  }

  @Test
  void aListHasEachBridgeOfTheInfoHashOnce() throws Exception {
    assertThat(list(relays.one())).isEmpty();
    try (TestLink _ = waiting(relays.other(), Role.BRIDGE, BridgeTag.of(1));
        TestLink _ = waiting(relays.other(), Role.BRIDGE, BridgeTag.of(2));
        TestLink _ = waiting(relays.one(), Role.BRIDGE, BridgeTag.of(1));
        TestLink _ = waiting(relays.one(), Role.BRIDGE, BridgeTag.NONE);
        TestLink _ = waiting(relays.one(), Role.BROKER, BridgeTag.of(9));
        TestLink _ = relays.one().waiting(Role.BRIDGE)) {
      // A replica tells the others of a link only after it has told the bridge to wait.
      Patience.until(
          Duration.ofSeconds(20), "the other replica's bridge is listed", () -> isListed(2));
      assertThat(list(relays.one())).containsExactlyInAnyOrder(0, 1, 2);
    }
  }

  private boolean isListed(int tag) {
    return assertDoesNotThrow(() -> list(relays.one())).contains(tag);
  }

  @Test
  void aListIsCutOffBehindTheNewestBridges() throws Exception {
    List<TestLink> bridges = new ArrayList<>();
    try {
      for (int tag = 1; tag <= 50; tag++) {
        bridges.add(waiting(relays.one(), Role.BRIDGE, BridgeTag.of(tag)));
      }

      assertThat(list(relays.one())).hasSize(BridgeList.MAX_TAGS).startsWith(50, 49);
    } finally {
      for (TestLink bridge : bridges) {
        bridge.close();
      }
    }
  }

  @Test
  void aListEndsItsLink() throws Exception {
    try (TestRelay relay = TestRelay.start()) {
      list(relay);

      assertThat(relay.awaitCloseReasons(1)).containsExactly(CloseReason.LISTED);
    }
  }
}
