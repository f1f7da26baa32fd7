package org.beaconrelay.server.rates;

import org.jspecify.annotations.Nullable;

/// A scheduler that divides the bytes of one direction by deficit round robin: the relay's among
/// teams, or a team's among flows. It is limited by a rate of its own, by its deficit at a parent,
/// or by both.
///
/// Children may overdraw a share. So a child can use its deficit even if another shard has taken
/// the share's bytes first, and the debt delays the next round for all children alike.
///
/// **Thread:** any.
public final class Share {
  /// Bulk flows may overdraw a share by this part of its burst, which is one tick. The rest of a
  /// whole burst is a reserve for messages.
  private static final int BULK_OVERDRAFT_DIVISOR = 4;

  final Rounds rounds;

  /// See [Throttle#minGrantBytes(Share, ByteRate)].
  final int minGrantBytes;

  private final @Nullable ByteRate rate;
  private final @Nullable DeficitCounter counter;

  /// At least one of the two limits must be there.
  ///
  /// @param bytesPerSecond 0 = as much as the parent gives
  public Share(@Nullable Share parent, long bytesPerSecond, long nowNs) {
    this.rounds = new Rounds(nowNs);
    this.rate = bytesPerSecond == 0 ? null : new ByteRate(bytesPerSecond, nowNs);
    this.counter = parent == null ? null : new DeficitCounter(parent, nowNs);
    this.minGrantBytes = Throttle.minGrantBytes(parent, rate);
  }

  /// The most bytes that can be available after a pause.
  long burstBytes() {
    return Math.min(
        rate == null ? Long.MAX_VALUE : rate.burstBytes,
        counter == null ? Long.MAX_VALUE : counter.burstBytes());
  }

  /// Negative if it is overdrawn.
  private long availableBytes(long nowNs) {
    return Math.min(
        rate == null ? Long.MAX_VALUE : rate.availableBytes(nowNs),
        counter == null ? Long.MAX_VALUE : counter.deficitBytes(nowNs));
  }

  /// Begins the rounds that are due, from the root down to this share.
  void advance(long nowNs) {
    if (counter != null) {
      counter.parent.advance(nowNs);
    }
    if (rounds.isDue(nowNs)) {
      rounds.begin(availableBytes(nowNs), burstBytes(), nowNs);
    }
  }

  /// The bytes that a child with a positive deficit may take from this share and the shares above
  /// it; 0 or less if there are none.
  long roomBytes(boolean withReserve, long nowNs) {
    long overdraftBytes = withReserve ? burstBytes() : burstBytes() / BULK_OVERDRAFT_DIVISOR;
    return Math.min(
        availableBytes(nowNs) + overdraftBytes,
        counter == null ? Long.MAX_VALUE : counter.parent.roomBytes(withReserve, nowNs));
  }

  void take(int bytes, long nowNs) {
    if (rate != null) {
      rate.take(bytes, nowNs);
    }
    if (counter != null) {
      counter.take(bytes, nowNs);
    }
  }

  /// A child with a positive deficit has found no [room][#roomBytes]. Holds the round here, and at
  /// each parent that has no room either.
  void onNoRoom(long nowNs) {
    rounds.hold(nowNs);
    if (counter != null && counter.parent.roomBytes(false, nowNs) <= 0) {
      counter.parent.onNoRoom(nowNs);
    }
  }

  /// A child has to wait. Then this share is backlogged at its parent too, unless only its own rate
  /// holds it back: it would then shrink the other children's quanta without using its own.
  void onChildWaits(long nowNs) {
    if (counter != null
        && (rate == null
            || counter.deficitBytes(nowNs) <= rate.availableBytes(nowNs)
            || counter.parent.roomBytes(false, nowNs) <= 0)) {
      counter.onWaits(nowNs);
    }
  }
}
