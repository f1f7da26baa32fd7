package org.beaconrelay.server.link;

import java.util.Objects;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.AnnounceCheck;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Proof;
import org.beaconrelay.protocol.ProofCheck;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.linux.PackedAddress;
import org.beaconrelay.server.linux.TcpInfo;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.proof.ProofVerdict;
import org.beaconrelay.server.proof.ShownCertificates;
import org.beaconrelay.server.transport.AnnounceReader;
import org.beaconrelay.server.transport.OuterTls;
import org.beaconrelay.server.transport.ProxyHeader;
import org.beaconrelay.server.transport.ProxyReader;
import org.beaconrelay.watch.Readiness;
import org.jspecify.annotations.Nullable;

/// The first phase of a link: everything up to its accepted announce.
///
/// | step | waits for | then |
/// |---|---|---|
/// | PROXY_HEADER | the header of a trusted proxy | DELAY or ANNOUNCE |
/// | DELAY | its source, which has begun too many handshakes | ANNOUNCE |
/// | ANNOUNCE | the handshake of the outer TLS and the announce | PROOF, VERDICT, LIST or TLS_END |
/// | PROOF | the answer to a challenge | VERDICT |
/// | VERDICT | another thread, which verifies the proof or the client's certificates | TLS_END or LIST |
/// | LIST | the shard that knows the bridges, if a broker has asked for them | [Rejection] |
/// | TLS_END | the endpoint's close_notify; without outer TLS nothing | [Waiting] |
///
/// Every step can end in a [Rejection]. All of them together have the handshake timeout.
final class Opening implements Phase {
  private enum Step {
    PROXY_HEADER,
    DELAY,
    ANNOUNCE,
    PROOF,
    VERDICT,
    LIST,
    TLS_END
  }

  /// The retry interval of a delayed link. There is no queue: if a source stays too fast, all its
  /// links would use up most of their timeout in one.
  private static final long RETRY_NS = 100_000_000L;

  /// Endpoints give up after 10 s, and the handshake needs some of that time.
  private static final long MAX_DELAY_NS = 8_000_000_000L;

  private final Link link;
  private final AccessRules access;
  private final OpeningTools opening;
  private final boolean withinLimit;
  private @Nullable ProxyReader proxyReader;
  private @Nullable LinkRefusal delayedBy;
  private @Nullable OuterTls tls;
  private @Nullable AnnounceReader announceReader;
  private @Nullable Challenge challenge;
  private @Nullable Announce announce;
  private BridgeTag tag = BridgeTag.NONE;
  private Step step = Step.ANNOUNCE;
  private boolean isAdmitted;

  /// @param withinLimit whether the relay has room for the link
  Opening(Link link, OpeningTools opening, boolean withinLimit) {
    this.link = link;
    this.access = opening.access();
    this.opening = opening;
    this.withinLimit = withinLimit;
  }

  /// Starts to handle a link that was just accepted.
  void start() {
    if (access.isFromProxy(link)) {
      step = Step.PROXY_HEADER;
      proxyReader = new ProxyReader();
      RejectReason refusal = access.refuseUnidentified(link);
      if (refusal == null) {
        readProxyHeader();
      } else {
        shed(refusal);
      }
    } else {
      onSourceKnown();
    }
    // Most announces have arrived by now and belong to another shard. Then this one needs neither a
    // deadline nor a watch.
    if (step != Step.DELAY) {
      await(opening.timeoutNs());
    }
  }

  private void await(long timeoutNs) {
    if (link.phase() == this) {
      link.schedule(timeoutNs);
      if (step != Step.VERDICT && step != Step.LIST) {
        link.startWatching();
      }
    }
  }

  @Override
  public void onReady(int readiness) {
    switch (step) {
      case PROXY_HEADER -> readProxyHeader();
      case ANNOUNCE -> readAnnounce();
      case PROOF -> readProof();
      case DELAY -> shedIfGone(readiness);
      case VERDICT, LIST -> {} // unread data is handled afterwards
      case TLS_END -> readTlsEnd();
    }
  }

  @Override
  public void onDeadline() {
    switch (step) {
      case PROXY_HEADER -> shed(RejectReason.HANDSHAKE_TIMEOUT); // the outer TLS has not begun yet
      case DELAY -> resume(this::onDelayOver);
      case ANNOUNCE, PROOF, VERDICT, LIST -> reject(RejectReason.HANDSHAKE_TIMEOUT);
      case TLS_END -> link.reset(CloseReason.HANDSHAKE_TIMEOUT);
    }
  }

  /// Runs a step that no event of the socket has caused, unless the link was closed or rejected
  /// meanwhile. A defect closes only this link.
  private void resume(Runnable next) {
    try {
      if (link.phase() == this) {
        next.run();
      }
    } catch (RuntimeException | AssertionError e) {
      link.onBug(e);
    }
  }

  @Override
  public void end() {
    if (challenge != null) {
      challenge.end();
    }
    if (tls != null) {
      tls.close();
    }
  }

  @Override
  public void abort(CloseReason reason) {
    link.reset(reason);
  }

  @Override
  public @Nullable Role role() {
    return announce == null ? null : announce.role();
  }

  @Override
  public @Nullable InfoHash infoHash() {
    return announce == null ? null : announce.infoHash();
  }

  // ---- the source address

  private void readProxyHeader() {
    ProxyReader reader = Objects.requireNonNull(proxyReader);
    switch (reader.read(link.syscalls(), link.fd())) {
      case null -> link.close(CloseReason.UNANNOUNCED);
      case ProxyHeader.Incomplete() -> {}
      case ProxyHeader.Refused() when reader.isEmpty() && !link.syscalls().hasUnread(link.fd()) ->
          link.close(CloseReason.UNANNOUNCED); // a port check by a load balancer
      case ProxyHeader.Refused() -> {
        access.count(LinkRefusal.PROXY_PROTOCOL_FROM);
        link.reset(CloseReason.BAD_PROXY_HEADER);
      }
      case ProxyHeader.Complete(_, PackedAddress source, PackedAddress destination) -> {
        proxyReader = null;
        if (source != null) {
          link.setProxied(source, destination);
        }
        onSourceKnown();
      }
    }
  }

  private void onSourceKnown() {
    AccessRules.Verdict verdict = access.judge(link, withinLimit, mayWait(), delayedBy);
    delayedBy = verdict.delayedBy();
    if (delayedBy != null) {
      if (step != Step.DELAY) {
        step = Step.DELAY;
        opening.counters().increment(Counter.LINKS_DELAYED);
        link.startWatching();
      }
      link.schedule(RETRY_NS);
      return;
    }
    RejectReason refusal = verdict.refusal();
    if (refusal != null && !access.admitForRejection(link)) {
      shed(refusal);
      return;
    }
    isAdmitted = refusal == null;
    step = Step.ANNOUNCE;
    tls = opening.newOuterTls(this::onTlsProgress);
    if (refusal != null && tls == null) {
      reject(refusal);
      return;
    }
    announceReader = new AnnounceReader(refusal);
    readAnnounce();
  }

  /// Whether the link was admitted, and can still be told otherwise. One that is not admitted is
  /// refused already, or is yet to be judged. One whose outer TLS ends is checked afterwards.
  boolean isRejectable() {
    return isAdmitted && step != Step.TLS_END;
  }

  private long elapsedNs() {
    return System.nanoTime() - link.phaseStartNs();
  }

  private boolean mayWait() {
    long timeoutNs = opening.timeoutNs();
    return elapsedNs()
        < (timeoutNs == 0 ? MAX_DELAY_NS : Math.min(MAX_DELAY_NS, timeoutNs / 5 * 4));
  }

  /// A link that is gone would take the token and the handshake of one that still waits. Without
  /// outer TLS, a FIN can follow a whole announce and early data.
  private void shedIfGone(int readiness) {
    if ((readiness & ~Readiness.READABLE) == 0) {
      return;
    }
    TcpInfo info = link.tcpInfo();
    boolean mayGoOn =
        info.isEstablished()
            || (info.isCloseWait()
                && !opening.hasOuterTls()
                && link.syscalls().hasUnread(link.fd()));
    if (!mayGoOn) {
      shed(access.count(Objects.requireNonNull(delayedBy)));
    }
  }

  private void onDelayOver() {
    onSourceKnown();
    if (step != Step.DELAY) {
      long timeoutNs = opening.timeoutNs();
      await(timeoutNs == 0 ? 0 : Math.max(1, timeoutNs - elapsedNs()));
    }
  }

  /// Rejects the link at the lowest cost: without a handshake, and without waiting for its end. A
  /// reset may destroy the frame if the endpoint sends something at the same time.
  private void shed(RejectReason reason) {
    if (opening.hasOuterTls()) {
      opening.counters().increment(Counter.CLOSED_UNTOLD);
      link.reset(CloseReason.of(reason));
    } else {
      boolean _ = link.send(new Frame.Rejected(reason));
      link.syscalls().discard(link.fd(), Rejection.DISCARD_BYTES);
      link.close(CloseReason.of(reason));
    }
  }

  // ---- the announce

  private void readAnnounce() {
    AnnounceReader reader = Objects.requireNonNull(announceReader);
    switch (reader.read(this::receive)) {
      case null -> closeBroken(CloseReason.UNANNOUNCED);
      case AnnounceCheck.Incomplete _ -> {}
      case AnnounceCheck.Refused(RejectReason reason) ->
          // A port check that connects and closes has not sent a malformed announce.
          reject(reason, reader.isEmpty() ? CloseReason.UNANNOUNCED : CloseReason.of(reason));
      case AnnounceCheck.Complete(Announce complete) -> onAnnounced(complete);
    }
  }

  private void onAnnounced(Announce announced) {
    RejectReason refusal = access.refuse(announced.infoHash());
    if (refusal != null) {
      reject(refusal);
      return;
    }
    tag = Objects.requireNonNull(announceReader).tag();
    announceReader = null;
    announce = announced;
    challenge = opening.newChallenge(link, announced);
    ShownCertificates shown = tls == null ? null : ShownCertificates.of(tls.clientCertificates());
    if (challenge == null) {
      accept();
    } else if (shown != null && shown.areOf(announced.infoHash())) {
      ProofVerdict known = challenge.verify(shown, this::onVerdict);
      if (known == null) {
        awaitVerdict();
      } else {
        onVerdict(known);
      }
    } else if (!announced.proof()) {
      reject(RejectReason.PROOF_REQUIRED);
    } else if (send(challenge.ask())) {
      step = Step.PROOF;
      readProof();
    } else {
      link.close(CloseReason.WITHDRAWN);
    }
  }

  // ---- the proof

  private void readProof() {
    Challenge asked = Objects.requireNonNull(challenge);
    switch (asked.read(this::receive)) {
      case null -> closeBroken(CloseReason.WITHDRAWN);
      case ProofCheck.Incomplete _ -> {}
      case ProofCheck.Refused() -> reject(RejectReason.PROOF_INVALID);
      case ProofCheck.Complete(Proof proof) -> {
        awaitVerdict();
        asked.verify(proof, tls == null ? new byte[0] : tls.binding(), this::onVerdict);
      }
    }
  }

  private void awaitVerdict() {
    step = Step.VERDICT;
    link.stopWatching(); // the next watch reports events that occur meanwhile
  }

  private void onVerdict(ProofVerdict verdict) {
    resume(verdict == ProofVerdict.HOLDS ? this::accept : () -> reject(RejectReason.PROOF_INVALID));
  }

  // ---- the end of the outer TLS

  /// The announce is accepted, so outer TLS ends (docs/protocol.md, section 6).
  private void accept() {
    if (tag.equals(BridgeTag.LIST)) {
      step = Step.LIST;
      link.stopWatching();
      link.owner().list(Objects.requireNonNull(announce).infoHash(), this::onList);
      return;
    }
    if (tls == null) {
      admit();
      return;
    }
    step = Step.TLS_END;
    if (tls.sendCloseNotify(opening.tlsBuffers(), link.fd())) {
      readTlsEnd();
      if (link.phase() == this) {
        link.startWatching();
      }
    } else {
      link.close(CloseReason.WITHDRAWN);
    }
  }

  private void readTlsEnd() {
    OuterTls ending = Objects.requireNonNull(tls);
    int received = ending.await(opening.tlsBuffers(), link.fd());
    if (received == -Errno.EAGAIN) {
      return;
    }
    boolean isOver = ending.isCloseNotified();
    boolean isMalformed = received > 0 || ending.hasFailed();
    endTls(ending);
    if (received == 0 && isOver) {
      admit();
    } else if (isMalformed) {
      reject(RejectReason.MALFORMED);
    } else {
      link.close(CloseReason.WITHDRAWN);
    }
  }

  /// From here on, frames are sent without TLS.
  private void endTls(OuterTls ending) {
    tls = null;
    ending.close();
  }

  private void admit() {
    access.endPending(link);
    opening.recordHandshake(elapsedNs());
    link.owner().onAnnounced(link, Objects.requireNonNull(announce), tag);
  }

  /// The list stays inside the outer TLS: tags would tell the network which brokers belong
  /// together.
  private void onList(BridgeList list) {
    resume(() -> sendLast(list.toBytes(), CloseReason.LISTED));
  }

  // ---- inside the outer TLS, if there is one

  private void onTlsProgress() {
    resume(() -> onReady(Readiness.READABLE));
  }

  private int receive(byte[] target, int offset, int length) {
    return tls == null
        ? link.syscalls().receive(link.fd(), target, offset, length)
        : tls.receive(opening.tlsBuffers(), link.fd(), target, offset, length);
  }

  /// @return false if the connection is broken
  private boolean send(byte[] bytes) {
    if (tls == null) {
      return link.syscalls().send(link.fd(), bytes) == bytes.length;
    }
    return tls.isEstablished() && tls.send(opening.tlsBuffers(), link.fd(), bytes);
  }

  void reject(RejectReason reason) {
    reject(reason, CloseReason.of(reason));
  }

  private void reject(RejectReason reason, CloseReason recorded) {
    sendLast(new Frame.Rejected(reason).toBytes(), recorded);
  }

  private void sendLast(byte[] message, CloseReason recorded) {
    if (tls != null && tls.isCloseNotified()) {
      endTls(tls); // BoringSSL has answered the endpoint's close_notify with its own
    }
    boolean sent =
        send(message) && (tls == null || tls.sendCloseNotify(opening.tlsBuffers(), link.fd()));
    if (sent) {
      link.awaitEnd(recorded);
    } else {
      link.close(recorded);
    }
  }

  /// Closes a link that is broken. If its TLS has failed, an alert is on its way.
  private void closeBroken(CloseReason reason) {
    if (tls != null && tls.hasFailed()) {
      link.awaitEnd(CloseReason.TLS_FAILED);
    } else {
      link.close(reason);
    }
  }
}
