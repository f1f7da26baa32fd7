package org.beaconrelay.server.rates;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// The deficit counter of deficit round robin: the bytes that a [Share] owes one child. Each round
/// adds a quantum, and each read subtracts its bytes. An idle child's deficit grows only up to its
/// *burst*, an equal part of the parent's. So a child that sends little never waits, and a long
/// pause earns no more than a short one.
///
/// A new child begins with a full burst if no child is backlogged. Otherwise it gets at most an
/// *initial credit* for one message, so that the message need not wait for a round.
///
/// **Thread:** any.
final class DeficitCounter {
  /// The least burst, so that a message passes at once however many children are backlogged. It is
  /// the most that a TLS record carries.
  static final int MESSAGE_BYTES = 16 << 10;

  /// More than a child can overdraw, its last grant included.
  private static final int MAX_DEBT_BURSTS = 2;

  /// At a low rate, a burst has no room for the first messages of a few new children.
  private static final int SPARE_CREDIT_BYTES = 4 * MESSAGE_BYTES;

  /// A backlogged child keeps a deficit of so many bursts, because a loaded shard can serve it
  /// late. With only one, it would lose quanta to teams that have more pairs, and so are served
  /// more often.
  private static final int BACKLOGGED_BURSTS = 4;

  /// A child counts as backlogged for so long after it last got nothing.
  private static final long BACKLOGGED_NS = BACKLOGGED_BURSTS * ByteRate.BURST_NS;

  final Share parent;

  /// On the scale of [Rounds#quantumSumBytes].
  private final AtomicLong usedBytes;

  /// The last round that has counted this child as backlogged, so that none counts it twice.
  private final AtomicLong backloggedRound;

  /// The time at which the child last had to wait.
  private volatile long waitedNs;

  /// The initial credit; 0 if the child got none. See [Rounds#countCredit].
  private final int creditBytes;

  /// The unused part of the initial credit. -1 after the first wait, which ends its count.
  private final AtomicInteger creditLeftBytes;

  DeficitCounter(Share parent, long nowNs) {
    this.parent = parent;
    this.waitedNs = nowNs - BACKLOGGED_NS;
    Rounds rounds = parent.rounds;
    // Beside backlogged children, a child must not gain by closing and opening again.
    boolean isContended = rounds.backloggedChildren() > 0;
    boolean getsCredit =
        isContended && rounds.unmatchedCreditBytes() < parent.burstBytes() + SPARE_CREDIT_BYTES;
    this.creditBytes = getsCredit ? (int) Math.min(MESSAGE_BYTES, burstBytes()) : 0;
    this.creditLeftBytes = new AtomicInteger(creditBytes);
    long firstDeficitBytes = isContended ? creditBytes : burstBytes();
    this.usedBytes = new AtomicLong(rounds.quantumSumBytes() - firstDeficitBytes);
    this.backloggedRound = new AtomicLong(rounds.current() - 1);
  }

  /// An equal part of the parent's burst.
  long burstBytes() {
    long wholeBytes = parent.burstBytes();
    long partBytes = wholeBytes / Math.max(1, parent.rounds.backloggedChildren());
    return Math.max(partBytes, Math.min(wholeBytes, MESSAGE_BYTES));
  }

  private boolean isBacklogged(long nowNs) {
    return nowNs - waitedNs < BACKLOGGED_NS;
  }

  private long maxDeficitBytes(long burstBytes, long nowNs) {
    return isBacklogged(nowNs) ? BACKLOGGED_BURSTS * burstBytes : burstBytes;
  }

  /// Negative if the child is in debt.
  long deficitBytes(long nowNs) {
    long burstBytes = burstBytes();
    long quantumSumBytes = parent.rounds.quantumSumBytes();
    long used = usedBytes.get();
    // A debt from a time with fewer backlogged children would take minutes to repay.
    long mostUsedBytes = quantumSumBytes + MAX_DEBT_BURSTS * burstBytes;
    if (used > mostUsedBytes) {
      usedBytes.compareAndSet(used, mostUsedBytes);
    }
    return Math.min(quantumSumBytes - used, maxDeficitBytes(burstBytes, nowNs));
  }

  /// Cuts the deficit to its maximum, and then subtracts bytes.
  private void use(int bytes, long nowNs) {
    long leastUsedBytes = parent.rounds.quantumSumBytes() - maxDeficitBytes(burstBytes(), nowNs);
    long before = usedBytes.get();
    while (!usedBytes.compareAndSet(before, Math.max(before, leastUsedBytes) + bytes)) {
      before = usedBytes.get();
    }
  }

  void take(int bytes, long nowNs) {
    use(bytes, nowNs);
    int left = creditLeftBytes.get();
    if (left > 0 && creditLeftBytes.compareAndSet(left, Math.max(0, left - bytes))) {
      parent.rounds.countCredit(Math.min(left, bytes));
    }
    parent.take(bytes, nowNs);
  }

  /// Marks the child as backlogged: it has asked for bytes, and got none.
  void onWaits(long nowNs) {
    long round = parent.rounds.current();
    if (backloggedRound.get() != round && backloggedRound.getAndSet(round) != round) {
      parent.rounds.countBacklogged();
    }
    if (!isBacklogged(nowNs)) {
      use(0, nowNs); // its pause has earned only one burst
    }
    waitedNs = nowNs;
    // From now on, this child depends on its quanta. Its initial credit no longer counts, so that
    // new children can get one.
    int left = creditLeftBytes.get();
    if (left >= 0 && creditLeftBytes.compareAndSet(left, -1)) {
      parent.rounds.countCredit(left - creditBytes);
    }
    parent.onChildWaits(nowNs);
  }
}
