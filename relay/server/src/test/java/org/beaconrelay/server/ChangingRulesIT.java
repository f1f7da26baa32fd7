package org.beaconrelay.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.settings.AccessSettings;
import org.beaconrelay.server.settings.AddressRange;
import org.beaconrelay.server.settings.AllowedHashes;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.Seeded;
import org.beaconrelay.testing.SourceAddresses;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Networks, limits and rates that change while links are open.
@Timeout(60)
@ExtendWith(Seeded.class)
final class ChangingRulesIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final InetAddress source = SourceAddresses.next().getAddress();
  private final InfoHash infoHash = InfoHashes.random();

  private static List<AddressRange> only(InetAddress address) {
    return List.of(AddressRange.of(address, Integer.SIZE));
  }

  private void deny(TestSettings settings) {
    settings.access = new AccessSettings(List.of(), only(source), null, List.of());
  }

  private TestLink announce(TestRelay relay, Role role) throws IOException {
    TestLink link = TestLink.connectFrom(source, relay.address());
    link.send(Announce.of(role, infoHash).toBytes());
    return link;
  }

  private TestLink waiting(TestRelay relay, Role role) throws IOException {
    TestLink link = announce(relay, role);
    link.awaitWaiting();
    return link;
  }

  private static void passDrainTimeout(TestRelay relay) {
    relay.relay().endDeniedPairs(System.nanoTime() + Duration.ofDays(1).toNanos());
  }

  private static void awaitCount(TestRelay relay, Counter counter, long atLeast) {
    Patience.until(PATIENCE, counter.name(), () -> relay.relay().count(counter) >= atLeast);
  }

  // ---- networks

  @Test
  void rejectsTheOpeningAndWaitingLinksOfADeniedSource() throws Exception {
    try (TestRelay relay = TestRelay.start();
        TestLink waiting = waiting(relay, Role.BRIDGE);
        TestLink other = relay.waiting(Role.BRIDGE, infoHash);
        TestLink opening = TestLink.connectFrom(source, relay.address())) {
      Patience.until(PATIENCE, "it is pending", () -> relay.relay().pendingLinks() == 1);
      relay.reload(this::deny);
      assertThat(relay.relay().count(LinkRefusal.DENY_FROM)).isEqualTo(2);
      assertThat(waiting.awaitRejected()).isEqualTo(RejectReason.NOT_ALLOWED);
      assertThat(opening.awaitRejected()).isEqualTo(RejectReason.NOT_ALLOWED);
      try (TestLink late = TestLink.connectFrom(source, relay.address());
          TestLink broker = relay.announce(Role.BROKER, infoHash)) {
        assertThat(late.awaitRejected()).isEqualTo(RejectReason.NOT_ALLOWED);
        assertThat(broker.awaitPaired()).isEqualTo(other.awaitPaired());
      }
    }
  }

  @Test
  void pairsNoDeniedLinkThatTheShardHasNotReachedYet() throws Exception {
    AtomicReference<Runnable> onArrival = new AtomicReference<>(() -> {});
    AllowedHashes hook =
        _ -> {
          onArrival.getAndSet(() -> {}).run();
          return true;
        };
    try (TestRelay relay =
            TestRelay.start(
                settings -> {
                  settings.eventLoops = 1;
                  settings.access = new AccessSettings(List.of(), List.of(), hook, List.of());
                });
        TestLink denied = waiting(relay, Role.BRIDGE)) {
      Thread reload = new Thread(() -> relay.reload(this::deny));
      onArrival.set(
          () -> {
            reload.start();
            Patience.until(
                PATIENCE,
                "it waits for this shard",
                () -> reload.getState() == Thread.State.WAITING);
          });
      relay.waiting(Role.BROKER, infoHash).close();
      assertThat(denied.awaitRejected()).isEqualTo(RejectReason.NOT_ALLOWED);
      reload.join();
    }
  }

  @ParameterizedTest
  @EnumSource(Role.class)
  void resetsAPairOnlyWhenTheDenialHasLasted(Role role) throws Exception {
    try (TestRelay relay = TestRelay.start();
        TestPair staying = relay.pair();
        TestLink denied = waiting(relay, role);
        TestLink other = relay.announce(role.counterpart(), infoHash)) {
      assertThat(other.awaitPaired()).isEqualTo(denied.awaitPaired());
      relay.reload(this::deny);
      relay.reload(settings -> settings.access = AccessSettings.OPEN);
      passDrainTimeout(relay);
      relay.reload(this::deny);
      denied.send(new byte[] {1});
      assertThat(other.receive(1)).containsExactly(1);

      passDrainTimeout(relay);
      assertThat(denied.isReset()).isTrue();
      assertThat(other.isReset()).isTrue();
      assertThat(relay.awaitCloseReasons(2)).containsOnly(CloseReason.NOT_ALLOWED);
      staying.exchange();
    }
  }

  @ParameterizedTest
  @EnumSource(Role.class)
  void resetsAPairAcrossReplicasAtBoth(Role role) throws Exception {
    try (LinkedRelays relays = LinkedRelays.startHeld(_ -> {});
        TestLink here = waiting(relays.one(), role);
        TestLink there = relays.other().announce(role.counterpart(), infoHash)) {
      assertThat(there.awaitPaired()).isEqualTo(here.awaitPaired());
      here.send(new byte[] {1});
      assertThat(there.receive(1)).containsExactly(1);
      relays.one().reload(this::deny);
      passDrainTimeout(relays.one());
      assertThat(here.isReset()).isTrue();
      assertThat(there.isReset()).isTrue();
    }
  }

  @Test
  void judgesTheSourceBehindAProxyAndNotTheProxy() throws Exception {
    List<AddressRange> proxy = only(source);
    List<AddressRange> friend = only(InetAddress.ofLiteral("192.0.2.1"));
    try (TestRelay relay =
            TestRelay.start(
                settings ->
                    settings.access = new AccessSettings(List.of(), List.of(), null, proxy));
        TestLink stranger = TestLink.connectFrom(source, relay.address());
        TestLink unknown = TestLink.connectFrom(source, relay.address())) {
      announceAs("192.0.2.2", stranger);
      Patience.until(PATIENCE, "it is pending", () -> relay.relay().pendingLinks() == 1);
      relay.reload(
          settings -> settings.access = new AccessSettings(friend, List.of(), null, proxy));
      assertThat(stranger.awaitRejected()).isEqualTo(RejectReason.NOT_ALLOWED);
      announceAs("192.0.2.1", unknown);
    }
  }

  private void announceAs(String host, TestLink link) throws IOException {
    link.send("PROXY TCP4 %s 198.51.100.10 1 443\r\n".formatted(host).getBytes(US_ASCII));
    link.send(Announce.of(Role.BRIDGE, infoHash).toBytes());
    link.awaitWaiting();
  }

  // ---- limits

  @Test
  void aNewLimitCountsTheOpenLinksAndEndsNone() throws Exception {
    try (TestRelay relay =
        TestRelay.start(settings -> settings.maxLinksPerAddress = LimitSettings.OFF)) {
      try (TestLink _ = waiting(relay, Role.BRIDGE);
          TestLink _ = waiting(relay, Role.BRIDGE)) {
        relay.reload(settings -> settings.maxLinksPerAddress = 1);
        try (TestLink third = TestLink.connectFrom(source, relay.address())) {
          assertThat(third.awaitRejected()).isEqualTo(RejectReason.ADDRESS_LIMIT);
        }
        assertThat(relay.status().waitingLinks()).isEqualTo(2);
      }
      relay.awaitNoLinks();
      assertThat(relay.relay().mostLinksOfOneSource()).isZero();
      waiting(relay, Role.BRIDGE).close();
    }
  }

  @Test
  void aDelayedLinkGoesOnWaitingWhenNewOnesAreNotDelayed() throws Exception {
    Consumer<TestSettings> narrow =
        settings -> {
          settings.maxPendingPerAddress = 1;
          settings.maxDelayed = 4;
          settings.eventLoops = 1;
          settings.maxWait = Duration.ofMillis(200); // longer than the pause before a retry
        };
    try (TestRelay relay = TestRelay.startHeld(narrow);
        TestLink _ = TestLink.connectFrom(source, relay.address());
        TestLink delayed = announce(relay, Role.BRIDGE)) {
      awaitCount(relay, Counter.LINKS_DELAYED, 1);
      relay.reload(settings -> settings.delays = false);
      // Deadlines run in order, so the link has tried again in vain when the witness times out.
      try (TestLink witness = relay.waiting(Role.BRIDGE)) {
        relay.releaseDeadlines();
        assertThat(witness.awaitRejected()).isEqualTo(RejectReason.WAIT_TIMEOUT);
      }
      relay.reload(settings -> settings.maxPendingPerAddress = 2);
      delayed.awaitWaiting();
    }
  }

  // ---- rates

  @Test
  void losesNoByteWhileTheRatesChange(Random random) throws Exception {
    long[] rates = {0, 1, 1 << 20, 1 << 26};
    byte[] bytes = new byte[4 << 20];
    random.nextBytes(bytes);
    try (TestRelay relay = TestRelay.start();
        TestPair pair = relay.pair()) {
      pair.exchange();
      relay.reload(settings -> settings.bytesPerSecond = 1);
      FutureTask<byte[]> received = new FutureTask<>(() -> pair.broker().receive(bytes.length));
      FutureTask<Boolean> sent =
          new FutureTask<>(
              () -> {
                pair.bridge().send(bytes);
                return true;
              });
      Thread.ofPlatform().start(received);
      Thread.ofPlatform().start(sent);
      awaitCount(relay, Counter.RATE_WAITS, 1);
      for (int i = 0; i < 200; i++) {
        relay.reload(
            settings -> {
              settings.bytesPerSecond = rates[random.nextInt(rates.length)];
              settings.bytesPerSecondPerPair = rates[random.nextInt(rates.length)];
            });
      }
      relay.reload(
          settings -> {
            settings.bytesPerSecond = 0;
            settings.bytesPerSecondPerPair = 0;
          });
      assertThat(received.get()).isEqualTo(bytes);
      assertThat(sent.get()).isTrue();
    }
  }
}
