package org.beaconrelay.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.beaconrelay.client.RelayLink;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestProver;

/// Typical traffic of a relay: pairs of all kinds, and links that are never paired. Records their
/// addresses and info_hashes, so that a test can search for them.
///
/// **Thread:** one.
final class Traffic {
  private static final byte[] MESSAGE = "what they say to each other".getBytes(US_ASCII);

  private final InetSocketAddress relay;
  private final boolean tls;
  private final List<InfoHash> infoHashes = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();

  /// @param tls whether its links are TLS until they are paired
  Traffic(InetSocketAddress relay, boolean tls) {
    this.relay = relay;
    this.tls = tls;
  }

  /// Runs all of the traffic several times.
  void run(int rounds) throws Exception {
    for (int i = 0; i < rounds; i++) {
      if (tls) {
        runInTls();
      } else {
        runPlain();
      }
    }
  }

  private InfoHash infoHash() {
    InfoHash infoHash = InfoHashes.random();
    infoHashes.add(infoHash);
    return infoHash;
  }

  /// A prover with new certificates.
  private TestProver prover() throws Exception {
    TestProver prover = TestProver.create();
    infoHashes.add(prover.infoHash());
    return prover;
  }

  /// A link that waits for a counterpart that never connects.
  TestLink waiting() throws Exception {
    if (tls) {
      TestLink link = connectTls(prover(), Role.BRIDGE);
      link.awaitWaiting();
      return link;
    }
    TestLink link = connect(prover(), Role.BRIDGE);
    link.awaitWaiting();
    return link;
  }

  private TestLink connect(TestProver prover, Role role) throws Exception {
    return note(prover.connect(relay, prover.announce(role)));
  }

  private TestLink note(TestLink link) throws Exception {
    addresses.add(link.source().getAddress().getHostAddress());
    return link;
  }

  // ---- plain

  private void runPlain() throws Exception {
    completePair();
    resetPair();
    refuse(announceWith(Announce.of(Role.BRIDGE, infoHash()), 5, 7), RejectReason.BAD_ROLE);
    refuse(announceWith(Announce.of(Role.BROKER, infoHash()), 7, 0x40), RejectReason.BAD_FLAGS);
    refuse(announceWith(Announce.of(Role.BROKER, infoHash()), 47, 1), RejectReason.MALFORMED);
    refuse("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII), RejectReason.MALFORMED);
    refuse(Announce.of(Role.BROKER, infoHash()).toBytes(), RejectReason.PROOF_REQUIRED);
    waitUntilTheTimeout();
    try (TestLink link = waiting()) {
      link.reset();
    }
    try (TestLink link = waiting()) {
      link.halfClose();
      assertThat(link.isAtEnd()).isTrue();
    }
    note(TestLink.connect(relay)).close();
  }

  private void completePair() throws Exception {
    TestProver prover = prover();
    try (TestLink bridge = connect(prover, Role.BRIDGE);
        TestLink broker = connect(prover, Role.BROKER)) {
      bridge.awaitPaired();
      broker.awaitPaired();
      exchange(bridge, broker);
    }
  }

  private static void exchange(TestLink bridge, TestLink broker) throws Exception {
    broker.send(MESSAGE);
    assertThat(bridge.receive(MESSAGE.length)).isEqualTo(MESSAGE);
    broker.halfClose();
    assertThat(bridge.isAtEnd()).isTrue();
    bridge.send(MESSAGE);
    bridge.halfClose();
    assertThat(broker.receive(MESSAGE.length)).isEqualTo(MESSAGE);
    assertThat(broker.isAtEnd()).isTrue();
  }

  private void resetPair() throws Exception {
    TestProver prover = prover();
    try (TestLink broker = connect(prover, Role.BROKER);
        TestLink bridge = connect(prover, Role.BRIDGE)) {
      bridge.awaitPaired();
      broker.awaitPaired();
      bridge.reset();
      assertThat(broker.isReset()).isTrue();
    }
  }

  private static byte[] announceWith(Announce announce, int offset, int value) {
    byte[] bytes = announce.toBytes();
    bytes[offset] = (byte) value;
    return bytes;
  }

  private void refuse(byte[] bytes, RejectReason reason) throws Exception {
    try (TestLink link = note(TestLink.connect(relay))) {
      link.send(bytes);
      assertThat(link.awaitRejected()).isEqualTo(reason);
    }
  }

  private void waitUntilTheTimeout() throws Exception {
    TestProver prover = prover();
    Announce announce = new Announce(Role.BROKER, true, prover.infoHash(), 1);
    try (TestLink link = note(prover.connect(relay, announce))) {
      assertThat(link.awaitRejected()).isEqualTo(RejectReason.WAIT_TIMEOUT);
    }
  }

  // ---- inside outer TLS

  private void runInTls() throws Exception {
    completePairInTls();
    refuseInTls(announceWith(Announce.of(Role.BRIDGE, infoHash()), 5, 7), RejectReason.BAD_ROLE);
    refuseInTls(Announce.of(Role.BROKER, infoHash()).toBytes(), RejectReason.PROOF_REQUIRED);
    refuseInTls(
        announceWith(Announce.of(Role.BRIDGE, infoHash()), 7, 2), RejectReason.TUNNEL_UNSUPPORTED);
    try (TestLink link = connectTls(prover(), Role.BRIDGE)) {
      link.awaitWaiting();
      link.halfClose(); // before PAIRED: withdraws
      assertThat(link.isAtEnd()).isTrue();
    }
    failTls();
  }

  private TestLink connectTls(TestProver prover, Role role) throws Exception {
    return note(prover.connectTls(relay, prover.announce(role))).accepted();
  }

  private void completePairInTls() throws Exception {
    TestProver prover = prover();
    try (TestLink bridge = connectTls(prover, Role.BRIDGE);
        TestLink broker = connectTls(prover, Role.BROKER)) {
      bridge.awaitPaired();
      broker.awaitPaired();
      exchange(bridge, broker);
    }
  }

  private void refuseInTls(byte[] bytes, RejectReason reason) throws Exception {
    try (TestLink link = note(TestLink.connect(relay).secure())) {
      link.send(bytes);
      assertThat(link.awaitRejected()).isEqualTo(reason);
    }
  }

  private void failTls() throws Exception {
    try (TestLink link = note(TestLink.connect(relay))) {
      link.send(announceWith(Announce.of(Role.BRIDGE, infoHash()), 0, 'B')); // no TLS at all
      while (!isOver(link)) {
        // An alert may come first.
      }
    }
    try (TestLink link = note(TestLink.connect(relay))) {
      assertThatThrownBy(link.foreignTls("h2")::startHandshake).isInstanceOf(IOException.class);
    }
    try (TestLink link = note(TestLink.connect(relay))) {
      SSLSocket tls = link.foreignTls(RelayLink.ALPN);
      tls.setEnabledProtocols(new String[] {"TLSv1.2"});
      assertThatThrownBy(tls::startHandshake).isInstanceOf(IOException.class);
    }
    try (TestLink link = note(TestLink.connect(relay).secure())) {
      link.raw().send("no record".getBytes(US_ASCII));
      while (!isOver(link.raw())) {
        // An alert may come first.
      }
    }
    note(TestLink.connect(relay).secure()).close();
  }

  private static boolean isOver(TestLink link) {
    try {
      return link.isAtEnd();
    } catch (IOException e) {
      return true; // reset
    }
  }

  // ---- search

  /// The first recorded address or info_hash in a text or file, if there is one.
  Optional<String> foundIn(byte[] content) {
    String text = new String(content, ISO_8859_1);
    String lower = text.toLowerCase(Locale.ROOT);
    for (String address : addresses) {
      if (text.contains(address)) {
        return Optional.of("address " + address);
      }
    }
    for (InfoHash infoHash : infoHashes) {
      byte[] bytes = new byte[InfoHash.LENGTH];
      infoHash.write(bytes, 0);
      // Each part on its own, because a message can cut a value. None occurs by chance.
      for (int from = 0; from < bytes.length; from += Long.BYTES) {
        if (lower.contains(HexFormat.of().formatHex(bytes, from, from + Long.BYTES))) {
          return Optional.of("info_hash in hex");
        }
        if (text.contains(new String(bytes, from, Long.BYTES, ISO_8859_1))) {
          return Optional.of("info_hash");
        }
      }
      for (Base64.Encoder encoder : List.of(Base64.getEncoder(), Base64.getUrlEncoder())) {
        String encoded = encoder.encodeToString(bytes);
        if (text.contains(encoded.substring(0, 20)) || text.contains(encoded.substring(20, 40))) {
          return Optional.of("info_hash in base 64");
        }
      }
      for (long word :
          new long[] {infoHash.word0(), infoHash.word1(), infoHash.word2(), infoHash.word3()}) {
        if (text.contains(Long.toString(word))
            || lower.contains(HexFormat.of().toHexDigits(Long.reverseBytes(word)))) {
          return Optional.of("info_hash as numbers");
        }
      }
    }
    return Optional.empty();
  }

  /// The number of recorded addresses and info_hashes.
  int knownCount() {
    return infoHashes.size() + addresses.size();
  }
}
