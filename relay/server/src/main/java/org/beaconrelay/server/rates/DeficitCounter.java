package org.beaconrelay.server.rates;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// The credit that one child has at a [Share]. Each round adds to it. Unused credit is kept only up
/// to a *window*, the child's part of the parent's burst. So a child that sends little always has
/// credit, and a pause earns no long burst.
///
/// A new child begins with a full window if nobody waits. Otherwise it gets at most a *gift*:
/// credit for one message, so that this need not wait for a round.
///
/// **Thread:** any.
final class DeficitCounter {
  /// The least window, so that a message passes at once however many children are busy. It is the
  /// most that a TLS record carries.
  static final int MESSAGE_BYTES = 16 << 10;

  /// More than a child can overdraw, its last grant included.
  private static final int MAX_DEBT_WINDOWS = 2;

  /// At a low rate, a window has no room for the first messages of a few new children.
  private static final int SPARE_GIFT_BYTES = 4 * MESSAGE_BYTES;

  /// A waiting child keeps so many windows of credit, because a busy shard can serve it late. With
  /// only one, it would lose credit to teams that have more pairs, and so are served more often.
  private static final int WAITING_WINDOWS = 4;

  /// A child counts as waiting for so long after it last got nothing.
  private static final long WAITING_NS = WAITING_WINDOWS * ByteRate.BURST_NS;

  final Share parent;

  /// On the scale of [Rounds#levelBytes].
  private final AtomicLong usedBytes;

  /// The last round that has counted this child as busy, so that none counts it twice.
  private final AtomicLong busyRound;

  /// When it last had to wait. That decides how much credit it keeps.
  private volatile long waitedNs;

  /// 0 if it got no gift. See [Rounds#countGift].
  private final int giftBytes;

  /// The unused part of the gift. -1 after the first wait, which ends the count of the gift.
  private final AtomicInteger giftLeftBytes;

  DeficitCounter(Share parent, long nowNs) {
    this.parent = parent;
    this.waitedNs = nowNs - WAITING_NS;
    Rounds rounds = parent.rounds;
    // Where others wait, to come and go must not earn more than to stay.
    boolean isContended = rounds.busyChildren() > 0;
    boolean getsGift =
        isContended && rounds.unmatchedGiftBytes() < parent.windowBytes() + SPARE_GIFT_BYTES;
    this.giftBytes = getsGift ? (int) Math.min(MESSAGE_BYTES, windowBytes()) : 0;
    this.giftLeftBytes = new AtomicInteger(giftBytes);
    long firstCreditBytes = isContended ? giftBytes : windowBytes();
    this.usedBytes = new AtomicLong(rounds.levelBytes() - firstCreditBytes);
    this.busyRound = new AtomicLong(rounds.current() - 1);
  }

  /// An equal part of the parent's window.
  long windowBytes() {
    long wholeBytes = parent.windowBytes();
    long partBytes = wholeBytes / Math.max(1, parent.rounds.busyChildren());
    return Math.max(partBytes, Math.min(wholeBytes, MESSAGE_BYTES));
  }

  private boolean isWaiting(long nowNs) {
    return nowNs - waitedNs < WAITING_NS;
  }

  private long mostCreditBytes(long windowBytes, long nowNs) {
    return isWaiting(nowNs) ? WAITING_WINDOWS * windowBytes : windowBytes;
  }

  /// Negative in debt.
  long creditBytes(long nowNs) {
    long windowBytes = windowBytes();
    long levelBytes = parent.rounds.levelBytes();
    long used = usedBytes.get();
    // A debt from a time with fewer busy children would take minutes to repay.
    long mostUsedBytes = levelBytes + MAX_DEBT_WINDOWS * windowBytes;
    if (used > mostUsedBytes) {
      usedBytes.compareAndSet(used, mostUsedBytes);
    }
    return Math.min(levelBytes - used, mostCreditBytes(windowBytes, nowNs));
  }

  /// Drops the credit that is too much, and then subtracts bytes.
  private void use(int bytes, long nowNs) {
    long leastUsedBytes = parent.rounds.levelBytes() - mostCreditBytes(windowBytes(), nowNs);
    long before = usedBytes.get();
    while (!usedBytes.compareAndSet(before, Math.max(before, leastUsedBytes) + bytes)) {
      before = usedBytes.get();
    }
  }

  void take(int bytes, long nowNs) {
    use(bytes, nowNs);
    int left = giftLeftBytes.get();
    if (left > 0 && giftLeftBytes.compareAndSet(left, Math.max(0, left - bytes))) {
      parent.rounds.countGift(Math.min(left, bytes));
    }
    parent.take(bytes, nowNs);
  }

  /// The child wants more than it gets.
  void onWaits(long nowNs) {
    long round = parent.rounds.current();
    if (busyRound.get() != round && busyRound.getAndSet(round) != round) {
      parent.rounds.countBusy();
    }
    if (!isWaiting(nowNs)) {
      use(0, nowNs); // its pause has earned only one window
    }
    waitedNs = nowNs;
    // Rounds now pay for this child. Its gift leaves their count, so that new children get one.
    int left = giftLeftBytes.get();
    if (left >= 0 && giftLeftBytes.compareAndSet(left, -1)) {
      parent.rounds.countGift(left - giftBytes);
    }
    parent.onChildWaits(nowNs);
  }
}
