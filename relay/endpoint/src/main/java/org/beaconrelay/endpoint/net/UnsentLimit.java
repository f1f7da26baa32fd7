package org.beaconrelay.endpoint.net;

import java.time.Duration;
import org.beaconrelay.machines.Socket;
import org.beaconrelay.machines.session.KernelAccount;

/// The limit on the bytes that the kernel holds unsent for a caller or service
/// (docs/decisions/0042).
///
/// The queue is short, so the rest is copied, and waits in the process where the budget sees it. A
/// fast reader gets a long queue, which saves that copy. The budget counts it for the whole
/// process, and by default has room for about six. A reader that stalls keeps its long queue.
///
/// The FIN waits until a long queue has drained. While a slowed reader drains it, the sender sees
/// no progress. If that sender resets meanwhile, data that its endpoint has not read can be
/// discarded.
///
/// | state | leads to | when |
/// |---|---|---|
/// | SHORT | LONG | the reader is fast, the pool is almost empty, and BBR can be avoided |
/// | LONG | DRAINING | the reader has slowed down, or the stream ends |
/// | DRAINING | SHORT | the kernel reports room |
///
/// **Thread:** the loop of its socket.
final class UnsentLimit {
  /// The send queue of a TCP socket.
  interface Kernel {
    /// The bytes that the kernel has taken so far.
    long takenBytes();

    long unsentBytes();

    /// TCP_NOTSENT_LOWAT (tcp(7)).
    void setLimit(int bytes);

    /// TCP_CONGESTION (tcp(7)).
    String congestionControl();

    boolean trySetCongestionControl(String name);

    boolean isReaderOnLoopback();

    /// Sends nothing until the kernel reports room. [UnsentLimit#onRoom] follows.
    void awaitRoom();
  }

  private enum State {
    SHORT,
    LONG,
    DRAINING
  }

  static final int SHORT_BYTES = 4 << 10;

  /// Almost two turns of a tunnel.
  static final int LONG_BYTES = 512 << 10;

  /// Beyond its limit, the kernel still fills the packet that it has begun.
  private static final int PACKET_BYTES = 64 << 10;

  static final int COUNTED_BYTES = LONG_BYTES + PACKET_BYTES;

  /// Linux reports room below half of the limit. The rest is then no more than a short queue can
  /// hold.
  static final int DRAINING_BYTES = 2 * PACKET_BYTES;

  /// A reader is fast if it takes this much within [#FAST].
  static final int FAST_BYTES = 4 << 20;

  static final Duration FAST = Duration.ofMillis(250);

  /// Long queues only save processor time, so they leave almost all of the pool to receive buffers.
  private static final int POOL_DIVISOR = 16;

  /// Small answers need no check of the kernel's queue.
  private static final int CHECK_AFTER_BYTES = 8 << 10;

  private final Kernel kernel;
  private final Socket socket;
  private final KernelAccount account;
  private State state = State.SHORT;

  /// The bytes that the kernel had taken when its queue was last checked.
  private long checkedBytes;

  /// The same for the reader's speed, and when that was.
  private long timedBytes;

  private long timedMs;

  UnsentLimit(Kernel kernel, Socket socket, KernelAccount account) {
    this.kernel = kernel;
    this.socket = socket;
    this.account = account;
    beginTiming();
    kernel.setLimit(SHORT_BYTES);
  }

  private void beginTiming() {
    timedBytes = kernel.takenBytes();
    timedMs = socket.loop().nowMs();
  }

  /// The kernel would fill the packet that it has begun. So for a short queue, the data waits until
  /// that packet has left.
  void beforeSend() {
    if (state != State.SHORT || kernel.takenBytes() - checkedBytes < CHECK_AFTER_BYTES) {
      return;
    }
    checkedBytes = kernel.takenBytes();
    if (hasProvedFast()
        && !account.isPoolAbove(POOL_DIVISOR)
        && account.freeBytes() >= COUNTED_BYTES
        && tryAvoidingBbr()) {
      state = State.LONG;
      account.holdUnsent(COUNTED_BYTES);
      kernel.setLimit(LONG_BYTES);
      socket.schedule(FAST, this::onTime);
    } else if (kernel.unsentBytes() >= SHORT_BYTES) {
      kernel.awaitRoom();
    }
  }

  private boolean hasProvedFast() {
    if (kernel.takenBytes() - timedBytes < FAST_BYTES) {
      return false;
    }
    boolean isFast = socket.loop().nowMs() - timedMs <= FAST.toMillis();
    beginTiming();
    return isFast;
  }

  /// BBR sets a timer for each packet of a long queue, which can cost up to a third more processor
  /// time than the copy. Loopback has no congestion, so Reno replaces BBR there for the rest of the
  /// socket's life, if the host allows it. Some timers can remain. On a network, the host's choice
  /// stays.
  private boolean tryAvoidingBbr() {
    return !kernel.congestionControl().startsWith("bbr")
        || (kernel.isReaderOnLoopback() && kernel.trySetCongestionControl("reno"));
  }

  private void onTime() {
    if (state == State.LONG && kernel.takenBytes() - timedBytes >= FAST_BYTES) {
      beginTiming();
      socket.schedule(FAST, this::onTime);
    } else {
      shorten();
    }
  }

  /// Call it only in a task. During a poll, an event could still report the room of the long queue.
  ///
  /// @return whether the queue is short already
  boolean shorten() {
    if (state == State.LONG) {
      state = State.DRAINING;
      kernel.setLimit(DRAINING_BYTES);
      kernel.awaitRoom();
    }
    return state == State.SHORT;
  }

  void onRoom() {
    if (state == State.DRAINING) {
      kernel.setLimit(SHORT_BYTES);
      release();
    }
  }

  /// The queue is short again, or the socket is closed.
  void release() {
    if (state != State.SHORT) {
      state = State.SHORT;
      account.holdUnsent(-COUNTED_BYTES);
    }
  }
}
