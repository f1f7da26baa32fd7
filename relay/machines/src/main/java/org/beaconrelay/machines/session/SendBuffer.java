package org.beaconrelay.machines.session;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.Stream;

/// The retransmission buffer of a connection: the bytes that were read from its socket, and that
/// the peer has not acknowledged yet.
///
/// **Thread:** that of its session.
final class SendBuffer {
  /// Reads of this size are copied together while they wait, because each keeps a larger buffer.
  private static final int SMALL_BYTES = 1 << 11;

  /// The buffer for such copies. It holds at least four, and wastes little if no more follow.
  private static final int COLLECTING_BYTES = 1 << 13;

  /// The size that a buffer may always have, so that its connection never stops for good.
  private static final int MIN_BYTES = 1 << 11;

  /// The most that it may hold when the pool is used up: the data between two CONFIRMs of a peer.
  private static final int MAX_UNPOOLED_BYTES = 1 << 20;

  /// The smallest share while the pool has room. Smaller reads would cost much processor time.
  private static final int MIN_SHARE_BYTES = 1 << 13;

  /// Enough for 80 MB/s if the peer is 150 ms away.
  private static final int MAX_BYTES = 12 << 20;

  /// One buffer in the queue, and how much of it was sent.
  private static final class Chunk {
    /// Its reader index is at the first unacknowledged byte.
    final ByteBuf data;

    /// The index of the first unsent byte.
    int sendIndex;

    /// Whether a header may be written in front of the data. That is possible once: a tunnel can
    /// still hold the first header when the data is sent again.
    boolean hasHeadroom;

    Chunk(ByteBuf data, boolean hasHeadroom) {
      this.data = data;
      this.sendIndex = data.readerIndex();
      this.hasHeadroom = hasHeadroom;
    }
  }

  final BufferAccount account;
  private final PeerBudget budget;
  private final ArrayDeque<Chunk> sent = new ArrayDeque<>(0);

  /// The first one can be partly sent.
  private final ArrayDeque<Chunk> unsent = new ArrayDeque<>(0);

  SendBuffer(PeerBudget budget) {
    this.budget = budget;
    this.account = budget.newSendAccount();
  }

  boolean holdsMemory() {
    return account.bytes() > 0;
  }

  /// How much more the budget allows it to hold.
  ///
  /// @param slowStartBytes the size that it may have instead of its share, while the pool has room
  long roomBytes(long slowStartBytes) {
    if (budget.isExhausted()) {
      return MIN_BYTES - account.bytes();
    }
    long unpooled =
        Math.clamp(
            budget.process.limitBytes / 16 / account.sharers(), MIN_BYTES, MAX_UNPOOLED_BYTES);
    long pooled =
        Math.clamp(Math.max(account.shareBytes(), slowStartBytes), MIN_SHARE_BYTES, MAX_BYTES);
    return Math.max(unpooled, Math.min(pooled, account.maxBytes())) - account.bytes();
  }

  /// Stores all of the data, or nothing if an allocation fails.
  ///
  /// @param data as read from the socket, with headroom; released by this buffer
  void add(ByteBuf data) {
    Chunk tail = unsent.peekLast();
    if (tail == null || data.readableBytes() > SMALL_BYTES) {
      append(new Chunk(data, true));
      return;
    }
    try {
      if (!tail.data.isWritable(data.readableBytes())) {
        tail = new Chunk(data.alloc().ioBuffer(COLLECTING_BYTES, COLLECTING_BYTES), false);
        append(tail);
      }
      tail.data.writeBytes(data);
    } finally {
      data.release();
    }
  }

  private void append(Chunk chunk) {
    unsent.add(chunk);
    count(chunk.data.capacity());
  }

  /// Sends one DATA frame. There must be unsent bytes.
  ///
  /// @return how many bytes it has
  int send(TunnelOutput output, int number, long offset, long received, int atMostBytes) {
    Chunk chunk = unsent.getFirst();
    int from = chunk.sendIndex;
    int length = Math.min(chunk.data.writerIndex() - from, atMostBytes);
    int headroom = chunk.hasHeadroom ? from : 0;
    chunk.hasHeadroom = false;
    chunk.sendIndex += length;
    if (chunk.sendIndex == chunk.data.writerIndex()) {
      sent.add(unsent.removeFirst());
    }
    // retainedSlice would take its object from a pool, which costs more than a new one.
    ByteBuf part = chunk.data.slice(from - headroom, headroom + length).retain();
    output.data(number, offset, received, part.skipBytes(headroom), headroom);
    return length;
  }

  /// Forgets the oldest bytes, or all if it has fewer.
  void discard(long bytes) {
    account.onProgress();
    long left = bytes;
    while (left > 0 && holdsMemory()) {
      ArrayDeque<Chunk> oldest = sent.isEmpty() ? unsent : sent;
      Chunk chunk = oldest.getFirst();
      int length = (int) Math.min(left, chunk.data.readableBytes());
      left -= length;
      chunk.data.skipBytes(length);
      chunk.sendIndex = Math.max(chunk.sendIndex, chunk.data.readerIndex());
      if (!chunk.data.isReadable()) {
        count(-chunk.data.capacity());
        oldest.removeFirst().data.release();
      }
    }
  }

  /// Copies all bytes, or nothing if an allocation fails. The copies have no headroom.
  Queue<ByteBuf> copy() {
    Queue<ByteBuf> copies = new ArrayDeque<>();
    try {
      Stream.concat(sent.stream(), unsent.stream()).forEach(chunk -> copies.add(chunk.data.copy()));
      return copies;
    } catch (OutOfMemoryError e) {
      copies.forEach(ByteBuf::release);
      throw e;
    }
  }

  /// Makes all bytes unsent again.
  void rewind() {
    while (!sent.isEmpty()) {
      unsent.addFirst(sent.removeLast());
    }
    unsent.forEach(chunk -> chunk.sendIndex = chunk.data.readerIndex());
  }

  private void count(int changeBytes) {
    account.set(account.bytes() + changeBytes);
  }
}
