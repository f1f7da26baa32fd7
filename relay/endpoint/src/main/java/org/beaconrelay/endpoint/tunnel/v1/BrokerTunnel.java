package org.beaconrelay.endpoint.tunnel.v1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.tunnel.Call;
import org.beaconrelay.endpoint.tunnel.DeniedException;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.endpoint.tunnel.SingleTunnel;
import org.beaconrelay.endpoint.tunnel.shared.SecuredLink;
import org.jspecify.annotations.Nullable;

/// The broker's end of a tunnel.
public final class BrokerTunnel extends Tunnel implements SingleTunnel {
  /// After a connection that has sent more, the tunnel is used again only when the bridge has
  /// processed everything: a service that reads slowly must not delay the next caller.
  private static final long MAX_UNCHECKED_BYTES = 1 << 16;

  /// A caller that has sent more waits until the bridge answers a PING.
  private static final int MAX_KEPT_BYTES = 1 << 16;

  private static final int MAX_MISSED_CHECKS = 2;

  /// Proxies and load balancers on the way cut connections that are quiet, some after 20 s.
  private static final int MAX_QUIET_CHECKS = 2;

  /// Receives the events of a tunnel.
  public interface Owner {
    /// What to ask of a bridge with this offer.
    default OpenRequest requestFor(Call call, ServiceOffer offer) {
      return call.request();
    }

    /// The tunnel can carry the next connection.
    void onIdle(BrokerTunnel tunnel);

    /// The bridge has not started this call.
    void onNotStarted(Call call);

    /// The bridge has refused a call.
    void onRefused(RefuseReason reason);

    /// A call has failed.
    void onProblem(String problem);

    /// The tunnel has ended.
    void onEnd(BrokerTunnel tunnel);
  }

  private final SecuredLink link;
  private final Owner owner;
  private @Nullable Call call;

  /// Whether the bridge has started the connection. Until then, `kept` has what the caller has
  /// sent: if the tunnel closes first, another one gets it.
  private boolean started;

  private final Queue<ByteBuf> kept = new ArrayDeque<>();
  private int keptBytes;

  /// Counted like [#receivedBytes].
  private long sentBytes;

  private boolean pinged;
  private int missedChecks;
  private int quietChecks;
  private boolean answered;
  private boolean unchecked;
  private final CompletableFuture<ServiceOffer> offer = new CompletableFuture<>();
  private final CompletableFuture<byte[]> certificates = new CompletableFuture<>();

  public BrokerTunnel(SecuredLink link, Owner owner) {
    super(link.socket());
    this.link = link;
    this.owner = owner;
  }

  /// Completes when the bridge has accepted the broker, and fails if the tunnel ends before. In TLS
  /// 1.3 the client finishes the handshake first, so only a frame of the bridge tells.
  public CompletableFuture<ServiceOffer> offer() {
    return offer;
  }

  /// Asks the bridge for certificates, once. Any thread.
  ///
  /// @param request see [FrameType#CERTIFY]
  /// @return fails with a [DeniedException] if the bridge refuses
  public CompletableFuture<byte[]> certify(byte[] request) {
    send(FrameType.CERTIFY, request);
    return certificates.exceptionallyCompose(why -> CompletableFuture.failedFuture(explain(why)));
  }

  private static IOException explain(Throwable why) {
    return why instanceof DeniedException denied
        ? denied
        : new IOException("the request got no answer: " + ErrorText.of(why), why);
  }

  @Override
  public void begin(Call next) {
    next.socket().socket().moveTo(socket().loop(), () -> open(next));
  }

  private void open(Call next) {
    if (!next.socket().socket().isOpen()) {
      owner.onIdle(this); // the caller has gone
      return;
    }
    if (!link.isCertified()) {
      close();
    }
    if (closing || !socket().isOpen()) {
      owner.onNotStarted(next);
      return;
    }
    call = next;
    started = false;
    sentBytes = 0;
    answered = false;
    int number = state.open();
    use();
    side = next.socket();
    byte[] request = owner.requestFor(next, offer.getNow(ServiceOffer.NONE)).toBytes();
    write(header(FrameType.OPEN, request.length, number).writeBytes(request));
    next.socket().attach(this);
    socket().loop().schedule(Timeouts.FIRST_BYTES, this::flushTunnel);
  }

  // ---- the caller

  @Override
  public void sendData(ByteBuf data) {
    LocalSocket from = side;
    if (from != null) {
      sentBytes += data.readableBytes();
      if (!started) {
        keptBytes += data.readableBytes();
        kept.add(data.retainedDuplicate());
      }
    }
    super.sendData(data);
    if (from != null && creditBytes() == 0) {
      from.setCredit(0);
      pinged = true; // also if a PING of an earlier call is unanswered
      send(FrameType.PING, state.number());
    }
  }

  @Override
  public void sendEnd() {
    sentBytes++;
    super.sendEnd();
  }

  @Override
  public int creditBytes() {
    return keptBytes < MAX_KEPT_BYTES ? LocalSocket.UNLIMITED : 0;
  }

  // ---- the bridge

  @Override
  void onOther(FrameType type, ByteBuf payload) throws ProtocolException {
    switch (type) {
      case SERVICES -> offer.complete(ServiceOffer.read(payload));
      case CERTIFICATES -> certificates.complete(ByteBufUtil.getBytes(payload));
      case DENIED -> fail(new DeniedException("this broker", DenyReason.of(firstByte(payload))));
      case REFUSED -> {
        RefuseReason reason = RefuseReason.of(firstByte(payload));
        start();
        owner.onRefused(reason);
        onReset();
      }
      default ->
          throw new ProtocolException(
              "the bridge sent %s, which only a broker sends".formatted(type));
    }
  }

  private static int firstByte(ByteBuf payload) {
    return payload.isReadable() ? payload.readByte() : 0;
  }

  @Override
  void onAnswer() {
    answered = true;
    start();
  }

  /// The bridge has started the connection, so it must not be started again.
  private void start() {
    if (call != null && !started) {
      started = true;
      forgetKept();
      call.socket().setCredit(socket().isWritable() ? LocalSocket.UNLIMITED : 0);
    }
  }

  private void forgetKept() {
    kept.forEach(ByteBuf::release);
    kept.clear();
    keptBytes = 0;
  }

  @Override
  void onPong(int number) {
    pinged = false;
    missedChecks = 0;
    if (number == state.number()) {
      start();
      if (unchecked) {
        unchecked = false;
        owner.onIdle(this);
      }
    }
  }

  @Override
  void onClose(int lastNumber, long arrivedBytes) {
    closing = true;
    Call current = call;
    if (current != null && lastNumber < state.number()) {
      call = null;
      current.socket().setCredit(0); // until another tunnel takes what it sends
      disconnect();
      current.socket().takeBack(kept);
      keptBytes = 0;
      socket().close();
      owner.onNotStarted(current);
    } else if (current != null && arrivedBytes != EVERYTHING) {
      if (arrivedBytes < sentBytes) {
        reset(); // a part of the request is lost
      } else {
        current.socket().closeAfterAnswer();
      }
    }
    endIfClosing();
  }

  // ---- the end of a connection, and of the tunnel

  /// The bridge never half-closes a tunnel.
  @Override
  public void onInputEnd() {
    if (state.isIdle() && closing) {
      socket().close();
    } else {
      fail(new EOFException("the peer closed the link"));
    }
  }

  @Override
  void onIdle() {
    forgetCall();
    if (closing) {
      endIfClosing();
    } else if (sentBytes > MAX_UNCHECKED_BYTES) {
      unchecked = true;
      pinged = true;
      send(FrameType.PING, state.number());
      flushTunnel();
    } else {
      owner.onIdle(this);
    }
  }

  private void forgetCall() {
    call = null;
    forgetKept();
  }

  /// Checks a tunnel that is idle, or whose bridge has not answered the current call yet. It ends
  /// if the bridge is silent for two checks. Any thread.
  @Override
  public void check() {
    if (link.isExpiring()) {
      retire();
    }
    execute(
        () -> {
          if (!state.isIdle() && (call == null || started)) {
            keepAlive();
          } else if (!pinged) {
            pinged = true;
            send(FrameType.PING, state.number());
            flushTunnel();
          } else if (++missedChecks >= MAX_MISSED_CHECKS) {
            reset();
          }
        });
  }

  /// Sends something if the current connection is quiet. The bridge answers only if its service
  /// reads, so TCP has to detect a dead peer.
  private void keepAlive() {
    quietChecks = active ? 0 : quietChecks + 1;
    active = false;
    if (quietChecks >= MAX_QUIET_CHECKS) {
      quietChecks = 0;
      send(FrameType.PING, state.number());
      flushTunnel();
    }
  }

  @Override
  void endIfClosing() {
    if (closing && state.isIdle()) {
      afterLastData(socket()::close);
    }
  }

  @Override
  void onEnd() {
    Throwable problem = failure();
    Throwable why = problem == null ? new EOFException("the bridge closed the tunnel") : problem;
    offer.completeExceptionally(why);
    certificates.completeExceptionally(why);
    if (call != null && !answered) {
      owner.onProblem("a connection ended before the service sent anything. See the bridge's log.");
    }
    forgetCall();
    owner.onEnd(this);
  }
}
