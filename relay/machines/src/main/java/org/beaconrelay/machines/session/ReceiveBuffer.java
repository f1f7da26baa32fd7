package org.beaconrelay.machines.session;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The queue of a connection's received bytes that its socket has not consumed yet.
///
/// **Thread:** that of its session.
final class ReceiveBuffer {
  /// Copies have one of three sizes, which the allocator has no need to round up. So the budget
  /// counts what they really take.
  private static final int SMALL_BLOCK_BYTES = 1 << 9;

  private static final int BLOCK_BYTES = 1 << 12;
  private static final int LARGE_BLOCK_BYTES = 1 << 14;

  /// While the pool is contended, the sockets with a backlog divide this among themselves as their
  /// output queues. Less means smaller writes. More costs memory beyond the windows, because queued
  /// data counts as consumed.
  private static final int WRITE_BYTES = 2 << 20;

  /// The usual output queue of a socket: the data of one full frame.
  private static final int MAX_WRITE_BYTES = 1 << 16;

  /// The output queue during a transfer has the size of a tunnel's reads in one turn, so that none
  /// of it is copied for a reader that keeps up.
  private static final int TRANSFER_WRITE_BYTES = 288 << 10;

  /// A socket that has consumed this much is in a transfer: the kernel takes far less for a reader
  /// that stalls.
  private static final int TRANSFER_BYTES = 1 << 20;

  /// Also counts what the socket has not given to the kernel yet.
  final BufferAccount account;

  private final PeerBudget budget;
  private final ArrayDeque<ByteBuf> queue = new ArrayDeque<>(0);
  private long queuedBytes;

  /// The socket keeps this whole buffer while any byte is pending.
  private int lastWrittenBytes;

  ReceiveBuffer(PeerBudget budget) {
    this.budget = budget;
    this.account = budget.newReceiveAccount();
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  long queuedBytes() {
    return queuedBytes;
  }

  /// Stores all of the data, or nothing if an allocation fails. [#deliver] has to follow.
  ///
  /// @param data a slice of what a tunnel has read; released by this buffer
  /// @param isWritable whether the socket accepts data at the moment
  void add(ByteBuf data, boolean isWritable) {
    if (isWritable && queue.isEmpty() && !budget.hasManyConnections()) {
      append(data);
      return;
    }
    try {
      copy(data);
    } finally {
      data.release();
    }
  }

  private void copy(ByteBuf data) {
    ByteBuf tail = Objects.requireNonNullElse(queue.peekLast(), Unpooled.EMPTY_BUFFER);
    List<ByteBuf> blocks = allocate(data.alloc(), data.readableBytes() - tail.writableBytes());
    fill(tail, data);
    for (ByteBuf block : blocks) {
      append(fill(block, data));
    }
  }

  private static ByteBuf fill(ByteBuf block, ByteBuf from) {
    return block.writeBytes(from, Math.min(block.writableBytes(), from.readableBytes()));
  }

  private List<ByteBuf> allocate(ByteBufAllocator allocator, int bytes) {
    int size = bytes > LARGE_BLOCK_BYTES ? LARGE_BLOCK_BYTES : BLOCK_BYTES;
    if (queue.isEmpty() && bytes <= SMALL_BLOCK_BYTES) {
      size = SMALL_BLOCK_BYTES;
    }
    List<ByteBuf> blocks = new ArrayList<>();
    try {
      while (blocks.size() * size < bytes) {
        blocks.add(allocator.ioBuffer(size, size));
      }
      return blocks;
    } catch (OutOfMemoryError e) {
      blocks.forEach(ByteBuf::release);
      throw e;
    }
  }

  private void append(ByteBuf data) {
    queue.add(data);
    queuedBytes += data.capacity();
  }

  /// Whether the socket gets more data now. After a `false`, [Connection#onWritable] is called.
  boolean canWrite(LocalSocket to) {
    return to.canTakeMore() || to.socket().pendingBytes() < writeBytes(to);
  }

  private long writeBytes(LocalSocket to) {
    if (!account.isUncontended()) {
      return Math.min(MAX_WRITE_BYTES, account.equalPart(WRITE_BYTES));
    }
    return to.writtenBytes() < TRANSFER_BYTES ? MAX_WRITE_BYTES : TRANSFER_WRITE_BYTES;
  }

  /// Writes as much as the socket accepts, and returns the number of bytes.
  ///
  /// @param to null until the service is connected
  long deliver(@Nullable LocalSocket to) {
    long consumed = 0;
    while (to != null && !queue.isEmpty() && canWrite(to)) {
      ByteBuf data = queue.removeFirst();
      lastWrittenBytes = data.capacity();
      queuedBytes -= lastWrittenBytes;
      consumed += data.readableBytes();
      account.onProgress();
      to.write(data);
    }
    long pendingBytes = to == null ? 0 : to.socket().pendingBytes();
    account.set(queuedBytes + (pendingBytes == 0 ? 0 : Math.max(pendingBytes, lastWrittenBytes)));
    return consumed;
  }

  void clear() {
    queue.forEach(ByteBuf::release);
    queue.clear();
    queuedBytes = 0;
    account.set(0);
  }
}
