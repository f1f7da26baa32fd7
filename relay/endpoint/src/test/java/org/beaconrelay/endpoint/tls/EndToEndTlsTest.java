package org.beaconrelay.endpoint.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.internal.tcnative.SSL;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.beaconrelay.endpoint.Identities;
import org.beaconrelay.endpoint.RelayFixture;
import org.beaconrelay.endpoint.dial.LinkDialler;
import org.beaconrelay.endpoint.machine.TunnelVersion;
import org.beaconrelay.endpoint.net.EndpointLoops;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.net.HostPort;
import org.beaconrelay.endpoint.pki.KeyedCertificate;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.TrustingAll;
import org.junit.jupiter.api.Test;

/// The handshake between broker and bridge, without a network.
final class EndToEndTlsTest {
  private static final Identities IDENTITIES = Identities.make();

  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());

  /// A client that resumes sessions whenever the server allows it.
  private static SSLContext resumingClient(KeyedCertificate own) throws Exception {
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(new KeyManager[] {own.keyManager()}, new TrustManager[] {new TrustingAll()}, null);
    return context;
  }

  /// Connects, and sends a byte to the client. Tickets arrive in front of it.
  private static void connect(SslHandler client, SslHandler server) {
    EmbeddedChannel one = new EmbeddedChannel(client);
    EmbeddedChannel other = new EmbeddedChannel(server);
    try {
      exchange(one, other);
      other.writeOutbound(Unpooled.wrappedBuffer(new byte[1]));
      exchange(one, other);
      ByteBuf received = one.readInbound();
      assertThat(received.readableBytes()).isEqualTo(1);
      received.release();
    } finally {
      one.finishAndReleaseAll();
      other.finishAndReleaseAll();
    }
  }

  /// Passes on everything that the two send, until both are silent.
  private static void exchange(EmbeddedChannel one, EmbeddedChannel other) {
    while (pass(one, other) || pass(other, one)) {
      // Each answer can lead to the next.
    }
  }

  private static boolean pass(EmbeddedChannel from, EmbeddedChannel to) {
    from.runPendingTasks();
    ByteBuf sent = from.readOutbound();
    if (sent != null) {
      to.writeInbound(sent);
    }
    return sent != null;
  }

  private static SslHandler handler(SSLContext context, boolean isClient) {
    SSLEngine engine = context.createSSLEngine("peer", 1);
    engine.setUseClientMode(isClient);
    return new SslHandler(engine);
  }

  private EndToEndTls bridge(boolean requirePostQuantum) {
    return new EndToEndTls(
        Role.BRIDGE,
        IDENTITIES.bridgeIdentity(),
        now::get,
        false,
        requirePostQuantum,
        TunnelVersion.V1);
  }

  @Test
  void checksTheBrokerInEveryHandshake() throws Exception {
    SSLContext broker = resumingClient(IDENTITIES.broker());
    EndToEndTls bridge = bridge(false);
    connect(handler(broker, true), bridge.newHandler(new EmbeddedChannel()));
    connect(handler(broker, true), bridge.newHandler(new EmbeddedChannel()));
    now.set(now.get().plus(Identities.DAY).plus(Duration.ofSeconds(1)));
    assertThatThrownBy(
            () -> connect(handler(broker, true), bridge.newHandler(new EmbeddedChannel())))
        .rootCause()
        .hasMessageStartingWith("the peer's certificate expired at ");
  }

  @Test
  void agreesOnPostQuantumKeys() throws Exception {
    EndToEndTls broker =
        new EndToEndTls(
            Role.BROKER, IDENTITIES.brokerIdentity(), now::get, false, false, TunnelVersion.V1);
    for (boolean require : new boolean[] {false, true}) {
      SslHandler client = broker.newHandler(new EmbeddedChannel());
      Channel tunnel = new EmbeddedChannel();
      client
          .handshakeFuture()
          .addListener(
              _ -> {
                EndToEndTls.check(tunnel, client);
              });
      connect(client, bridge(require).newHandler(new EmbeddedChannel()));
      assertThat(EndToEndTls.countKeyExchanges(List.of(tunnel)))
          .containsExactly(Map.entry("X25519MLKEM768", 1));
    }
  }

  /// The JDK does not have it yet.
  @Test
  void canRefusePeersWithoutPostQuantumKeys() throws Exception {
    SSLContext broker = resumingClient(IDENTITIES.broker());
    connect(handler(broker, true), bridge(false).newHandler(new EmbeddedChannel()));
    assertThatThrownBy(
            () -> connect(handler(broker, true), bridge(true).newHandler(new EmbeddedChannel())))
        .cause()
        .extracting(ErrorText::of)
        .isEqualTo("TLS failed: no key exchange in common. See --require-post-quantum");
  }

  @Test
  void checksTheRelayInEveryHandshake() throws Exception {
    EventLoopGroup loops = EndpointLoops.start("test");
    SSLContext relay = RelayFixture.certificate().serverContext();
    LinkDialler dialler =
        new LinkDialler(loops, RelayFixture.pinned(), Role.BROKER, IDENTITIES.brokerIdentity());
    for (int i = 0; i < 3; i++) {
      AtomicBoolean reused = new AtomicBoolean(true); // stays so if the listener fails
      SslHandler client =
          Objects.requireNonNull(
              dialler.newTlsHandler(new EmbeddedChannel(), new HostPort("peer", 1)));
      client
          .handshakeFuture()
          .addListener(
              _ ->
                  reused.set(
                      SSL.isSessionReused(
                          ((ReferenceCountedOpenSslEngine) client.engine()).sslPointer())));
      connect(client, handler(relay, false));
      assertThat(reused).isFalse();
    }
    EndpointLoops.stop(loops);
  }
}
