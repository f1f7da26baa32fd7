package org.beaconrelay.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.transport.TlsServer;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.TestLink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Attacks on outer TLS close the attacker's link and do not affect others.
@Tag("slow")
final class TlsAbuseIT {
  private static final int MANY = 300;
  private static TlsServer identity;

  private final List<AutoCloseable> open = new ArrayList<>();

  @BeforeAll
  static void makeIdentity() throws Exception {
    identity = TestIdentity.make("relay");
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable link : open) {
      link.close();
    }
  }

  private TestRelay start() throws Exception {
    return TestRelay.start(settings -> settings.outerTls = () -> identity);
  }

  private TestRelay startHeld(Duration handshakeTimeout) throws Exception {
    return TestRelay.startHeld(
        settings -> {
          settings.outerTls = () -> identity;
          settings.handshakeTimeout = handshakeTimeout;
        });
  }

  /// The first TLS flight of a client.
  private static byte[] clientHello() throws SSLException {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(null, null, null);
      SSLEngine engine = context.createSSLEngine();
      engine.setUseClientMode(true);
      ByteBuffer out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      engine.wrap(ByteBuffer.allocate(0), out);
      byte[] bytes = new byte[out.position()];
      out.flip().get(bytes);
      return bytes;
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every Java platform has TLS 1.3", e);
    }
  }

  /// A pair that exchanges bytes until it is stopped.
  private final class HonestPair {
    private final TestLink bridge;
    private final TestLink broker;
    private final FutureTask<Integer> exchanges = new FutureTask<>(this::exchange);
    private volatile boolean stopped;

    HonestPair(TestRelay relay) throws IOException {
      InfoHash infoHash = InfoHashes.random();
      this.bridge = announce(relay, Role.BRIDGE, infoHash).accepted();
      open.add(bridge);
      this.broker = announce(relay, Role.BROKER, infoHash).accepted();
      open.add(broker);
      bridge.awaitPaired();
      broker.awaitPaired();
      Thread.ofPlatform().daemon().start(exchanges);
    }

    private int exchange() throws IOException {
      byte[] message = "honest".getBytes(US_ASCII);
      int count = 0;
      do { // also if this thread starts late
        broker.send(message);
        assertThat(bridge.receive(message.length)).isEqualTo(message);
        bridge.send(message);
        assertThat(broker.receive(message.length)).isEqualTo(message);
        count++;
      } while (!stopped);
      return count;
    }

    void assertUndisturbed() throws Exception {
      stopped = true;
      assertThat(exchanges.get()).isPositive();
    }
  }

  private static TestLink announce(TestRelay relay, Role role, InfoHash infoHash)
      throws IOException {
    return TestLink.announceTls(relay.address(), Announce.of(role, infoHash));
  }

  private TestLink connect(TestRelay relay) throws Exception {
    TestLink link = relay.connect();
    open.add(link);
    return link;
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "a byte", "half a hello", "a hello", "a hello byte by byte"})
  void endsHandshakesThatAreNeverFinished(String howFar) throws Exception {
    byte[] hello = clientHello();
    try (TestRelay relay = startHeld(Duration.ofSeconds(3))) {
      HonestPair honest = new HonestPair(relay);
      for (int i = 0; i < MANY; i++) {
        TestLink link = connect(relay);
        switch (howFar) {
          case "nothing" -> {}
          case "a byte" -> link.send(hello[0]);
          case "half a hello" -> link.send(Arrays.copyOf(hello, hello.length / 2));
          case "a hello" -> link.send(hello);
          default -> {
            for (int at = 0; at < 60; at++) {
              link.send(hello[at]);
            }
          }
        }
      }
      relay.releaseDeadlines();
      assertThat(relay.awaitCloseReasons(MANY)).containsOnly(CloseReason.HANDSHAKE_TIMEOUT);
      honest.assertUndisturbed();
      closeAll();
    }
  }

  @Test
  void endsAFloodOfKeyUpdates() throws Exception {
    try (TestRelay relay = start()) {
      HonestPair honest = new HonestPair(relay);
      TestLink link = relay.connect().secure();
      open.add(link);
      FutureTask<Boolean> flood =
          new FutureTask<>(
              () -> {
                for (int i = 0; i < 10_000; i++) {
                  link.tls().startHandshake(); // in TLS 1.3: a key update that asks for one
                }
                return false;
              });
      Thread.ofPlatform().daemon().start(flood);
      assertThat(relay.awaitCloseReasons(1)).containsExactly(CloseReason.TLS_FAILED);
      honest.assertUndisturbed();
      closeAll();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "16 03 03 00 04 00 00 00 00", // HelloRequest: renegotiation as it was before TLS 1.3
        "16 03 03 00 04 01 00 00 00", // another hello, in the clear
        "15 03 03 00 02 02 28", // an alert in the clear
        "17 03 03 00 20 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00"
            + " 00 00 00 00 00 00 00", // not sealed with the keys of the connection
        "17 03 03 41 01", // longer than a record may be (RFC 8446, section 5.2)
        "17 03 03 00 00", // empty
      })
  void closesAnAnnouncedLinkWithAnInvalidRecord(String record) throws Exception {
    byte[] bytes = HexFormat.of().parseHex(record.replace(" ", "").toLowerCase(Locale.ROOT));
    try (TestRelay relay = start()) {
      HonestPair honest = new HonestPair(relay);
      TestLink link = announce(relay, Role.BRIDGE, InfoHashes.random());
      open.add(link);
      link.awaitCloseNotify();
      link.raw().send(bytes);
      assertThat(link.raw().awaitRejected()).isEqualTo(RejectReason.MALFORMED);
      assertThat(relay.awaitCloseReasons(1)).containsExactly(CloseReason.MALFORMED);
      honest.assertUndisturbed();
      closeAll();
    }
  }

  @Test
  void survivesResetsInTheMiddleOfHandshakes() throws Exception {
    byte[] hello = clientHello();
    try (TestRelay relay = start()) {
      HonestPair honest = new HonestPair(relay);
      for (int i = 0; i < MANY; i++) {
        TestLink link = relay.connect();
        link.send(hello);
        if (i % 2 == 0) {
          link.receive(i % 90); // part of what the relay answers
        }
        link.reset();
      }
      assertThat(relay.awaitCloseReasons(MANY)).doesNotContain(CloseReason.BUG);
      honest.assertUndisturbed();
      closeAll();
    }
  }
}
