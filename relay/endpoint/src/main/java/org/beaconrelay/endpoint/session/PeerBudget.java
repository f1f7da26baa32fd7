package org.beaconrelay.endpoint.session;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Counts what one peer makes this process keep, in all its sessions and tunnels.
///
/// **Thread:** any.
public final class PeerBudget {
  private static final int COPY_ABOVE_CONNECTIONS = 128;
  private static final int MAX_BASE_WINDOW_BYTES = 1 << 16;
  private static final int TIGHT_WINDOW_BYTES = 1 << 12;

  /// The range of what a connection may keep for sending when the pool is empty.
  private static final int MIN_SEND_BYTES = 1 << 11;

  private static final int MAX_SEND_BYTES = 1 << 20;

  /// More than the largest window, because buffers are not always full.
  private static final int MAX_POOLED_SEND_BYTES = 12 << 20;

  final MemoryBudget process;

  /// Ranges of connection numbers that the peer has skipped.
  final AtomicInteger gaps = new AtomicInteger();

  private final int maxConnections;
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicLong heldBytes = new AtomicLong();

  /// The connections whose send buffer is not empty.
  private final AtomicInteger senders = new AtomicInteger();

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

  /// An equal part for each connection of the process.
  int partOf(int totalBytes) {
    return totalBytes / Math.max(1, process.connections());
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
    if (change != 0) {
      int before = senders.getAndAdd(change);
      process.sendingPeers.addAndGet(Integer.signum(before + change) - Integer.signum(before));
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
  boolean isTight() {
    return isAbove(process.limitBytes / 3 * 2);
  }

  /// How large the send buffer of a connection may be, whatever the peer allows it to send.
  long maxSendBytes(int ownBytes) {
    if (isExhausted()) {
      return MIN_SEND_BYTES;
    }
    // By peers first, so that one which empties the pool does not slow down the others.
    long part =
        process.limitBytes
            / 16
            / Math.max(1, process.sendingPeers.get())
            / Math.max(1, senders.get());
    long free = process.poolBytes - process.sendBytes.get() + ownBytes;
    return Math.max(
        Math.clamp(part, MIN_SEND_BYTES, MAX_SEND_BYTES),
        Math.min(free / 4, MAX_POOLED_SEND_BYTES));
  }

  /// The receive window that a connection has without borrowing.
  int baseWindowBytes() {
    long part = process.limitBytes / 8 / Math.max(1, process.connections());
    return isTight()
        ? TIGHT_WINDOW_BYTES
        : Math.clamp(part, ReceiveWindow.FIRST_BYTES, MAX_BASE_WINDOW_BYTES);
  }
}
