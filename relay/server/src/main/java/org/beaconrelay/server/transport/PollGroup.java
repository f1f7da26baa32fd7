package org.beaconrelay.server.transport;

import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.uring.IoUringIoEvent;
import io.netty.channel.uring.IoUringIoHandle;
import io.netty.channel.uring.IoUringIoOps;
import java.util.Objects;
import java.util.function.Consumer;
import org.beaconrelay.watch.NettyWatch;
import org.beaconrelay.watch.ReadyListener;
import org.jspecify.annotations.Nullable;

/// Up to 256 polls that share one Netty registration. A registration takes 104 bytes, which is too
/// much for each link. The group stays registered and is reused by later links.
///
/// Netty returns 16 bits of user data with each completion: 8 bits for the slot of the watch, and 8
/// bits for the number of the poll, which identifies completions of cancelled polls. Slots are
/// reused in turn, so that the kernel has long handled the cancellation when a slot gets its next
/// watch.
///
/// **Thread:** the loop's.
final class PollGroup implements IoUringIoHandle {
  private static final int SIZE = 256;
  private static final byte POLL_ADD = 6; // linux/io_uring.h
  private static final byte ASYNC_CANCEL = 14;
  private static final int MULTISHOT = 1;
  private static final int MORE = 2;

  private final DeferredPolls deferred;
  private final Consumer<PollGroup> onRoom;
  private final @Nullable IoUringWatch[] watches = new IoUringWatch[SIZE];
  private final byte[] pollNumbers = new byte[SIZE];
  private int count;
  private int nextSlot;
  private @Nullable IoRegistration registration;

  /// @param onRoom runs when a full group has a free slot again
  PollGroup(DeferredPolls deferred, Consumer<PollGroup> onRoom) {
    this.deferred = deferred;
    this.onRoom = onRoom;
  }

  /// Registers the group. Call it once, on the loop's own thread.
  void register(IoEventLoop loop) {
    registration = NettyWatch.register(loop, this);
  }

  boolean isFull() {
    return count == SIZE;
  }

  /// Adds a descriptor, which is not watched yet. The group must not be full.
  IoUringWatch add(int fd, ReadyListener listener) {
    int slot = nextSlot;
    while (watches[slot] != null) {
      slot = (slot + 1) % SIZE;
    }
    nextSlot = (slot + 1) % SIZE;
    IoUringWatch watch = new IoUringWatch(fd, listener, this, (byte) slot);
    watches[slot] = watch;
    count++;
    return watch;
  }

  void remove(byte slot) {
    watches[Byte.toUnsignedInt(slot)] = null;
    if (count-- == SIZE) {
      onRoom.accept(this);
    }
  }

  /// @param multishot whether the poll stays active after an event
  /// @return the id for [#endPoll]
  long beginPoll(byte slot, int fd, int mask, boolean multishot) {
    pollNumbers[Byte.toUnsignedInt(slot)]++;
    return submit(POLL_ADD, fd, 0, multishot ? MULTISHOT : 0, mask, slot);
  }

  /// Cancels a poll. IORING_OP_POLL_REMOVE is not reliable: it fails while an event arrives, and
  /// the poll stays active.
  void endPoll(byte slot, long pollId) {
    submit(ASYNC_CANCEL, -1, pollId, 0, 0, slot);
  }

  private long submit(byte opcode, int operand, long address, int length, int mask, byte slot) {

    byte noFlags = 0;
    short none = 0;
    // Netty stores user data that fits in a short without a map entry.
    long data = (short) (slot << 8 | Byte.toUnsignedInt(pollNumbers[Byte.toUnsignedInt(slot)]));
    return Objects.requireNonNull(registration)
        .submit(
            new IoUringIoOps(
                opcode, noFlags, none, operand, 0, address, length, mask, data, none, none, 0, 0));
  }

  @Override
  public void handle(IoRegistration ignored, IoEvent event) {
    IoUringIoEvent completion = (IoUringIoEvent) event;
    if (completion.opcode() == POLL_ADD) {
      boolean more = (completion.flags() & MORE) != 0;
      deferred.add(this, (short) completion.userData(), completion.res(), more);
    }
  }

  /// Passes a completion on, unless its poll has been replaced or its watch is gone.
  void onPolled(short userData, int result, boolean more) {
    int slot = userData >> 8 & 0xFF;
    IoUringWatch watch = watches[slot];
    if (watch != null && (byte) userData == pollNumbers[slot]) {
      watch.onPolled(result, more);
    }
  }

  /// Called by Netty when the loop stops.
  @Override
  public void close() {
    for (IoUringWatch watch : watches) {
      if (watch != null) {
        watch.close();
      }
    }
    if (registration != null) {
      registration.cancel();
    }
  }
}
