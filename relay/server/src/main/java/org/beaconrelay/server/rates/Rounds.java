package org.beaconrelay.server.rates;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// The rounds of deficit round robin at one [Share]. A round visits no child: it adds the quantum
/// to one sum, and a child's deficit is that sum less the bytes that it has used. So all children
/// get the same quantum, on whatever shard they are.
///
/// A count of the backlogged children takes the place of the active list. It only sizes the
/// quantum. If it is wrong, the share has bytes left or is overdrawn, and the next round makes up
/// for that.
///
/// **Thread:** any.
final class Rounds {
  /// Less than a tick, so that each tick of a shard finds a new round.
  private static final long ROUND_NS = Throttle.TICK_NS * 4 / 5;

  /// Long enough for each shard to have had a tick.
  private static final long HOLD_NS = 2 * Throttle.TICK_NS;

  private final AtomicLong begunNs;
  private final AtomicLong quantumSumBytes = new AtomicLong();

  /// The children that have had to wait in this round, and in the one before. They are counted anew
  /// in each round, so one that closes or moves need not be removed.
  private final AtomicInteger backlogged = new AtomicInteger();

  private final AtomicLong unmatchedCreditBytes = new AtomicLong();

  private volatile int earlierBacklogged;
  private volatile long heldNs;

  Rounds(long nowNs) {
    this.begunNs = new AtomicLong(nowNs - ROUND_NS);
    this.heldNs = nowNs - HOLD_NS;
  }

  boolean isDue(long nowNs) {
    return nowNs - begunNs.get() >= ROUND_NS && nowNs - heldNs >= HOLD_NS;
  }

  /// Delays the next round, because a child could not use its deficit. With another quantum for
  /// all, the bytes would go to the child that asks first.
  void hold(long nowNs) {
    heldNs = nowNs;
  }

  /// Begins a round, whose quantum divides the available bytes among the backlogged children. Of
  /// several shards, only one succeeds.
  void begin(long availableBytes, long burstBytes, long nowNs) {
    long beforeNs = begunNs.get();
    if (availableBytes <= 0
        || nowNs - beforeNs < ROUND_NS
        || !begunNs.compareAndSet(beforeNs, nowNs)) {
      return;
    }
    int children = Math.max(1, backloggedChildren());
    long partBytes = Math.ceilDiv(availableBytes, children);
    earlierBacklogged = backlogged.getAndSet(0);
    // If many children are in debt for their last grant, small quanta would leave the line idle.
    boolean isNearlyFull = availableBytes >= burstBytes * 3 / 4;
    long quantumBytes = isNearlyFull ? Math.max(partBytes, Throttle.GRANT_BYTES) : partBytes;
    quantumSumBytes.addAndGet(quantumBytes);
    unmatchedCreditBytes.addAndGet(-Math.min(quantumBytes * children, unmatchedCreditBytes.get()));
  }

  /// The sum of the quanta of all rounds.
  long quantumSumBytes() {
    return quantumSumBytes.get();
  }

  /// A number that changes with each round.
  long current() {
    return begunNs.get();
  }

  /// Counts initial credit that a new child has used. Quanta have to match this credit before more
  /// is given. Otherwise children that come and go would keep the share in debt, and no round would
  /// ever begin.
  ///
  /// @param bytes negative to take the count back
  void countCredit(int bytes) {
    unmatchedCreditBytes.addAndGet(bytes);
  }

  long unmatchedCreditBytes() {
    return unmatchedCreditBytes.get();
  }

  void countBacklogged() {
    backlogged.incrementAndGet();
  }

  int backloggedChildren() {
    return Math.max(backlogged.get(), earlierBacklogged);
  }
}
