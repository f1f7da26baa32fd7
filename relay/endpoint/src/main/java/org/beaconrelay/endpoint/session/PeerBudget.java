package org.beaconrelay.endpoint.session;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Counts what one peer makes this process keep, in all its sessions and tunnels.
///
/// A connection may always hold its *share* of a pool, which shrinks as more connections hold data.
/// It may hold what [SlowStart] allows instead while memory is left. From two thirds of the budget
/// on, memory is *tight* for a peer that holds more than an equal part: its connections get the
/// minimum. Above the budget it is *exhausted*, and they are reset.
///
/// **Thread:** any.
public final class PeerBudget {
  private static final int COPY_ABOVE_CONNECTIONS = 128;

  /// The range of what may wait for the socket of a connection when the pool is empty.
  static final int TIGHT_WINDOW_BYTES = 1 << 12;

  private static final int SMALL_WINDOW_BYTES = 1 << 14;

  /// The n-th connection that holds data may hold a pool divided by this and by n. So 10,000
  /// readers that stand still do not empty the pool: their shares add up to ln(n) / 10.
  private static final int SHARE_DIVISOR = 10;

  /// The range of what a connection may keep for sending when the pool is empty.
  private static final int MIN_SEND_BYTES = 1 << 11;

  private static final int MAX_SEND_BYTES = 1 << 20;

  /// While the pool has room. Smaller reads would cost much processor time.
  private static final int MIN_SEND_SHARE_BYTES = 1 << 13;

  /// Enough for 80 MB/s if the peer is 150 ms away.
  private static final int MAX_POOLED_SEND_BYTES = 12 << 20;

  final MemoryBudget process;

  /// Ranges of connection numbers that the peer has skipped.
  final AtomicInteger gaps = new AtomicInteger();

  private final int maxConnections;
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicLong heldBytes = new AtomicLong();

  /// The connections whose send buffer is not empty.
  private final AtomicInteger senders = new AtomicInteger();

  /// The same for receive buffers.
  private final AtomicInteger receivers = new AtomicInteger();

  /// @param maxConnections that the peer may begin, including refused ones until it confirms that
  public PeerBudget(MemoryBudget process, int maxConnections) {
    this.process = process;
    this.maxConnections = maxConnections;
    process.peers.incrementAndGet();
  }

  /// The peer has gone, so the others get larger parts.
  public void close() {
    process.peers.decrementAndGet();
  }

  // ---- connections

  void countConnections(int change) {
    connections.addAndGet(change);
    process.connections.addAndGet(change);
  }

  public int connections() {
    return connections.get();
  }

  boolean allowsConnection() {
    return connections.get() < maxConnections && !isExhausted();
  }

  /// Whether the process has so many connections that every buffer counts.
  boolean isCrowded() {
    return process.connections() > COPY_ABOVE_CONNECTIONS;
  }

  // ---- bytes

  /// Counts buffers that wait for a socket.
  ///
  /// @param changeBytes negative if they were released
  public void hold(long changeBytes) {
    if (changeBytes != 0) {
      heldBytes.addAndGet(changeBytes);
      process.heldBytes.addAndGet(changeBytes);
    }
  }

  /// Counts the send buffer of a connection, by its old and its new size.
  void holdForSending(int oldBytes, int newBytes) {
    hold((long) newBytes - oldBytes);
    process.sendBytes.addAndGet((long) newBytes - oldBytes);
    int change = Integer.signum(newBytes) - Integer.signum(oldBytes);
    count(change, senders, process.senders, process.sendingPeers);
  }

  /// The same for its receive buffer.
  void holdForReceiving(long oldBytes, long newBytes) {
    if (newBytes != oldBytes) {
      hold(newBytes - oldBytes);
      process.receiveBytes.addAndGet(newBytes - oldBytes);
      int change = Long.signum(newBytes) - Long.signum(oldBytes);
      count(change, receivers, process.receivers, process.receivingPeers);
    }
  }

  /// Counts the connections that hold memory, and the peers that have such connections.
  private static void count(int change, AtomicInteger own, AtomicInteger all, AtomicInteger peers) {
    if (change != 0) {
      all.addAndGet(change);
      int before = own.getAndAdd(change);
      peers.addAndGet(Integer.signum(before + change) - Integer.signum(before));
    }
  }

  boolean holdsMemory() {
    return heldBytes.get() > 0;
  }

  /// Whether the process is out of memory, and this peer holds more than an equal part.
  public boolean isExhausted() {
    return isAbove(process.limitBytes);
  }

  private boolean isAbove(long bytes) {
    return process.heldBytes.get() > bytes && heldBytes.get() * process.peers.get() > bytes;
  }

  /// Whether connections have to slow down, so that the budget is not exhausted.
  public boolean isTight() {
    return isAbove(process.limitBytes / 3 * 2);
  }

  /// Whether a fast reader may hold more than its share.
  ///
  /// @param isMuch whether it has fallen far behind. Such readers leave a reserve to the others.
  public boolean hasSpareMemory(boolean isMuch) {
    return !(isMuch ? isAbove(process.limitBytes / 2) : isTight()) && unusedBytes() > 0;
  }

  /// What the pools may still take. The last sixth of the budget is left to the minimum windows.
  private long unusedBytes() {
    return process.limitBytes / 6 * 5 - process.heldBytes.get();
  }

  private long freeBytes(AtomicLong usedOfPool) {
    return Math.min(process.poolBytes - usedOfPool.get(), unusedBytes());
  }

  /// How large the send buffer of a connection may be, whatever the peer allows it to send.
  ///
  /// @param earnedBytes what it may hold instead of its share, while the pool has room
  long maxSendBytes(int ownBytes, long earnedBytes) {
    if (isExhausted()) {
      return MIN_SEND_BYTES;
    }
    long sharers = sharers(process.sendingPeers, senders, ownBytes);
    long free = freeBytes(process.sendBytes) + ownBytes;
    long share = Math.max(process.poolBytes / SHARE_DIVISOR / sharers, MIN_SEND_SHARE_BYTES);
    long pooled = Math.max(share, earnedBytes);
    return Math.max(
        Math.clamp(process.limitBytes / 16 / sharers, MIN_SEND_BYTES, MAX_SEND_BYTES),
        Math.min(Math.min(pooled, free / 4), MAX_POOLED_SEND_BYTES));
  }

  /// What a pool is divided by: first by peers, so that one does not slow down the others, and then
  /// by this peer's connections. Only those that hold memory count, and the one that asks.
  private static long sharers(AtomicInteger peers, AtomicInteger connections, long ownBytes) {
    int ofPeer = connections.get();
    return (long) Math.max(1, peers.get() + (ofPeer == 0 ? 1 : 0))
        * Math.max(1, ofPeer + (ownBytes == 0 ? 1 : 0));
  }

  /// How much may wait for the socket of a connection, whatever its reader does.
  long receiveShareBytes(long ownBytes) {
    long sharers = sharers(process.receivingPeers, receivers, ownBytes);
    long free = freeBytes(process.receiveBytes) + ownBytes;
    long least = isTight() ? 0 : process.limitBytes / 16 / (process.receivers.get() + 1);
    return Math.max(
        Math.clamp(least, TIGHT_WINDOW_BYTES, SMALL_WINDOW_BYTES),
        Math.min(process.poolBytes / SHARE_DIVISOR / sharers, free / 4));
  }
}
