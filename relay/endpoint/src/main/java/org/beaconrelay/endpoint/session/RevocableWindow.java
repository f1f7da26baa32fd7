package org.beaconrelay.endpoint.session;

/// The window of `beacon-tunnel/3`. It reserves no memory, so an idle connection costs nothing, and
/// a new one can begin with a large window. That is safe because the limit can fall again, and
/// because data for which there is no room is dropped: the sender still has it
/// (docs/decisions/0035).
///
/// The window is the connection's share of the budget. A reader that keeps up earns more.
///
/// **Thread:** that of its session.
final class RevocableWindow implements ReceiveWindow {
  /// How far a new connection may send before the peer has answered.
  static final int FIRST_BYTES = 1 << 18;

  /// The kernel takes about this much for a reader that stands still, so it proves nothing.
  static final int UNPROVED_BYTES = 1 << 18;

  /// The kernel takes at least this much for a new socket, so it needs no share.
  private static final int KERNEL_BYTES = 1 << 17;

  /// More than a sender keeps for one connection.
  private static final int MAX_BYTES = 1 << 24;

  private final PeerBudget budget;
  private final ReceiveBuffer buffer;
  private final long firstOffset;
  private long limit;

  /// What the socket had taken when data was last dropped.
  private long takenAtDrop;

  private boolean hasDropped;

  RevocableWindow(PeerBudget budget, ReceiveBuffer buffer, long firstOffset) {
    this.budget = budget;
    this.buffer = buffer;
    this.firstOffset = firstOffset;
    this.limit = firstOffset + FIRST_BYTES;
    this.takenAtDrop = firstOffset;
  }

  private long shareBytes() {
    return Math.min(budget.receiveShareBytes(buffer.heldBytes()), MAX_BYTES);
  }

  /// Doubles with each round trip, like a window of TCP in slow start.
  private long earnedBytes(long taken) {
    return Math.min(taken - takenAtDrop - UNPROVED_BYTES, MAX_BYTES);
  }

  private long bytes(long taken) {
    long share = shareBytes();
    if (buffer.queuedBytes() >= share) {
      return share;
    }
    long kernelBytes = hasDropped ? 0 : firstOffset + KERNEL_BYTES - taken;
    return Math.max(share, Math.max(kernelBytes, earnedBytes(taken)));
  }

  @Override
  public boolean admits(long taken, long end) {
    long waitingBytes = end - taken;
    if (budget.process.hasAmpleReceivePool()
        || waitingBytes <= shareBytes()
        || (waitingBytes <= earnedBytes(taken) && budget.hasSpareMemory())) {
      return true;
    }
    takenAtDrop = taken;
    hasDropped = true;
    budget.process.drops.increment();
    return false;
  }

  /// A higher limit is never delayed: it is sent when [#resize] asks for it.
  @Override
  public boolean canAdvance(long taken) {
    return false;
  }

  @Override
  public long advertise(long taken) {
    limit = taken + bytes(taken);
    return limit;
  }

  @Override
  public boolean resize(long taken, boolean keepsUp, long nowMs) {
    long leftBytes = limit - taken;
    long bytes = bytes(taken);
    return leftBytes < bytes / 4 * 3 || (!keepsUp && leftBytes > 2 * bytes);
  }
}
