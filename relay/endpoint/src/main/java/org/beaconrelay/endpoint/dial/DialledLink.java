package org.beaconrelay.endpoint.dial;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateEncodingException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.client.RejectedException;
import org.beaconrelay.client.RelayExchange;
import org.beaconrelay.endpoint.net.Descriptor;
import org.beaconrelay.endpoint.net.DescriptorReserve;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.net.LinkHandler;
import org.beaconrelay.endpoint.net.LinkSocket;
import org.beaconrelay.endpoint.tls.EndToEndTls;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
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
/// **Thread:** one that uses it, and blocks; any may [#close] it. **Owns:** its socket.
public final class DialledLink implements AutoCloseable {
  /// For the TLS handshake, and for the first answer to the announce.
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final LinkDialler dialler;
  private final Replica replica;
  private final CompletableFuture<Void> connecting = new CompletableFuture<>();
  private final RelayHandshake handshake;
  private volatile boolean isChallenged;

  /// On the loop.
  private DialledLink(LinkDialler dialler, Replica replica, InetSocketAddress address, IoLoop loop)
      throws IOException {
    this.dialler = dialler;
    this.replica = replica;
    Descriptor created = Descriptor.openFor(address);
    this.handshake =
        new RelayHandshake(
            loop,
            dialler.role() == Role.BRIDGE ? DescriptorReserve.FOR_LINKS.check(created) : created,
            () -> dialler.newEngine(replica.relay()));
    socket().connect(address, CONNECT_TIMEOUT, this::onConnected);
  }

  private void onConnected(@Nullable IOException problem) {
    if (problem == null) {
      connecting.complete(null);
      try {
        handshake.begin(replica);
      } catch (RuntimeException | OutOfMemoryError e) {
        handshake.onFailure(e);
      }
    } else {
      connecting.completeExceptionally(problem);
    }
  }

  /// Connects to a replica. Then call [#awaitReady].
  ///
  /// @param loop of the socket
  public static DialledLink connect(LinkDialler dialler, IoLoop loop, Replica replica)
      throws IOException {
    InetSocketAddress address = dialler.addressOf(replica);
    CompletableFuture<DialledLink> opened =
        loop.submit(() -> new DialledLink(dialler, replica, address, loop));
    try {
      Waits.await(opened.thenCompose(link -> link.connecting), ANSWER_TIMEOUT);
      return opened.resultNow();
    } catch (IOException e) {
      Future<?> _ = opened.thenAccept(DialledLink::close);
      throw e;
    }
  }

  /// Waits until a proxy has connected the link. [#awaitReady] includes that.
  ///
  /// @throws BeyondProxyException if the proxy works, but cannot reach the relay
  public void awaitProxy() throws IOException {
    Waits.await(handshake.connected, ANSWER_TIMEOUT);
  }

  /// Waits until the link can announce: a proxy has connected it, and the handshake of the outer
  /// TLS is done.
  public void awaitReady() throws IOException {
    try {
      Waits.await(handshake.ready, ANSWER_TIMEOUT);
    } catch (SocketTimeoutException e) {
      throw new IOException(
          "TCP has connected, but the handshake got no answer in time. If the relay runs, the path"
              + " may drop large packets: check its MTU",
          e);
    } catch (SSLException e) {
      throw Middlebox.explainHandshake(e);
    }
  }

  /// The outer TLS, after [#awaitReady]; null if there is none.
  public @Nullable OuterTlsResult outerTls() {
    return handshake.outerTls;
  }

  /// Whether the relay has asked for a proof so far, in the outer TLS or by a challenge.
  public boolean isAskedForProof() {
    OuterTlsResult tls = outerTls();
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
    byte[] binding = binding();
    CompletableFuture<Void> answered = new CompletableFuture<>();
    CompletableFuture<Void> paired =
        handshake.announce(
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
      throw e.reason() == RejectReason.PROOF_INVALID ? explainInvalidProof(e, identity) : e;
    } catch (IOException e) {
      throw Middlebox.explainAnnounce(e, outerTls());
    }
    // TCP keepalive detects a dead relay.
    Waits.await(paired, waitMs == 0 ? Waits.FOREVER : ANSWER_TIMEOUT.plusMillis(waitMs));
  }

  private RejectedException explainInvalidProof(
      RejectedException problem, EndpointIdentity identity) {
    Instant end = identity.certificate().getNotAfter().toInstant();
    if (Instant.now().isAfter(end)) {
      return problem.withAdvice(
          "The certificate of this endpoint has expired at %s. `beacon status` says why there is no new one"
              .formatted(end));
    }
    OuterTlsResult tls = outerTls();
    return tls != null && isChallenged ? Middlebox.explainInvalidProof(problem, tls) : problem;
  }

  /// Whether the relay has told this link to wait behind many other brokers.
  public boolean isQueued() {
    return handshake.isQueued;
  }

  /// Asks the relay which bridges wait. The link is of no further use.
  ///
  /// @throws RejectedException if the relay rejects the announce
  public BridgeList list() throws IOException {
    awaitPaired(BridgeTag.LIST, 0, () -> {});
    return Objects.requireNonNull(handshake.list);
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
              new Announce(Role.BROKER, true, infoHash, 0),
              BridgeTag.LIST,
              givesUp,
              binding(),
              () -> {}),
          ANSWER_TIMEOUT);
    } catch (IOException e) {
      if (!isChallenged) { // a relay applies its access lists before it asks for a proof
        throw e instanceof RejectedException ? e : Middlebox.explainAnnounce(e, outerTls());
      }
    }
  }

  private byte[] binding() throws IOException {
    OuterTlsResult tls = outerTls();
    if (tls == null || !tls.endsAtRelay()) {
      return new byte[0];
    }
    try {
      return Proof.binding(tls.certificate());
    } catch (CertificateEncodingException e) {
      throw new IOException("the relay's certificate cannot be used: " + e.getMessage(), e);
    }
  }

  public LinkSocket socket() {
    return handshake.socket;
  }

  /// Notices within ten seconds that the way to the relay is dead, and not within a minute. One
  /// link of a bridge does so for all that wait at the same relay.
  public void probeOften() {
    socket().execute(() -> socket().probe(true));
  }

  /// Does the end-to-end handshake with the counterpart of a paired link.
  ///
  /// @param factory creates the handler for what the counterpart sends. It runs on the event loop
  ///   of the link, before its first frame is read.
  /// @return the handler that `factory` has created
  /// @throws IOException if the counterpart does not prove its role in time; the message says why
  public LinkHandler secure(EndToEndTls endToEnd, Function<OpenTunnel, LinkHandler> factory)
      throws IOException {
    return secure(endToEnd, endToEnd.timeout(), factory);
  }

  /// The same with another timeout than that of `endToEnd`.
  public LinkHandler secure(
      EndToEndTls endToEnd, Duration timeout, Function<OpenTunnel, LinkHandler> factory)
      throws IOException {
    EndToEndHandshake end =
        new EndToEndHandshake(
            socket(),
            endToEnd,
            tls -> factory.apply(new OpenTunnel(socket(), replica, pin(), tls)));
    return Waits.await(
        Waits.await(socket().loop().submit(() -> end.begin(handshake.takeUnread())), timeout),
        timeout);
  }

  /// See [OpenTunnel#pin].
  private String pin() {
    OuterTlsResult tls = outerTls();
    return tls != null && dialler.usesPins() ? Sha256.of(tls.certificate()) : "";
  }

  /// Closes the link with a FIN, or with a reset if bytes are unread.
  @Override
  public void close() {
    socket().close();
  }

  public void reset() {
    socket().reset();
  }
}
