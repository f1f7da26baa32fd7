package org.beaconrelay.simulation;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.function.LongSupplier;
import org.beaconrelay.protocol.BridgeList;
import org.beaconrelay.protocol.BridgeTag;
import org.jspecify.annotations.Nullable;

/// A link of an endpoint from its dial to the end of its end-to-end handshake.
abstract class SimLink {
  static final long ANSWER_TIMEOUT_MS = 10_000;
  private static final long CONNECT_TIMEOUT_MS = 5_000;

  final SimProcess process;
  final SimRelay relay;
  final Timeline time;

  private final SimCertificate certificate;

  @Nullable TcpEnd tcp;
  @Nullable SimLink counterpart;

  /// Whether the relay has told it to wait behind many other brokers.
  boolean isQueued;

  private boolean isOver;

  SimLink(SimProcess process, SimRelay relay, SimCertificate certificate) {
    this.process = process;
    this.relay = relay;
    this.time = process.time;
    this.certificate = certificate;
    process.links.add(this);
  }

  /// The certificate that this link shows in the handshake.
  SimCertificate certificate() {
    return certificate;
  }

  abstract boolean isBridge();

  /// How long the link waits for a counterpart; 0 for no limit.
  abstract long waitMs();

  /// The tag that the link announces.
  BridgeTag tag() {
    return BridgeTag.NONE;
  }

  /// Whether a relay may pair it with a link of the other role.
  final boolean suits(SimLink other) {
    return (isBridge() ? other : this).tag().equals(BridgeTag.NONE)
        || tag().value() == other.tag().value();
  }

  void onListed(BridgeList list) {}

  void onConnected() {}

  abstract void onWaiting();

  abstract void onPaired();

  /// The link has failed, before or after it was paired.
  abstract void onFailure(IOException problem);

  /// The handshake is done.
  abstract void onSecured(TcpEnd end, long expiresWallMs);

  final void dial() {
    process.world.dials++;
    long roundTripUs = 2 * process.settings.delayUs;
    // The kernel repeats a SYN after 1 s and 3 s.
    long offlineMs = process.offlineUntilMs - time.nowMs();
    if (offlineMs > 3_000) {
      timeOutAfter(CONNECT_TIMEOUT_MS);
      return;
    }
    long lostMs = offlineMs > 1_000 ? 3_000 : offlineMs > 0 ? 1_000 : 0;
    afterUs(
        lostMs * 1_000 + roundTripUs,
        () -> process.stalledUntilMs,
        () -> {
          if (relay.state == SimRelay.State.DOWN) {
            fail(new IOException(relay.name() + ": connection refused"));
            return;
          }
          if (relay.processor.backlog() > SimRelay.MAX_BACKLOG) {
            afterUs(
                CONNECT_TIMEOUT_MS * 1_000, () -> fail(new IOException("connection timed out")));
            return;
          }
          onConnected();
          long handshakeUs =
              Math.max(relay.processor.beginHandshake(), process.processor.beginHandshake());
          if (Math.max(handshakeUs, relay.stalledUntilMs * 1_000 - time.nowUs())
              > ANSWER_TIMEOUT_MS * 1_000) {
            timeOut();
          } else {
            afterUs(roundTripUs * 3 / 2 + handshakeUs, () -> relay.announce(this));
          }
        });
  }

  /// Fails the link unless it gets an answer in time.
  final void timeOut() {
    timeOutAfter(ANSWER_TIMEOUT_MS);
  }

  final void timeOutAfter(long ms) {
    afterUs(
        ms * 1_000, () -> process.stalledUntilMs, () -> fail(new IOException("no answer in time")));
  }

  /// Runs a step later, unless the link is over by then.
  final void afterUs(long us, Runnable step) {
    afterUs(us, this::pausedUntilMs, step);
  }

  private void afterUs(long us, LongSupplier notBeforeMs, Runnable step) {
    time.afterUs(
        us,
        notBeforeMs,
        () -> {
          if (!isOver) {
            step.run();
          }
        });
  }

  /// A step needs the process, its path and the relay.
  private long pausedUntilMs() {
    return Math.max(Math.max(process.stalledUntilMs, process.offlineUntilMs), relay.stalledUntilMs);
  }

  /// Runs a step when a message of the relay has arrived.
  final void receive(Runnable step) {
    afterUs(process.settings.delayUs, step);
  }

  final void fail(IOException problem) {
    if (!isOver) {
      close();
      onFailure(problem);
    }
  }

  /// The bridge begins the handshake. In TLS 1.3 the broker is done after one round trip, and the
  /// bridge half a round trip later.
  void secure() {
    SimLink broker = requireNonNull(counterpart);
    long oneWayUs = 2 * process.settings.delayUs;
    timeOut();
    time.afterUs(
        2 * oneWayUs + process.processor.beginHandshake(),
        () -> Math.max(pausedUntilMs(), broker.pausedUntilMs()),
        () -> {
          if (broker.finishHandshake()) {
            afterUs(oneWayUs, this::finishHandshake);
          } else if (broker.isOver) {
            afterUs(oneWayUs, () -> fail(new IOException("the peer has gone")));
          }
        });
  }

  /// Ends its handshake.
  ///
  /// @return whether it has succeeded
  final boolean finishHandshake() {
    TcpEnd end = requireNonNull(tcp);
    SimCertificate shown = requireNonNull(counterpart).certificate();
    if (isOver || end.isCut()) {
      return false; // its timeout ends it
    }
    if (end.wasReset() || (end.hasFin() && end.readableBytes() == 0) || !process.accepts(shown)) {
      fail(new IOException("the handshake has failed"));
      return false;
    }
    isOver = true;
    process.links.remove(this);
    onSecured(end, SimProcess.wallMsAt(Math.min(certificate().expiresMs(), shown.expiresMs())));
    return true;
  }

  final void close() {
    if (!isOver) {
      isOver = true;
      process.links.remove(this);
      time.afterUs(
          process.settings.delayUs, () -> process.offlineUntilMs, () -> relay.withdraw(this));
      if (tcp != null) {
        tcp.close(false);
      }
    }
  }

  final boolean isOver() {
    return isOver;
  }
}
