package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.link.Waiting;
import org.beaconrelay.server.linux.ReceiveBuffers;
import org.beaconrelay.server.linux.ReceiveBuffers.Buffer;
import org.beaconrelay.server.transport.TlsServer;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Seeded;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestProver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/// A link may send 16 KiB before it is paired (docs/protocol.md, section 3).
@ExtendWith(Seeded.class)
@Timeout(120)
final class EarlyDataIT {
  private static final int MAX_BYTES = Waiting.MAX_EARLY_BYTES;

  /// The maximum kernel memory for a waiting link: its receive buffer, and the segment that fills
  /// it.
  private static final int MAX_KERNEL_BYTES = 64 << 10;

  private static final int LINKS = 200;

  private final InfoHash infoHash = InfoHashes.random();

  private static byte[] random(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static byte[] together(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  // ---- up to the maximum

  @Test
  void passesOnTheMaximumAfterTheAnnounce(Random random) throws Exception {
    byte[] early = random(random, MAX_BYTES);
    try (TestRelay relay = TestRelay.start();
        TestLink bridge = relay.announce(Role.BRIDGE, infoHash, early)) {
      bridge.awaitWaiting();
      try (TestLink broker = relay.announce(Role.BROKER, infoHash, early)) {
        bridge.awaitPaired();
        broker.awaitPaired();
        assertThat(broker.receive(MAX_BYTES)).isEqualTo(early);
        assertThat(bridge.receive(MAX_BYTES)).isEqualTo(early);
      }
    }
  }

  @Test
  void passesOnTheMaximumWhileWaiting(Random random) throws Exception {
    byte[] early = random(random, MAX_BYTES);
    byte[] answer = random(random, 1 << 20);
    try (TestRelay relay = TestRelay.start();
        TestLink bridge = relay.waiting(Role.BRIDGE, infoHash)) {
      for (int i = 0; i < MAX_BYTES; i += 64) {
        bridge.send(Arrays.copyOfRange(early, i, i + 64));
      }
      try (TestLink broker = relay.announce(Role.BROKER, infoHash)) {
        broker.awaitPaired();
        assertThat(broker.receive(MAX_BYTES)).isEqualTo(early);
        bridge.awaitPaired();
        // A single byte: the kernel must report less than 16 KiB again.
        bridge.send((byte) 1);
        assertThat(broker.receive(1)).containsExactly(1);
        Thread sender = Thread.startVirtualThread(() -> sendQuietly(broker, answer));
        assertThat(bridge.receive(answer.length)).isEqualTo(answer);
        sender.join();
      }
    }
  }

  private static void sendQuietly(TestLink link, byte[] bytes) {
    try {
      link.send(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void passesOnTheMaximumAfterOuterTls(Random random) throws Exception {
    byte[] early = random(random, MAX_BYTES);
    TlsServer identity = TestIdentity.make("relay");
    try (TestRelay relay = TestRelay.start(settings -> settings.outerTls = () -> identity);
        TestLink bridge = announceInTls(relay, Role.BRIDGE)) {
      bridge.send(early);
      bridge.awaitWaiting();
      try (TestLink broker = announceInTls(relay, Role.BROKER)) {
        broker.awaitPaired();
        assertThat(broker.receive(MAX_BYTES)).isEqualTo(early);
      }
    }
  }

  private TestLink announceInTls(TestRelay relay, Role role) throws Exception {
    return TestLink.announceTls(relay.address(), Announce.of(role, infoHash)).accepted();
  }

  // ---- more than the maximum

  @Test
  void rejectsMoreThanTheMaximumWhileWaiting() throws Exception {
    List<TestLink> links = new ArrayList<>();
    try (TestRelay relay = TestRelay.start(settings -> settings.announceRatePerAddress = 10_000)) {
      for (int i = 0; i < LINKS; i++) {
        links.add(waitingFromOneAddress(relay));
      }
      for (TestLink link : links) {
        link.send(new byte[MAX_BYTES]);
      }
      for (TestLink link : links) {
        link.send((byte) 1);
      }
      for (TestLink link : links) {
        assertThat(link.awaitRejected()).isEqualTo(RejectReason.MALFORMED);
        link.close();
      }
      assertThat(relay.awaitCloseReasons(LINKS)).containsOnly(CloseReason.MALFORMED);
    }
  }

  private static TestLink waitingFromOneAddress(TestRelay relay) throws Exception {
    TestLink link = TestLink.connectFrom(InetAddress.getLoopbackAddress(), relay.address());
    link.send(Announce.of(Role.BRIDGE, InfoHashes.random()).toBytes());
    link.awaitWaiting();
    return link;
  }

  @Test
  void rejectsMoreThanTheMaximumAfterTheAnnounce() throws Exception {
    try (TestRelay relay = TestRelay.start();
        TestLink bridge = relay.announce(Role.BRIDGE, infoHash, new byte[MAX_BYTES + 1])) {
      assertThat(bridge.awaitRejected()).isEqualTo(RejectReason.MALFORMED);
    }
  }

  @Test
  void rejectsMoreThanTheMaximumAfterTheProof() throws Exception {
    TestProver prover = TestProver.create();
    try (TestRelay relay = TestRelay.start(settings -> settings.requireProof = true);
        TestLink bridge = TestLink.announce(relay.address(), prover.announce(Role.BRIDGE))) {
      byte[] proof = prover.prove(Role.BRIDGE, bridge.awaitChallenge()).toBytes();
      bridge.send(together(proof, new byte[MAX_BYTES + 1]));
      assertThat(bridge.awaitRejected()).isEqualTo(RejectReason.MALFORMED);
    }
  }

  /// The relay discards what follows, so that no reset destroys the frame.
  @Test
  void deliversRejectedToALinkThatKeepsSending() throws Exception {
    try (TestRelay relay = TestRelay.startHeld(_ -> {});
        TestLink bridge = relay.waiting(Role.BRIDGE, infoHash)) {
      bridge.send(new byte[1 << 20]);
      bridge.halfClose();
      assertThat(bridge.awaitRejected()).isEqualTo(RejectReason.MALFORMED);
    }
  }

  // ---- the kernel's memory

  @Test
  void limitsKernelMemoryOfWaitingLinks() throws Exception {
    assumeTrue(ReceiveBuffers.canBeFixed(), "Linux 5.14 or newer");
    List<TestLink> links = new ArrayList<>();
    try (TestRelay relay = TestRelay.start(settings -> settings.announceRatePerAddress = 10_000)) {
      for (int i = 0; i < LINKS; i++) {
        TestLink link = waitingFromOneAddress(relay);
        link.send(new byte[MAX_BYTES]);
        links.add(link);
      }
      assertThat(ReceiveBuffers.at(relay.address()))
          .hasSize(LINKS)
          .allSatisfy(buffer -> assertThat(buffer.mostBytes()).isLessThan(MAX_KERNEL_BYTES));
      for (TestLink link : links) {
        link.close();
      }
    }
  }

  /// With a small receive window, a pair would be slow on a long path.
  @Test
  void letsTheReceiveBufferOfAPairedLinkGrow() throws Exception {
    byte[] some = new byte[1 << 20];
    try (TestRelay relay = TestRelay.start();
        TestLink bridge = relay.waiting(Role.BRIDGE, infoHash);
        TestLink broker = relay.announce(Role.BROKER, infoHash)) {
      bridge.awaitPaired();
      broker.awaitPaired();
      while (ReceiveBuffers.at(relay.address()).stream().mapToInt(Buffer::mostBytes).max().orElse(0)
          < 1 << 20) {
        Thread sender = Thread.startVirtualThread(() -> sendQuietly(broker, some));
        bridge.receive(some.length);
        sender.join();
      }
    }
  }
}
