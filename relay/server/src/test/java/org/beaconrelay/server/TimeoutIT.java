package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.link.Waiting;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The effect of each timeout. The tests do not check how soon it occurs, because machines can be
/// slow.
@Tag("slow")
final class TimeoutIT {
  private static final Duration SHORT = Duration.ofMillis(300);
  private static final Duration LONG = Duration.ofMinutes(10);

  @Test
  void rejectsALinkThatSaysNothing() throws Exception {
    try (TestRelay relay = TestRelay.startHeld(settings -> settings.handshakeTimeout = SHORT);
        TestPair pair = relay.pair();
        TestLink silent = relay.connect()) {
      relay.releaseDeadlines();
      assertThat(silent.awaitRejected()).isEqualTo(RejectReason.HANDSHAKE_TIMEOUT);
      pair.exchange();
    }
  }

  @Test
  void rejectsALinkThatHasWaitedAsLongAsTheRelayAllows() throws Exception {
    try (TestRelay relay = TestRelay.start(settings -> settings.maxWait = SHORT);
        TestLink link = relay.announce(Role.BRIDGE, InfoHashes.random())) {
      assertThat(link.awaitRejected()).isEqualTo(RejectReason.WAIT_TIMEOUT);
    }
  }

  /// The relay discards early data, so that no reset destroys the frame.
  @Test
  void rejectsALinkThatHasSentEarlyData() throws Exception {
    try (TestRelay relay = TestRelay.start(settings -> settings.maxWait = SHORT);
        TestLink link = relay.announce(Role.BRIDGE, InfoHashes.random())) {
      link.send(new byte[Waiting.MAX_EARLY_BYTES]);
      assertThat(link.awaitRejected()).isEqualTo(RejectReason.WAIT_TIMEOUT);
    }
  }

  @Test
  void rejectsALinkThatHasWaitedAsLongAsItWanted() throws Exception {
    try (TestRelay relay = TestRelay.start(settings -> settings.maxWait = LONG);
        TestLink link = announceWithWait(relay, SHORT)) {
      assertThat(link.awaitRejected()).isEqualTo(RejectReason.WAIT_TIMEOUT);
    }
  }

  @Test
  void doesNotLetALinkWaitLongerThanTheRelayAllows() throws Exception {
    try (TestRelay relay = TestRelay.start(settings -> settings.maxWait = SHORT);
        TestLink link = announceWithWait(relay, LONG)) {
      assertThat(link.awaitRejected()).isEqualTo(RejectReason.WAIT_TIMEOUT);
    }
  }

  private static TestLink announceWithWait(TestRelay relay, Duration wait) throws Exception {
    TestLink link = relay.connect();
    InfoHash infoHash = InfoHashes.random();
    link.send(new Announce(Role.BROKER, false, infoHash, wait.toMillis()).toBytes());
    return link;
  }

  @Test
  void doesNotApplyTheMaximumWaitToAPair() throws Exception {
    try (TestRelay relay = TestRelay.startHeld(settings -> settings.maxWait = SHORT);
        TestPair pair = relay.pair()) {
      relay.releaseDeadlines();
      TimeUnit.NANOSECONDS.sleep(2 * SHORT.toNanos());
      pair.exchange();
    }
  }

  @Test
  void resetsAPairThatIsIdle() throws Exception {
    try (TestRelay relay = TestRelay.startHeld(settings -> settings.idleTimeout = SHORT);
        TestPair pair = relay.pair()) {
      pair.exchange();
      relay.releaseDeadlines();
      assertThat(pair.bridge().isReset()).isTrue();
      assertThat(pair.broker().isReset()).isTrue();
      assertThat(relay.awaitCloseReasons(2)).containsOnly(CloseReason.IDLE_TIMEOUT);
    }
  }

  @Test
  void doesNotResetAPairThatIsNotIdle() throws Exception {
    try (TestRelay relay =
            TestRelay.start(settings -> settings.idleTimeout = Duration.ofSeconds(3));
        TestPair pair = relay.pair()) {
      for (int i = 0; i < 50; i++) { // 5 s, in one direction only
        TimeUnit.MILLISECONDS.sleep(100);
        pair.bridge().send((byte) i);
        assertThat(pair.broker().receive(1)).containsExactly(i);
      }
    }
  }

  /// For TCP_USER_TIMEOUT, an endpoint that does not read is as good as dead (tcp(7)).
  @Test
  void doesNotResetASlowReader() throws Exception {
    byte[] data = new byte[8 << 20]; // more than all buffers hold
    try (TestRelay relay =
            TestRelay.start(settings -> settings.userTimeout = Duration.ofSeconds(3));
        TestPair pair = relay.pair()) {
      CompletableFuture<Void> sending =
          CompletableFuture.runAsync(
              () -> {
                try {
                  pair.bridge().send(data);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
      TimeUnit.SECONDS.sleep(8);
      assertThat(pair.broker().receive(data.length)).isEqualTo(data);
      sending.join();
      pair.exchange();
    }
  }

  @Test
  void resetsAPairThatStaysHalfClosed() throws Exception {
    try (TestRelay relay = TestRelay.start(settings -> settings.halfCloseTimeout = SHORT);
        TestPair pair = relay.pair()) {
      pair.bridge().halfClose();
      assertThat(pair.broker().isAtEnd()).isTrue();
      assertThat(pair.bridge().isReset()).isTrue();
      assertThat(relay.awaitCloseReasons(2)).containsOnly(CloseReason.HALF_CLOSE_TIMEOUT);
    }
  }

  @Test
  void keepsAHalfClosedPairThatIsActive() throws Exception {
    try (TestRelay relay =
            TestRelay.start(settings -> settings.halfCloseTimeout = Duration.ofSeconds(3));
        TestPair pair = relay.pair()) {
      pair.bridge().halfClose();
      assertThat(pair.broker().isAtEnd()).isTrue();
      for (int i = 0; i < 50; i++) { // 5 s
        TimeUnit.MILLISECONDS.sleep(100);
        pair.broker().send((byte) i);
        assertThat(pair.bridge().receive(1)).containsExactly(i);
      }
      pair.broker().halfClose();
      assertThat(pair.bridge().isAtEnd()).isTrue();
      assertThat(relay.awaitCloseReasons(2)).containsOnly(CloseReason.COMPLETED);
    }
  }
}
