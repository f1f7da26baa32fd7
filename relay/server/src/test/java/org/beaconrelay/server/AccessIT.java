package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.settings.AccessSettings;
import org.beaconrelay.server.settings.AddressRange;
import org.beaconrelay.server.settings.AllowedHashes;
import org.beaconrelay.server.transport.TlsServer;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.SourceAddresses;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Access lists for source addresses and info_hashes.
@Timeout(60)
final class AccessIT {
  private static final int HOST = 32;

  private final InetAddress friend = SourceAddresses.next().getAddress();
  private final InetAddress stranger = SourceAddresses.next().getAddress();

  private static List<AddressRange> only(InetAddress address) {
    return List.of(AddressRange.of(address, HOST));
  }

  private static List<AddressRange> all() {
    return List.of(AddressRange.of(InetAddress.ofLiteral("127.0.0.0"), 8));
  }

  private static void assertAccepted(TestRelay relay, InetAddress source) throws Exception {
    try (TestLink link = TestLink.connectFrom(source, relay.address())) {
      link.send(Announce.of(Role.BRIDGE, InfoHashes.random()).toBytes());
      link.awaitWaiting();
    }
  }

  private static void assertRejected(TestRelay relay, InetAddress source) throws Exception {
    try (TestLink link = TestLink.connectFrom(source, relay.address())) {
      assertThat(link.receiveFrame()).isEqualTo(new Frame.Rejected(RejectReason.NOT_ALLOWED, 0));
      assertThat(link.isAtEnd()).isTrue();
    }
  }

  @Test
  void acceptsOnlyAllowedAddresses() throws Exception {
    try (TestRelay relay =
        TestRelay.start(
            settings ->
                settings.access = new AccessSettings(only(friend), List.of(), null, List.of()))) {
      assertAccepted(relay, friend);
      assertRejected(relay, stranger);
      assertThat(relay.relay().count(LinkRefusal.ALLOW_FROM)).isOne();
    }
  }

  @Test
  void rejectsDeniedAddressesEvenIfAllowed() throws Exception {
    try (TestRelay relay =
        TestRelay.start(
            settings ->
                settings.access = new AccessSettings(all(), only(stranger), null, List.of()))) {
      assertAccepted(relay, friend);
      assertRejected(relay, stranger);
      assertThat(relay.relay().count(LinkRefusal.DENY_FROM)).isOne();
    }
  }

  @Test
  void rejectsInsideOuterTls() throws Exception {
    TlsServer identity = TestIdentity.make("relay");
    try (TestRelay relay =
            TestRelay.start(
                settings -> {
                  settings.outerTls = () -> identity;
                  settings.access = new AccessSettings(List.of(), only(stranger), null, List.of());
                });
        TestLink link = TestLink.connectFrom(stranger, relay.address()).secure()) {
      link.send(Announce.of(Role.BRIDGE, InfoHashes.random()).toBytes());
      assertThat(link.awaitRejected()).isEqualTo(RejectReason.NOT_ALLOWED);
    }
  }

  @Test
  void acceptsOnlyAllowedInfoHashes() throws Exception {
    InfoHash listed = InfoHashes.random();
    InfoHash unlisted = InfoHashes.random();
    AtomicReference<Set<InfoHash>> list = new AtomicReference<>(Set.of(listed));
    try (TestRelay relay =
        TestRelay.start(
            settings ->
                settings.access =
                    new AccessSettings(
                        List.of(),
                        List.of(),
                        infoHash -> list.get().contains(infoHash),
                        List.of()))) {
      try (TestLink bridge = relay.waiting(Role.BRIDGE, listed);
          TestLink other = relay.announce(Role.BRIDGE, unlisted)) {
        assertThat(other.awaitRejected()).isEqualTo(RejectReason.NOT_ALLOWED);
        assertThat(relay.relay().count(LinkRefusal.ALLOW_HASH_FILE)).isOne();

        list.set(Set.of(unlisted));
        relay.waiting(Role.BRIDGE, unlisted).close();
        try (TestLink late = relay.announce(Role.BROKER, listed)) {
          assertThat(late.awaitRejected()).isEqualTo(RejectReason.NOT_ALLOWED);
        }
        // Links that wait already keep waiting until the relay is told to end them.
        list.set(Set.of(listed));
        try (TestLink broker = relay.announce(Role.BROKER, listed)) {
          assertThat(broker.awaitPaired()).isEqualTo(bridge.awaitPaired());
        }
      }
    }
  }

  private static AccessSettings allBut(Set<InfoHash> removed) {
    return new AccessSettings(
        List.of(), List.of(), infoHash -> !removed.contains(infoHash), List.of());
  }

  @Test
  void endsOnlyTheLinksOfRemovedInfoHashes() throws Exception {
    Set<InfoHash> removed = ConcurrentHashMap.newKeySet();
    try (TestRelay relay = TestRelay.start(settings -> settings.access = allBut(removed));
        TestPair ending = TestPair.open(relay.address());
        TestPair staying = TestPair.open(relay.address());
        TestLink rejected = relay.waiting(Role.BRIDGE, ending.infoHash());
        TestLink waiting = relay.waiting(Role.BRIDGE, staying.infoHash())) {
      removed.add(ending.infoHash());
      relay.relay().endRemovedLinks();

      assertThat(rejected.awaitRejected()).isEqualTo(RejectReason.NOT_ALLOWED);
      assertThat(ending.bridge().isReset()).isTrue();
      assertThat(ending.broker().isReset()).isTrue();
      relay.awaitLinks(3);
      assertThat(relay.relay().closedCount(CloseReason.NOT_ALLOWED)).isEqualTo(3);
      staying.exchange();
      try (TestLink broker = relay.announce(Role.BROKER, staying.infoHash())) {
        assertThat(broker.awaitPaired()).isEqualTo(waiting.awaitPaired());
      }
    }
  }

  /// Allows every announce, and says so often that links may stay. No walk over the links finds one
  /// that is in its handshake, or on its way to a shard.
  private static AccessSettings removingAfter(AtomicInteger answers) {
    AllowedHashes hashes =
        new AllowedHashes() {
          @Override
          public boolean contains(InfoHash infoHash) {
            return true;
          }

          @Override
          public boolean mayStay(InfoHash infoHash) {
            return answers.getAndDecrement() > 0;
          }
        };
    return new AccessSettings(List.of(), List.of(), hashes, List.of());
  }

  @Test
  void endsLinksWhoseInfoHashIsRemovedWhileTheyAreOnTheirWay() throws Exception {
    AtomicInteger answers = new AtomicInteger();
    try (TestRelay relay = TestRelay.start(settings -> settings.access = removingAfter(answers))) {
      try (TestLink link = relay.announce(Role.BRIDGE, InfoHashes.random())) {
        assertThat(link.awaitRejected()).isEqualTo(RejectReason.NOT_ALLOWED);
      }
      answers.set(2); // for each link, but not for their pair
      InfoHash infoHash = InfoHashes.random();
      try (TestLink _ = relay.waiting(Role.BRIDGE, infoHash);
          TestLink _ = relay.announce(Role.BROKER, infoHash)) {
        Patience.until(
            Duration.ofSeconds(30),
            "the pair has ended",
            () -> relay.relay().closedCount(CloseReason.NOT_ALLOWED) == 3);
      }
    }
  }

  /// The other replica knows nothing of the removal.
  @ParameterizedTest
  @EnumSource(Role.class)
  void endsAPairAcrossReplicasAtBoth(Role removedAt) throws Exception {
    Set<InfoHash> removed = ConcurrentHashMap.newKeySet();
    InfoHash infoHash = InfoHashes.random();
    try (LinkedRelays relays =
            LinkedRelays.startHeld(settings -> settings.access = allBut(removed));
        TestLink here = relays.one().waiting(removedAt, infoHash);
        TestLink there = relays.other().announce(removedAt.counterpart(), infoHash)) {
      assertThat(there.awaitPaired()).isEqualTo(here.awaitPaired());
      here.send(new byte[] {1});
      assertThat(there.receive(1)).containsExactly(1);
      removed.add(infoHash);
      relays.one().relay().endRemovedLinks();

      assertThat(here.isReset()).isTrue();
      assertThat(there.isReset()).isTrue();
    }
  }

  /// The proof could not change the result.
  @Test
  void demandsNoProofForAForbiddenInfoHash() throws Exception {
    try (TestRelay relay =
            TestRelay.start(
                settings -> {
                  settings.requireProof = true;
                  settings.access = new AccessSettings(List.of(), List.of(), _ -> false, List.of());
                });
        TestLink link = relay.connect()) {
      link.send(new Announce(Role.BRIDGE, true, InfoHashes.random(), 0).toBytes());
      assertThat(link.awaitRejected()).isEqualTo(RejectReason.NOT_ALLOWED);
    }
  }
}
