package org.beaconrelay.server.transport;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.internal.tcnative.SSL;
import io.netty.util.ReferenceCountUtil;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/// The server side of outer TLS with one certificate: BoringSSL, TLS 1.3 only, no resumption.
///
/// **Thread:** any.
public final class TlsServer {
  private static final Cleaner CLEANER = Cleaner.create();

  private final SslContext context;

  /// @param certificate has one key and certificate; one that Netty can cache saves time
  /// @throws SSLException if TLS cannot use it
  public TlsServer(KeyManagerFactory certificate) throws SSLException {
    // Engines with a finalizer would survive their links, and be copied by each collection.
    SslContext context =
        SslContextBuilder.forServer(certificate)
            .sslProvider(SslProvider.OPENSSL_REFCNT)
            .protocols("TLSv1.3")
            // A client's certificate is verified when the link has announced its info_hash.
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .applicationProtocolConfig(
                new ApplicationProtocolConfig(
                    Protocol.ALPN,
                    SelectorFailureBehavior.NO_ADVERTISE,
                    SelectedListenerFailureBehavior.ACCEPT,
                    OuterTls.ALPN))
            // OuterTls runs the whole handshake on a crypto thread already.
            .option(OpenSslContextOption.USE_TASKS, false)
            .build();
    ((OpenSslSessionContext) context.sessionContext()).setSessionCacheEnabled(false);
    this.context = context;
    CLEANER.register(this, () -> ReferenceCountUtil.release(context));
  }

  /// Creates the engine of one connection. It holds native memory until it is released.
  ///
  /// @param asksForCertificate whether the client may show a certificate
  SSLEngine newEngine(boolean asksForCertificate) {
    SSLEngine engine;
    try {
      engine = context.newEngine(UnpooledByteBufAllocator.DEFAULT);
    } finally {
      Reference.reachabilityFence(this); // from here on, the engine keeps the context
    }
    engine.setWantClientAuth(asksForCertificate);
    // Netty enables tickets for each connection.
    SSL.setOptions(((ReferenceCountedOpenSslEngine) engine).sslPointer(), SSL.SSL_OP_NO_TICKET);
    return engine;
  }
}
