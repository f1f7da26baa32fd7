package org.beaconrelay.server.link;

import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.linux.Errno;
import org.jspecify.annotations.Nullable;

/// The last phase of a link that gets no counterpart. The relay has sent REJECTED or a list of
/// bridges, and half-closed the link. It discards what arrives until the endpoint closes the link
/// too, or a second has passed: a reset would destroy the frame (docs/protocol.md, section 4).
final class Rejection implements Phase {
  /// The maximum number of bytes discarded per wake-up.
  static final long DISCARD_BYTES = 1 << 20;

  private static final long LIMIT_NS = 1_000_000_000L;

  private final Link link;
  private final ShardIo io;
  private final CloseReason recorded;
  private final @Nullable Role role;
  private final @Nullable InfoHash infoHash;
  private boolean continuesAfterPoll;

  /// @param recorded the close reason for the operator
  /// @param before the phase that ends with the rejection
  Rejection(Link link, ShardIo io, CloseReason recorded, @Nullable Phase before) {
    this.link = link;
    this.io = io;
    this.recorded = recorded;
    this.role = before == null ? null : before.role();
    this.infoHash = before == null ? null : before.infoHash();
  }

  void start() {
    if (io.syscalls().shutdownWrite(link.fd()) < 0) {
      link.close(recorded);
      return;
    }
    link.schedule(LIMIT_NS);
    link.startWatching();
    discard();
  }

  @Override
  public void onReady(int readiness) {
    if (!continuesAfterPoll) {
      discard();
    }
  }

  private void discard() {
    long discardedBytes = 0;
    long result;
    do {
      result = io.syscalls().discard(link.fd(), DISCARD_BYTES);
      discardedBytes += result;
    } while (result > 0 && discardedBytes < DISCARD_BYTES);
    if (result > 0) {
      continuesAfterPoll = true;
      io.loop().executeAfterPoll(this::discardMore); // no event reports what is there already
    } else if (result != -Errno.EAGAIN) {
      link.close(recorded);
    }
  }

  private void discardMore() {
    continuesAfterPoll = false;
    if (link.phase() == this) {
      discard();
    }
  }

  @Override
  public void onDeadline() {
    link.close(recorded);
  }

  @Override
  public void abort(CloseReason reason) {
    link.close(recorded);
  }

  @Override
  public @Nullable Role role() {
    return role;
  }

  @Override
  public @Nullable InfoHash infoHash() {
    return infoHash;
  }
}
