package org.beaconrelay.machines.session;

import java.util.concurrent.atomic.AtomicInteger;

/// The memory account of one send or receive buffer. It charges the buffer's bytes to the
/// [PeerBudget] of the other endpoint and to the [MemoryBudget] of the process, and computes the
/// buffer's *share*: how much it may hold even if its reader stalls.
///
/// The memory for all send buffers, or for all receive buffers, is a *pool*. It is *uncontended*
/// while half of it is free. The share is then large, however many connections there are. Otherwise
/// it shrinks with the number of buffers that hold data. A buffer is *unstarted* until its reader
/// has consumed a byte. Such buffers count separately, so that connections which wait at a full
/// bridge do not shrink the shares of the open ones.
///
/// **Thread:** that of its session.
final class BufferAccount {
  /// The largest share is the pool divided by this. A smaller share slows new transfers on long
  /// paths. With a larger one, very few stalled readers make the pool contended.
  private static final int FULL_SHARE_DIVISOR = 10;

  /// With n buffers that hold data, a share is at least the pool divided by this and by n. These
  /// shares add up to ln(n) / 16 of the pool, so 3,000 stalled readers take half of it.
  private static final int SHARE_DIVISOR = 16;

  private final PeerBudget peer;
  private final MemoryBudget process;
  private final PoolUsage pool;
  private final AtomicInteger holdersOfPeer;
  private long bytes;
  private boolean hasStarted;

  BufferAccount(PeerBudget peer, PoolUsage pool, AtomicInteger holdersOfPeer) {
    this.peer = peer;
    this.process = peer.process;
    this.pool = pool;
    this.holdersOfPeer = holdersOfPeer;
  }

  long bytes() {
    return bytes;
  }

  void set(long newBytes) {
    long changeBytes = newBytes - bytes;
    if (changeBytes == 0) {
      return;
    }
    peer.hold(changeBytes);
    pool.bytes.addAndGet(changeBytes);
    if (!hasStarted) {
      pool.unstartedBytes.addAndGet(changeBytes);
    }
    countHolders(Long.signum(newBytes) - Long.signum(bytes));
    bytes = newBytes;
  }

  private void countHolders(int change) {
    if (change != 0) {
      pool.holders.addAndGet(change);
      int before = holdersOfPeer.getAndAdd(change);
      pool.peers.addAndGet(Integer.signum(before + change) - Integer.signum(before));
    }
  }

  /// The peer has acknowledged data, or the socket has consumed some.
  void onProgress() {
    if (!hasStarted) {
      hasStarted = true;
      pool.unstartedBytes.addAndGet(-bytes);
    }
  }

  /// Whether there is so much memory that the number of connections does not matter.
  boolean isUncontended() {
    return uncontendedBytes() > 0;
  }

  /// How much of the first half of the pool the other buffers have left. Unstarted buffers count
  /// only against each other, and together get at most a quarter of the pool.
  private long uncontendedBytes() {
    long unstarted = pool.unstartedBytes.get();
    long ofHalf = process.poolBytes / 2 - (pool.bytes.get() - unstarted);
    return hasStarted
        ? ofHalf + bytes
        : Math.min(ofHalf, process.poolBytes / 4 - unstarted + bytes);
  }

  /// How much the buffer may hold even if its reader stalls. [#maxBytes] applies too.
  long shareBytes() {
    return Math.max(
        Math.min(process.poolBytes / FULL_SHARE_DIVISOR, uncontendedBytes() / 2),
        process.poolBytes / SHARE_DIVISOR / sharers());
  }

  /// A quarter of the pool's free memory, so that some is always left for others. It can be
  /// negative.
  long maxBytes() {
    return (process.freeBytes(pool.bytes.get()) + bytes) / 4;
  }

  /// The divisor for a fair share: the number of peers, so that one cannot slow down the others,
  /// times this peer's buffers. It counts only this buffer and those that hold data.
  long sharers() {
    int ofPeer = holdersOfPeer.get();
    return (long) Math.max(1, pool.peers.get() + (ofPeer == 0 ? 1 : 0))
        * Math.max(1, ofPeer + (bytes == 0 ? 1 : 0));
  }

  /// Divides an amount equally among all buffers of the pool that hold data.
  long equalPart(long totalBytes) {
    return totalBytes / Math.max(1, pool.holders.get());
  }
}
