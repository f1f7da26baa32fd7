package org.beaconrelay.machines.session;

import io.netty.buffer.ByteBuf;
import java.util.function.BooleanSupplier;
import org.beaconrelay.machines.Alarm;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.Timeouts;
import org.jspecify.annotations.Nullable;

/// The receiving half of a connection, from the peer to the local socket. It checks the offsets of
/// frames, buffers their data, and decides which acknowledgement and limit the peer gets. `acked <=
/// received`, and `consumed <= received`.
///
/// **Thread:** the loop of its session.
final class ReceiveStream {
  /// CONFIRM is sent for each quarter of the window, and after this many bytes at the latest,
  /// because the sender has to keep them. Each one wakes the relay and the peer.
  private static final int CONFIRM_BYTES = 1 << 20;

  private final PeerBudget budget;
  private final ReceiveBuffer buffer;
  private final ReceiveWindow window;
  private final long firstOffset;

  /// See [#withholdWhile].
  private BooleanSupplier canBeRefused = () -> false;

  private long received;

  /// The offset up to which the socket has got the data.
  private long consumed;

  /// The offset in the last acknowledgement.
  private long acked;

  /// When the oldest unacknowledged data arrived.
  private long unackedSinceMs = Alarm.NEVER;

  private @Nullable EndKind end;
  private int reason;

  /// Whether a reset has followed an END that the socket has not got yet.
  private boolean hasSkippedEnd;

  private boolean discardsInput;

  /// Whether data was dropped, and has not come again. The frames behind it are ignored.
  private boolean hasGap;

  /// Whether the peer has announced a reset that waits behind its data.
  private boolean expectsReset;

  ReceiveStream(PeerBudget budget, long firstOffset) {
    this.budget = budget;
    this.firstOffset = firstOffset;
    this.buffer = new ReceiveBuffer(budget);
    this.window = new ReceiveWindow(budget, buffer, firstOffset);
    received = firstOffset;
    consumed = firstOffset;
    acked = firstOffset;
  }

  long received() {
    return received;
  }

  /// Acknowledges nothing while the connection can still be refused. So the broker keeps all data,
  /// and can send it to another bridge.
  void withholdWhile(BooleanSupplier condition) {
    canBeRefused = condition;
  }

  private long ackable() {
    return canBeRefused.getAsBoolean() && !isAborted() ? firstOffset : received;
  }

  /// Discards the data whose acknowledgement was withheld, because the peer sends it again.
  void forgetWithheld() {
    if (ackable() < received) {
      buffer.clear();
      received = firstOffset;
      consumed = firstOffset;
      end = null;
    }
  }

  /// Checks where a frame begins.
  ///
  /// @param offset its low 32 bits
  /// @return false if the frame follows dropped data
  boolean continuesAt(int number, int offset) throws ProtocolException {
    if (offset == (int) received) {
      hasGap = false;
    } else if (!hasGap) {
      throw new ProtocolException(
          "the peer sent position %d of connection %d instead of %d"
              .formatted(Integer.toUnsignedLong(offset), number, received));
    }
    return !hasGap;
  }

  boolean hasGap() {
    return hasGap;
  }

  /// Buffers data. If there is no memory for it, drops it and records a gap.
  ///
  /// @param data released when the socket has consumed it
  /// @param to null until it is connected
  void receive(int number, ByteBuf data, @Nullable LocalSocket to) throws ProtocolException {
    if (end != null) {
      data.release();
      throw new ProtocolException("the peer sent data behind the end of connection " + number);
    }
    int length = data.readableBytes();
    hasGap = !window.admits(consumed, received + length) && !discardsInput;
    if (hasGap) {
      budget.process.drops.increment();
      data.release();
      forgetWithheld();
      return;
    }
    if (discardsInput) {
      consumed += length;
      data.release();
    } else {
      buffer.add(data, to != null && buffer.canWrite(to));
    }
    received += length; // last, so that the peer sends again what could not be stored
  }

  void expectReset() {
    expectsReset = true;
  }

  void receiveEnd(int number, EndKind kind, int why) throws ProtocolException {
    if (end != null && (end.aborts() || !kind.aborts())) {
      throw new ProtocolException("the peer ended connection %d twice".formatted(number));
    }
    hasSkippedEnd = end != null && consumed < received;
    received++;
    end = kind;
    reason = why;
    if (discardsInput) {
      consumed = received;
    }
  }

  /// Writes as much data as the socket accepts.
  ///
  /// @return whether the end is due now: [#deliverEnd] has to follow
  boolean deliver(@Nullable LocalSocket to) {
    if (discardsInput) {
      return false;
    }
    boolean hasMore = consumed < received;
    consumed += buffer.deliver(to);
    if (to == null || !hasMore) {
      return false;
    }
    to.flushAfterTurn();
    if (end != null && buffer.isEmpty()) {
      consumed = received;
      return true;
    }
    if (isAborted() || (expectsReset && hasBacklog())) {
      to.expectReset();
    }
    return false;
  }

  /// @param events is told of a refusal
  void deliverEnd(LocalSocket to, Events events) {
    if (hasSkippedEnd || end == EndKind.END) {
      to.end();
    }
    if (end == EndKind.REFUSED) {
      RefuseReason refusal = RefuseReason.orUnknown(reason);
      events.onClosed(refusal.countedAs(), refusal.text());
      to.countRefusal();
    }
    if (isAborted()) {
      to.abort();
    }
  }

  /// Discards buffered and future data, because the socket is gone.
  void discardInput() {
    discardsInput = true;
    buffer.clear();
    consumed = received;
  }

  /// Whether data waits because the socket accepts no more.
  boolean hasBacklog() {
    return !buffer.isEmpty();
  }

  /// Whether it holds data that the kernel has not taken.
  boolean holdsMemory() {
    return buffer.account.bytes() > 0;
  }

  boolean hasEnd() {
    return end != null;
  }

  boolean isAborted() {
    return end != null && end.aborts();
  }

  boolean isEndConsumed() {
    return end != null && consumed == received;
  }

  // ---- what the peer is sent

  /// Returns the offset to acknowledge, and records it as sent.
  long acknowledge() {
    acked = ackable();
    unackedSinceMs = Alarm.NEVER;
    return acked;
  }

  /// Returns the offset up to which the peer may send, and records it as sent.
  long advertiseLimit() {
    return window.advertise(consumed);
  }

  /// Whether the peer is owed an acknowledgement.
  boolean isConfirmPending() {
    return acked != ackable();
  }

  /// See [DelayedConfirms].
  void delayConfirm(long nowMs) {
    unackedSinceMs = Math.min(unackedSinceMs, nowMs);
  }

  /// When a pending CONFIRM has to be sent.
  long confirmDueMs() {
    return unackedSinceMs == Alarm.NEVER
        ? Alarm.LONG_AGO
        : unackedSinceMs + Timeouts.CONFIRM_DELAY_MS;
  }

  /// Adapts the window to what the socket has consumed.
  ///
  /// @return whether the peer needs a CONFIRM now
  boolean updateWindow(long nowMs) {
    return window.resize(consumed, !discardsInput && buffer.isEmpty(), nowMs)
        || unackedBytes() >= CONFIRM_BYTES;
  }

  long unackedBytes() {
    return ackable() - acked;
  }

  /// The connection is over. Data that the kernel has not taken yet still counts in the budget.
  void close(@Nullable LocalSocket local) {
    buffer.clear();
    if (local != null && local.socket().isOpen() && local.socket().pendingBytes() > 0) {
      BufferAccount rest = budget.newReceiveAccount();
      rest.onProgress();
      rest.set(local.socket().pendingBytes());
      local.socket().whenWritten(() -> rest.set(0));
    }
  }
}
