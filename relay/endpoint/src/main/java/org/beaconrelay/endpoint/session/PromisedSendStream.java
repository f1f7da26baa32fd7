package org.beaconrelay.endpoint.session;

/// The [SendStream] of `beacon-tunnel/2`, whose peer keeps all data up to its limit.
///
/// **Thread:** the loop of its session.
final class PromisedSendStream extends SendStream {
  PromisedSendStream(PeerBudget budget, long firstOffset) {
    super(budget, firstOffset, PromisedWindow.FIRST_BYTES);
  }

  @Override
  void setLimit(long offset, long nowMs) {
    super.setLimit(Math.max(limit(), offset), nowMs);
  }

  /// The peer drops nothing, so its limit is proof enough.
  @Override
  long earnedBytes() {
    return Long.MAX_VALUE;
  }

  /// Data beyond the limit would hold back the reset for as long as the reader stands still.
  @Override
  long resetOffset() {
    return Math.min(written(), limit());
  }

  /// This version has no ABORTING.
  @Override
  boolean hasToAnnounceReset() {
    return false;
  }
}
