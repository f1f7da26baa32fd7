package org.beaconrelay.server.rates;

import org.jspecify.annotations.Nullable;

/// The bytes of one direction that several children divide: the relay's among teams, or a team's
/// among flows. It is limited by a rate of its own, by its claim on a parent, or by both.
///
/// Children may overdraw a share. Credit is then never left waiting for bytes that another shard
/// has taken first, and the debt holds back the next round for all of them alike.
///
/// **Thread:** any.
public final class Share {
  /// Bulk flows may overdraw a share by this part of its window, which is one tick. The rest of a
  /// whole window is a reserve for messages.
  private static final int BULK_OVERDRAFT_DIVISOR = 4;

  final Rounds rounds;

  /// See [Throttle#minGrantBytes(Share, ByteRate)].
  final int minGrantBytes;

  private final @Nullable ByteRate rate;
  private final @Nullable DeficitCounter claim;

  /// At least one of the two limits must be there.
  ///
  /// @param bytesPerSecond 0 = as much as the parent gives
  public Share(@Nullable Share parent, long bytesPerSecond, long nowNs) {
    this.rounds = new Rounds(nowNs);
    this.rate = bytesPerSecond == 0 ? null : new ByteRate(bytesPerSecond, nowNs);
    this.claim = parent == null ? null : new DeficitCounter(parent, nowNs);
    this.minGrantBytes = Throttle.minGrantBytes(parent, rate);
  }

  /// The most that can be available.
  long windowBytes() {
    return Math.min(
        rate == null ? Long.MAX_VALUE : rate.burstBytes,
        claim == null ? Long.MAX_VALUE : claim.windowBytes());
  }

  /// Negative if it is overdrawn.
  private long availableBytes(long nowNs) {
    return Math.min(
        rate == null ? Long.MAX_VALUE : rate.availableBytes(nowNs),
        claim == null ? Long.MAX_VALUE : claim.creditBytes(nowNs));
  }

  /// Begins the rounds that are due, from the root down to this share.
  void advance(long nowNs) {
    if (claim != null) {
      claim.parent.advance(nowNs);
    }
    if (rounds.isDue(nowNs)) {
      rounds.begin(availableBytes(nowNs), windowBytes(), nowNs);
    }
  }

  /// What a child with credit may take from this share and from those above it; 0 or less if
  /// nothing.
  long roomBytes(boolean withReserve, long nowNs) {
    long overdraftBytes = withReserve ? windowBytes() : windowBytes() / BULK_OVERDRAFT_DIVISOR;
    return Math.min(
        availableBytes(nowNs) + overdraftBytes,
        claim == null ? Long.MAX_VALUE : claim.parent.roomBytes(withReserve, nowNs));
  }

  void take(int bytes, long nowNs) {
    if (rate != null) {
      rate.take(bytes, nowNs);
    }
    if (claim != null) {
      claim.take(bytes, nowNs);
    }
  }

  /// A child with credit has found no [room][#roomBytes].
  void onNoRoom(long nowNs) {
    rounds.hold(nowNs);
    if (claim != null && claim.parent.roomBytes(false, nowNs) <= 0) {
      claim.parent.onNoRoom(nowNs);
    }
  }

  /// A child has to wait. Then this share is busy at its parent too, unless its own rate is what
  /// holds it back.
  void onChildWaits(long nowNs) {
    if (claim != null
        && (rate == null
            || claim.creditBytes(nowNs) <= rate.availableBytes(nowNs)
            || claim.parent.roomBytes(false, nowNs) <= 0)) {
      claim.onWaits(nowNs);
    }
  }
}
