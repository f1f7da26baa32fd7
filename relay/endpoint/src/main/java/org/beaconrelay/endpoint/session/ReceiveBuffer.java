package org.beaconrelay.endpoint.session;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The bytes of a connection that have arrived, until its socket takes them.
///
/// **Thread:** that of its session.
final class ReceiveBuffer {
  private static final int COLLECTING_BYTES = 1 << 14;

  private final PeerBudget budget;
  private final ArrayDeque<ByteBuf> queue = new ArrayDeque<>(0);
  private long queuedBytes;

  /// What the budget has counted. It includes what the socket has not given to the kernel yet.
  private long heldBytes;

  ReceiveBuffer(PeerBudget budget) {
    this.budget = budget;
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  boolean holdsMemory() {
    return heldBytes > 0;
  }

  /// Stores all of the data, or nothing if an allocation fails. [#deliver] has to follow.
  ///
  /// @param data a slice of what a tunnel has read; released by this buffer
  /// @param isTakenAtOnce whether the socket takes data at the moment
  /// @param creditBytes how much the peer may send, this data included
  void add(ByteBuf data, boolean isTakenAtOnce, long creditBytes) {
    if (isTakenAtOnce && queue.isEmpty() && !budget.isCrowded() && !Slices.isWasteful(data)) {
      append(data);
      return;
    }
    try {
      copy(data, queue.isEmpty() ? 0 : (int) Math.min(COLLECTING_BYTES, creditBytes));
    } finally {
      data.release();
    }
  }

  private void copy(ByteBuf data, int minCapacity) {
    ByteBuf tail = Objects.requireNonNullElse(queue.peekLast(), Unpooled.EMPTY_BUFFER);
    int rest = data.readableBytes() - tail.writableBytes();
    if (rest > 0) {
      int capacity = Math.max(rest, minCapacity);
      append(data.alloc().ioBuffer(capacity, capacity));
      tail.writeBytes(data, tail.writableBytes());
    }
    queue.getLast().writeBytes(data);
  }

  private void append(ByteBuf data) {
    queue.add(data);
    queuedBytes += data.capacity();
  }

  /// Gives the socket what it takes.
  ///
  /// @param socket null until it is connected
  /// @return the number of bytes that it has taken
  long deliver(@Nullable Plain socket) {
    long taken = 0;
    while (socket != null && !queue.isEmpty() && socket.canTakeMore()) {
      ByteBuf data = queue.removeFirst();
      queuedBytes -= data.capacity();
      taken += data.readableBytes();
      socket.write(data);
    }
    count(queuedBytes + (socket == null ? 0 : socket.pendingBytes()));
    return taken;
  }

  void clear() {
    queue.forEach(ByteBuf::release);
    queue.clear();
    queuedBytes = 0;
    count(0);
  }

  private void count(long bytes) {
    budget.hold(bytes - heldBytes);
    heldBytes = bytes;
  }
}
