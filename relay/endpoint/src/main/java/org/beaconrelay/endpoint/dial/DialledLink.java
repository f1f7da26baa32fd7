package org.beaconrelay.endpoint.dial;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.client.RelayExchange;
import org.beaconrelay.endpoint.net.DescriptorReserve;
import org.beaconrelay.endpoint.net.GracefulClose;
import org.beaconrelay.endpoint.net.Resets;
import org.beaconrelay.endpoint.net.TcpOptions;
import org.beaconrelay.endpoint.net.Waits;
import org.beaconrelay.endpoint.tls.EndToEndTls;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tunnel.shared.SecuredLink;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Proof;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// A link that this endpoint has dialled, until it carries a tunnel. Every step has a time limit.
///
/// **Thread:** one that uses it, and blocks; any may [#close] it. **Owns:** its channel.
public final class DialledLink implements AutoCloseable {
  /// For the TLS handshake, and for the first answer to the announce.
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

  private static final int CONNECT_TIMEOUT_MS = 5_000;

  private final LinkDialler dialler;
  private final Replica replica;
  private final ChannelFuture connecting;
  private final RelayHandshake handshake;
  private volatile boolean isChallenged;

  private DialledLink(LinkDialler dialler, Replica replica, EventLoop loop) {
    this.dialler = dialler;
    this.replica = replica;
    this.handshake = new RelayHandshake(channel -> dialler.newTlsHandler(channel, replica.relay()));
    this.connecting =
        new Bootstrap()
            .group(loop)
            .channelFactory((ChannelFactory<Channel>) this::newChannel)
            .attr(Relays.LEADS_TO, replica)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    TcpOptions.applyToLink(channel);
                    if (replica.proxy() != null) {
                      channel
                          .pipeline()
                          .addLast(new ProxyConnect(replica.proxy(), replica.relay()));
                    }
                    channel.pipeline().addLast(handshake);
                  }
                })
            .connect(replica.address());
  }

  private Channel newChannel() {
    EpollSocketChannel created = new EpollSocketChannel();
    return dialler.role() == Role.BRIDGE ? DescriptorReserve.FOR_LINKS.check(created) : created;
  }

  /// Connects to a replica. Then call [#awaitReady].
  ///
  /// @param loop of the channel
  public static DialledLink connect(LinkDialler dialler, EventLoop loop, Replica replica)
      throws IOException {
    DialledLink link = new DialledLink(dialler, replica, loop);
    try {
      Waits.await(link.connecting, ANSWER_TIMEOUT);
      return link;
    } catch (IOException e) {
      if (link.connecting.cause() == null) { // otherwise it is closed, or was never opened
        link.close();
      }
      throw e;
    }
  }

  /// Waits until a proxy has connected the link. [#awaitReady] includes that.
  ///
  /// @throws BeyondProxyException if the proxy works, but cannot reach the relay
  public void awaitProxy() throws IOException {
    Waits.await(handshake.connected(), ANSWER_TIMEOUT);
  }

  /// Waits until the link can announce: a proxy has connected it, and the handshake of the outer
  /// TLS is done.
  public void awaitReady() throws IOException {
    try {
      Waits.await(handshake.ready(), ANSWER_TIMEOUT);
    } catch (SocketTimeoutException e) {
      throw new IOException(
          "TCP has connected, but the handshake got no answer in time. If the relay runs, the path"
              + " may drop large packets: check its MTU",
          e);
    } catch (NotSslRecordException e) {
      throw new IOException(
          "the relay does not speak TLS. Check its port, or use --relay-tls off if it runs with"
              + " --tls off",
          e);
    }
  }

  /// The outer TLS, after [#awaitReady]; null if there is none.
  public @Nullable OuterTls outerTls() {
    return handshake.outerTls();
  }

  /// Whether the relay has asked for a proof so far, in the outer TLS or by a challenge.
  public boolean isAskedForProof() {
    OuterTls tls = outerTls();
    return isChallenged || (tls != null && tls.hasProof());
  }

  public Replica replica() {
    return replica;
  }

  /// Sends the announce, and waits for a counterpart.
  ///
  /// @param waitMs maximum wait, 0 = as long as the relay allows
  /// @param onWaiting runs on an event loop when the relay reports that there is no counterpart yet
  /// @throws RejectedException if the relay rejects the announce
  public void awaitPaired(BridgeTag tag, long waitMs, Runnable onWaiting) throws IOException {
    Role role = dialler.role();
    EndpointIdentity identity = dialler.identity();
    boolean hasOuterTls = channel().pipeline().get(SslHandler.class) != null;
    byte[] binding = binding();
    CompletableFuture<Void> answered = new CompletableFuture<>();
    CompletableFuture<Void> paired =
        handshake.announce(
            channel(),
            new Announce(role, true, identity.infoHash(), waitMs),
            tag,
            (nonce, bound) -> {
              isChallenged = true;
              return identity.proofSigner().prove(role, nonce, bound);
            },
            binding,
            () -> {
              onWaiting.run();
              answered.complete(null);
            });
    try {
      Waits.await(CompletableFuture.anyOf(answered, paired), ANSWER_TIMEOUT);
    } catch (RejectedException e) {
      Instant end = identity.certificate().getNotAfter().toInstant();
      throw e.reason() == RejectReason.PROOF_INVALID && Instant.now().isAfter(end)
          ? e.withAdvice(
              "The certificate of this endpoint has expired at %s. `beacon status` says why there is no new one"
                  .formatted(end))
          : e;
    } catch (EOFException e) {
      throw hasOuterTls
          ? e
          : new IOException(e.getMessage() + ". If it expects TLS, remove --relay-tls off", e);
    }
    // TCP keepalive detects a dead relay.
    Waits.await(paired, waitMs == 0 ? Waits.FOREVER : ANSWER_TIMEOUT.plusMillis(waitMs));
  }

  /// Whether the relay has told this link to wait behind many other brokers.
  public boolean isQueued() {
    return handshake.isQueued();
  }

  /// Asks the relay which bridges wait. The link is of no further use.
  ///
  /// @throws RejectedException if the relay rejects the announce
  public BridgeList list() throws IOException {
    awaitPaired(BridgeTag.LIST, 0, () -> {});
    return Objects.requireNonNull(handshake.list());
  }

  /// Asks whether the relay allows an info_hash and this address, without a certificate. The link
  /// cannot be paired, and is of no further use.
  ///
  /// @throws RejectedException if the relay rejects the announce
  public void askIfAllowed(InfoHash infoHash) throws IOException {
    RelayExchange.Prover givesUp =
        (_, _) -> {
          isChallenged = true;
          reset(); // after a FIN, the relay would count an invalid proof
          throw new IOException("this link proves nothing");
        };
    try {
      Waits.await(
          handshake.announce(
              channel(),
              new Announce(Role.BROKER, true, infoHash, 0),
              BridgeTag.LIST,
              givesUp,
              binding(),
              () -> {}),
          ANSWER_TIMEOUT);
    } catch (IOException e) {
      if (!isChallenged) { // a relay applies its access lists before it asks for a proof
        throw e;
      }
    }
  }

  private byte[] binding() throws IOException {
    SslHandler tls = channel().pipeline().get(SslHandler.class);
    if (tls == null || !RelayHandshake.endsAtRelay(tls)) {
      return new byte[0];
    }
    try {
      return Proof.binding((X509Certificate) tls.engine().getSession().getPeerCertificates()[0]);
    } catch (CertificateEncodingException | SSLPeerUnverifiedException e) {
      throw new IOException("the relay's certificate cannot be used: " + e.getMessage(), e);
    }
  }

  public Channel channel() {
    return connecting.channel();
  }

  /// Notices within ten seconds that the way to the relay is dead, and not within a minute. One
  /// link of a bridge does so for all that wait at the same relay.
  public void probeOften() {
    channel()
        .eventLoop()
        .execute(
            () -> {
              if (channel().isOpen()) {
                TcpOptions.probeOften(channel());
              }
            });
  }

  /// Begins the tunnel of a link.
  public interface TunnelFactory {
    /// Runs on the event loop of the link, before its first frame is read.
    ///
    /// @return the handler for what the counterpart sends
    ChannelHandler create(SecuredLink link) throws IOException;
  }

  /// Does the end-to-end handshake with the counterpart of a paired link.
  ///
  /// @return what `factory` has created
  /// @throws IOException if the counterpart does not prove its role in time; the message says why
  public ChannelHandler secure(EndToEndTls endToEnd, TunnelFactory factory) throws IOException {
    return secure(endToEnd, endToEnd.timeout(), factory);
  }

  /// The same with another timeout than that of `endToEnd`.
  public ChannelHandler secure(EndToEndTls endToEnd, Duration timeout, TunnelFactory factory)
      throws IOException {
    Channel channel = channel();
    EndToEndHandshake end =
        Waits.await(
            channel
                .eventLoop()
                .submit(
                    () -> {
                      if (!channel.isActive()) {
                        throw new EOFException("the peer closed the link");
                      }
                      TcpOptions.probe(channel);
                      SslHandler tls = endToEnd.newHandler(channel);
                      EndToEndHandshake last =
                          new EndToEndHandshake(endToEnd, tls, replica, factory);
                      channel.pipeline().addLast(new GracefulClose()).addLast("end", last);
                      channel.pipeline().addBefore("end", EndToEndTls.HANDLER, tls);
                      channel.pipeline().remove(handshake);
                      channel.config().setAutoRead(true);
                      return last;
                    }),
            timeout);
    return Waits.await(end.tunnel(), timeout);
  }

  /// Closes the link with a FIN, or with a reset if bytes are unread.
  @Override
  public void close() {
    channel().close();
  }

  public void reset() {
    Resets.reset(channel());
  }
}
