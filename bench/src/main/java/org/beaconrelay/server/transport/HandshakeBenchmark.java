package org.beaconrelay.server.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.bench.CertificateBenchmark;
import org.beaconrelay.bench.RelayRole;
import org.beaconrelay.endpoint.tls.CachedKeys;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.endpoint.tls.TlsContexts;
import org.openjdk.jmh.annotations.Benchmark;

/// The handshake of a link's outer TLS, with the endpoint's certificate and without sockets. The
/// time covers both sides.
///
/// Run: `bench/run Handshake`
public class HandshakeBenchmark extends RelayRole {
  private static final int MAX_STEPS = 100;

  private final ByteBuffer toRelay = ByteBuffer.allocateDirect(TlsRecords.MAX_LENGTH);
  private final ByteBuffer toEndpoint = ByteBuffer.allocateDirect(TlsRecords.MAX_LENGTH);
  private final ByteBuffer plaintext = ByteBuffer.allocateDirect(TlsRecords.MAX_LENGTH);
  private final ByteBuffer nothing = ByteBuffer.allocateDirect(0);
  private final TlsServer server;
  private final SslContext client;

  public HandshakeBenchmark() {
    try {
      CertificateAuthority ca = CertificateAuthority.create("bench", InstantSource.system());
      KeyedCertificate ofRelay = ca.issueBridge(Duration.ofDays(1));
      RelayTrust pin = new RelayTrust.Pins(Set.of(Sha256.of(ofRelay.certificate())));
      server = new TlsServer(CachedKeys.of(ofRelay.keyManager()));
      client = Objects.requireNonNull(TlsContexts.forRelay(pin, CertificateBenchmark.broker(ca)));
    } catch (IOException | PkiException e) {
      throw new IllegalStateException(e);
    }
  }

  /// @return the endpoint's certificates, as the relay has got them
  @Benchmark
  public Certificate[] bothSides() throws SSLException {
    SSLEngine relay = server.newEngine(true);
    SSLEngine endpoint = client.newEngine(ByteBufAllocator.DEFAULT);
    try {
      toRelay.clear();
      toEndpoint.clear();
      relay.beginHandshake();
      endpoint.beginHandshake();
      for (int steps = 0; relay.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING; steps++) {
        if (steps == MAX_STEPS) {
          throw new SSLException("the handshake is stuck: " + endpoint.getHandshakeStatus());
        }
        step(endpoint, toEndpoint, toRelay);
        step(relay, toRelay, toEndpoint);
      }
      return relay.getSession().getPeerCertificates();
    } finally {
      ReferenceCountUtil.release(relay);
      ReferenceCountUtil.release(endpoint);
    }
  }

  private void step(SSLEngine engine, ByteBuffer input, ByteBuffer output) throws SSLException {
    if (input.position() > 0) {
      engine.unwrap(input.flip(), plaintext);
      input.compact();
    }
    if (engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
      Objects.requireNonNull(engine.getDelegatedTask()).run();
    }
    engine.wrap(nothing, output); // also continues a handshake whose status asks for input
  }
}
