package org.beaconrelay.endpoint.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.internal.tcnative.SSL;
import io.netty.util.AttributeKey;
import java.io.EOFException;
import java.io.IOException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.beaconrelay.endpoint.machine.TunnelVersion;
import org.beaconrelay.endpoint.pki.OwnKeyManager;
import org.beaconrelay.protocol.Role;

/// The mutual TLS 1.3 connection between bridge and broker, of which the relay sees only
/// ciphertext. The bridge is the TLS server. Sessions are never resumed, because that would skip
/// the check of the peer's certificate: neither side keeps any, the bridge issues no tickets, and
/// both refuse a handshake that resumes one.
///
/// **Thread:** any.
public final class EndToEndTls {
  /// Safe as long as X25519 or ML-KEM-768 is, so also against quantum computers. BoringSSL prefers
  /// it, and Netty offers it first.
  public static final String POST_QUANTUM = "X25519MLKEM768";

  private static final AttributeKey<String> KEY_EXCHANGE =
      AttributeKey.valueOf("beacon-key-exchange");

  /// The name of its handler in the pipeline of a link, which can have an outer TLS too.
  public static final String HANDLER = "end-to-end-tls";

  /// Long enough for a lost packet or two on a slow path. Short enough to try several silent
  /// counterparts while a caller waits 30 s.
  private static final Duration BROKER_TIMEOUT = Duration.ofSeconds(3);

  /// Much longer than the broker's. A broker may have finished the handshake and sent its caller's
  /// bytes, while the bridge still waits for a busy processor: it must not be cut off then.
  private static final Duration BRIDGE_TIMEOUT = Duration.ofSeconds(10);

  private final Role role;
  private final X509Certificate bridgeCa;
  private final InstantSource clock;
  private final Duration timeout;
  private final boolean mayEnrol;
  private final boolean requirePostQuantum;
  private final TunnelVersion newest;
  private volatile SslContext context;
  private volatile X509Certificate expiring;

  /// @param role the role of this end
  /// @param mayEnrol whether the peer may show an enrolment certificate
  /// @param requirePostQuantum whether peers without [#POST_QUANTUM] are refused
  /// @param newest the newest protocol that this end offers
  /// @throws IllegalArgumentException if the identity's key cannot be used
  public EndToEndTls(
      Role role,
      EndpointIdentity identity,
      InstantSource clock,
      boolean mayEnrol,
      boolean requirePostQuantum,
      TunnelVersion newest) {
    this.newest = newest;
    this.mayEnrol = mayEnrol;
    this.requirePostQuantum = requirePostQuantum;
    this.role = role;
    this.bridgeCa = identity.bridgeCa();
    this.clock = clock;
    this.timeout = role == Role.BRIDGE ? BRIDGE_TIMEOUT : BROKER_TIMEOUT;
    this.context = newContext(identity);
    this.expiring = identity.expiring();
  }

  /// Uses another certificate of the same bridge CA for new handshakes.
  ///
  /// @throws IllegalArgumentException if the identity's key cannot be used
  public void renew(EndpointIdentity identity) {
    context = newContext(identity);
    expiring = identity.expiring();
  }

  /// See [EndpointIdentity#expiring].
  public X509Certificate expiring() {
    return expiring;
  }

  private SslContext newContext(EndpointIdentity identity) {
    KeyManagerFactory own = CachedKeys.of(new OwnKeyManager(identity.key(), identity.chain()));
    try {
      SslContextBuilder builder =
          role == Role.BRIDGE
              ? SslContextBuilder.forServer(own).clientAuth(ClientAuth.REQUIRE)
              : SslContextBuilder.forClient().keyManager(own).endpointIdentificationAlgorithm(null);
      if (requirePostQuantum) {
        builder.option(OpenSslContextOption.GROUPS, new String[] {POST_QUANTUM});
      }
      builder.trustManager(
          new CounterpartCheck(identity.bridgeCa(), role.counterpart(), clock, mayEnrol));
      return TlsContexts.build(builder, newest.alpnUpToThis());
    } catch (SSLException e) {
      throw new IllegalArgumentException("the key cannot be used for TLS: " + e.getMessage(), e);
    }
  }

  /// The certificate that the peer has shown.
  ///
  /// @throws IOException if the handshake is not done
  public static X509Certificate peerOf(Channel channel) throws IOException {
    SslHandler tls = (SslHandler) channel.pipeline().get(HANDLER);
    if (tls == null) {
      throw new EOFException("the peer closed the link");
    }
    return (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
  }

  /// Sets the [CertificateExpiry] of a tunnel after its handshake, on its event loop.
  public Instant recordExpiry(Channel channel) throws IOException {
    X509Certificate peer = peerOf(channel);
    SSLSession session = ((SslHandler) channel.pipeline().get(HANDLER)).engine().getSession();
    Certificate[] shown = session.getLocalCertificates(); // null if a bridge has not asked for it
    Instant expiry =
        Stream.of(bridgeCa, peer, shown == null ? expiring : (X509Certificate) shown[0])
            .map(certificate -> certificate.getNotAfter().toInstant())
            .min(Instant::compareTo)
            .orElseThrow();
    CertificateExpiry.set(channel, expiry);
    return expiry;
  }

  /// How tunnels have agreed on their keys: the names of TLS, with the number of tunnels.
  public static SortedMap<String, Integer> countKeyExchanges(Collection<Channel> tunnels) {
    SortedMap<String, Integer> counts = new TreeMap<>();
    for (Channel tunnel : tunnels) {
      String name = tunnel.attr(KEY_EXCHANGE).get();
      if (name != null) {
        counts.merge(name, 1, Integer::sum);
      }
    }
    return counts;
  }

  /// The time limit of the handshake.
  public Duration timeout() {
    return timeout;
  }

  /// Creates the handler that performs the handshake as soon as it is in the pipeline. Then call
  /// [#check].
  public SslHandler newHandler(Channel channel) {
    SslHandler handler = context.newHandler(channel.alloc());
    SSL.setOptions(sslOf(handler), SSL.SSL_OP_NO_TICKET); // Netty enables them for each connection
    handler.setHandshakeTimeoutMillis(0); // DialledLink has the time limit
    return handler;
  }

  /// BoringSSL's own object, which is only valid on the channel's event loop.
  private static long sslOf(SslHandler handler) {
    return ((ReferenceCountedOpenSslEngine) handler.engine()).sslPointer();
  }

  /// Checks the finished handshake of a tunnel, on its event loop.
  ///
  /// @return the protocol that the peers have agreed on
  /// @throws IOException if the peer's certificate was not checked, or it speaks another protocol
  public static TunnelVersion check(Channel tunnel, SslHandler handler) throws IOException {
    long ssl = sslOf(handler);
    if (ssl == 0) {
      throw new EOFException("the peer closed the link");
    }
    if (SSL.isSessionReused(ssl)) {
      throw new IOException(
          "the peer resumed a TLS session, which skips the check of certificates");
    }
    TunnelVersion version =
        TunnelVersion.ofAlpn(handler.applicationProtocol())
            .orElseThrow(
                () -> new IOException("the peer speaks another version of the tunnel protocol"));
    try {
      tunnel.attr(KEY_EXCHANGE).set(SSL.getGroupName(ssl));
    } catch (Exception e) { // by its signature; it fails only without a connection
      throw new IOException("TLS does not tell its key exchange: " + e.getMessage(), e);
    }
    return version;
  }
}
