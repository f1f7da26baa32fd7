package org.beaconrelay.machines.session;

import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.beaconrelay.machines.Events;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.Socket;
import org.beaconrelay.machines.Timeouts;
import org.jspecify.annotations.Nullable;

/// The state machine of a caller's socket at the broker, or a service's socket at the bridge. It is
/// separate from its [Connection], because a refused caller continues in another one.
///
/// It forwards data, FIN and reset unchanged in both directions. Until the peer's FIN has arrived,
/// every way to close the socket sends a reset, also the death of the process.
///
/// **Thread:** the loop of its socket, which is also the tunnel's.
public final class LocalSocket {
  /// The credit of a socket that may be read without limit.
  public static final int UNLIMITED = Integer.MAX_VALUE;

  /// The states of the direction towards the socket.
  private enum Output {
    OPEN,
    /// The peer has sent everything, and the last data is being written.
    ENDING,
    /// The FIN was sent.
    SHUT
  }

  /// The interface through which the socket passes its data and events to its [Connection].
  public interface Owner {
    /// @param data all bytes in front of its reader index are headroom; released by this method
    void sendData(ByteBuf data);

    void sendEnd();

    void sendReset();

    /// How many bytes of the socket may be read at the moment.
    int creditBytes();

    /// @param writable whether the socket can take more data
    void onWritable(boolean writable);

    void flushTunnel();

    /// False while the connection waits for another tunnel.
    default boolean hasPath() {
      return true;
    }

    /// The account for the socket's receive buffer; null for that of the process.
    default @Nullable KernelAccount kernelAccount() {
      return null;
    }
  }

  private final Socket socket;
  private final Events events;
  private final Queue<ByteBuf> early = new ArrayDeque<>(0);
  private final Runnable flushTask = this::flush;
  private @Nullable Owner owner;
  private SocketMeter meter = SocketMeter.NONE;
  private boolean isFlushDue;
  private boolean inputEnded;
  private Output output = Output.OPEN;
  private boolean outputBroken;
  private boolean wasReset;
  private boolean expectsReset;
  private long reads;
  private long writes;
  private long readBytes;
  private long writtenBytes;
  private boolean isCut;
  private @Nullable ResetReason resetReason;

  /// The socket is not read until [#attach].
  public LocalSocket(Socket socket, Events events) {
    this.socket = socket;
    this.events = events;
    socket.setReading(false);
    socket.setResetOnClose(true);
  }

  public Socket socket() {
    return socket;
  }

  /// Call it before the socket has carried data.
  public void reportTo(SocketMeter to) {
    meter = to;
  }

  /// See [SocketMeter#onRefused].
  public void countRefusal() {
    meter.onRefused();
  }

  /// The bytes that were read from the socket.
  public long readBytes() {
    return readBytes;
  }

  /// The bytes that were written to the socket. A reset can discard the last of them.
  public long writtenBytes() {
    return writtenBytes;
  }

  /// Whether both directions have ended with a FIN, behind all their data.
  public boolean hasCompleted() {
    return inputEnded && output == Output.SHUT && !isCut && !wasReset && !outputBroken;
  }

  /// Why this endpoint has reset the socket; null if it has not decided that.
  public @Nullable ResetReason resetReason() {
    return resetReason;
  }

  /// Gives the socket to a connection, and starts reading.
  public void attach(Owner to) {
    owner = to;
    meter.onAttached();
    try {
      for (ByteBuf data = early.poll(); data != null; data = early.poll()) {
        to.sendData(data);
      }
    } catch (OutOfMemoryError _) {
      reset(ResetReason.OUT_OF_MEMORY); // data is lost
      return;
    }
    if (wasReset) {
      to.sendReset();
    } else if (inputEnded) {
      to.sendEnd();
    } else {
      setCredit(to.creditBytes());
    }
  }

  /// The connection is over, or its tunnel has ended.
  public void detach() {
    owner = null;
  }

  /// Takes back the data of a refused connection. The next [#attach] sends it again.
  public void takeBack(Queue<ByteBuf> data) {
    early.addAll(data);
    data.clear();
    if (!socket.isOpen()) {
      releaseEarly();
    }
  }

  /// Whether writes to the socket have failed.
  boolean isBroken() {
    return outputBroken;
  }

  /// The memory of the data that waits for [#attach].
  public int earlyBytes() {
    return early.stream().mapToInt(ByteBuf::capacity).sum();
  }

  private void releaseEarly() {
    early.forEach(ByteBuf::release);
    early.clear();
  }

  // ---- from the socket to the tunnel

  /// How many bytes the next read may have.
  public int creditBytes() {
    return owner == null || inputEnded ? UNLIMITED : owner.creditBytes();
  }

  /// See [Owner#kernelAccount].
  public @Nullable KernelAccount kernelAccount() {
    return owner == null ? null : owner.kernelAccount();
  }

  /// Reads from the socket, or stops that if there is no credit.
  public void setCredit(int bytes) {
    socket.setReading(bytes > 0);
  }

  /// @param data see [Owner#sendData]
  public void onData(ByteBuf data) {
    readBytes += data.readableBytes();
    meter.onRead(data.readableBytes());
    if (inputEnded) {
      data.release();
    } else if (owner == null) {
      early.add(data); // its connection has just handed it back
    } else {
      reads++;
      owner.sendData(data);
    }
  }

  /// No more data is there at the moment.
  public void onReadComplete() {
    if (owner != null) {
      owner.flushTunnel();
    }
  }

  /// A read has found the end of the stream. That also happens after a reset.
  public void onInputEnd() {
    meter.onReadEnd();
    endInput(!wasReset);
  }

  public void onClosed() {
    releaseEarly();
    if (inputEnded && output == Output.OPEN && owner != null) {
      owner.sendReset(); // further data of the peer cannot be delivered
    }
    endInput(false);
  }

  private void endInput(boolean isComplete) {
    Owner to = owner;
    if (inputEnded) {
      return;
    }
    inputEnded = true;
    if (!isComplete) {
      resetBoth();
    } else if (to != null) {
      to.sendEnd();
      if (outputBroken) {
        closeBroken(to);
      } else {
        to.flushTunnel();
        closeIfEnded();
      }
    }
  }

  /// Writes to the socket have failed. Its received data is still forwarded, unless that stalls.
  ///
  /// @param isReset false if the FIN arrived before the reset, so that the unread data is complete
  public void onBroken(boolean isReset) {
    boolean isFirst = !outputBroken;
    outputBroken = true;
    wasReset |= isReset;
    if (owner == null) {
      if (inputEnded && output == Output.OPEN) {
        resetBoth(); // it was handed back after its FIN, and no event would report this again
      }
      endInput(false);
    } else if (inputEnded) {
      closeBroken(owner);
    } else if (isFirst) {
      long timeoutMs = isReset ? Timeouts.LAST_DATA_MS : Timeouts.COMPLETE_DATA_MS;
      afterSilence(timeoutMs, () -> reads, owner::hasPath, this::resetBoth);
    }
  }

  /// Closes a socket whose input is complete, but to which writes have failed.
  private void closeBroken(Owner to) {
    to.sendReset(); // further data of the peer cannot be delivered
    to.flushTunnel();
    socket.close();
  }

  // ---- from the tunnel to the socket

  public void onWritabilityChanged() {
    if (owner != null) {
      owner.onWritable(canTakeMore());
    }
  }

  /// Whether the socket accepts more data. Always true after the peer's last byte, because a socket
  /// that has sent its FIN never becomes writable.
  public boolean canTakeMore() {
    return output != Output.OPEN || socket.isWritable();
  }

  /// @param data released by this method
  public void write(ByteBuf data) {
    writes++;
    if (outputBroken) {
      data.release();
    } else {
      writtenBytes += data.readableBytes();
      meter.onWritten(data.readableBytes());
      socket.write(data);
    }
  }

  /// Flushes at the end of the loop's turn, so that one system call sends the data of many frames.
  void flushAfterTurn() {
    if (!isFlushDue) {
      isFlushDue = true;
      socket.loop().execute(flushTask);
    }
  }

  public void flush() {
    isFlushDue = false;
    socket.flush();
  }

  /// The peer has sent everything.
  public void end() {
    output = Output.ENDING;
    meter.onWriteEnd();
    socket.whenWritten(
        () -> {
          output = Output.SHUT;
          socket.setResetOnClose(false);
          socket.shutdownOutput();
          closeIfEnded();
        });
  }

  private void closeIfEnded() {
    if (inputEnded && output == Output.SHUT && !isCut) {
      socket.close();
    }
  }

  // ---- resets

  /// The peer aborts the connection. The reset follows as soon as all data in front of it has
  /// arrived at the other end of the socket, or has stalled.
  public void abort() {
    isCut = true;
    inputEnded = true; // further data from the socket is discarded
    if (output != Output.OPEN) {
      setCredit(UNLIMITED); // a client may not read the answer until it has sent its request
    }
    socket.whenWritten(() -> resetWhenSent(1));
    afterSilence(Timeouts.LAST_DATA_MS, this::outputProgress, () -> true, socket::close);
  }

  private void resetWhenSent(long pauseMs) {
    if (!socket.resetDiscardsQueue() || socket.kernelBytes() == 0) {
      socket.reset();
    } else {
      later(pauseMs, () -> resetWhenSent(Math.min(2 * pauseMs, Timeouts.MAX_FLUSH_POLL_MS)));
    }
  }

  /// A number that changes whenever the other end of the socket takes data.
  private long outputProgress() {
    return (writes << Integer.SIZE) + socket.pendingBytes() + socket.kernelBytes();
  }

  /// The peer has aborted the connection, but data is still buffered. Resets the socket as soon as
  /// its reader stalls. Idempotent.
  void expectReset() {
    if (!expectsReset) {
      expectsReset = true;
      afterSilence(
          Timeouts.LAST_DATA_MS,
          this::outputProgress,
          () -> socket.pendingBytes() > 0,
          this::resetBoth);
    }
  }

  /// Resets the connection when it has been quiet for so long, unless data waits or the socket has
  /// sent its FIN.
  public void resetWhenQuiet(Duration time) {
    afterSilence(time.toMillis(), this::transfers, this::isIdle, () -> reset(ResetReason.STOPPED));
  }

  private long transfers() {
    return reads + writes;
  }

  private boolean isIdle() {
    return !inputEnded
        && output != Output.ENDING
        && socket.isReading()
        && socket.pendingBytes() + socket.kernelBytes() == 0;
  }

  /// Resets the socket and the connection at once, because of this endpoint. Idempotent.
  public void reset(ResetReason reason) {
    if (socket.isOpen()) {
      resetReason = resetReason == null ? reason : resetReason;
      events.onReset(reason);
      events.onDecision(() -> "resets a connection: " + reason.text());
    }
    resetBoth();
  }

  private void resetBoth() {
    wasReset = true;
    inputEnded = true;
    if (owner != null) {
      owner.sendReset();
    }
    socket.reset();
  }

  /// Runs `action` after the first interval without progress in which `condition` holds, unless the
  /// socket closes before.
  private void afterSilence(
      long intervalMs, LongSupplier progress, BooleanSupplier condition, Runnable action) {
    if (!socket.isOpen()) {
      return;
    }
    long before = progress.getAsLong();
    later(
        intervalMs,
        () -> {
          if (socket.isOpen() && progress.getAsLong() == before && condition.getAsBoolean()) {
            action.run();
          } else {
            afterSilence(intervalMs, progress, condition, action);
          }
        });
  }

  private void later(long delayMs, Runnable task) {
    socket.schedule(Duration.ofMillis(delayMs), task);
  }
}
