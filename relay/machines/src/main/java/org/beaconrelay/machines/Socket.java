package org.beaconrelay.machines;

import io.netty.buffer.ByteBuf;
import java.time.Duration;

/// The interface through which a state machine controls a connected, non-blocking socket.
///
/// **Thread:** its loop, except where a method says otherwise.
public interface Socket {
  /// The socket's current loop. Any thread.
  Loop loop();

  /// Runs a task on the socket's loop. During a move, the task waits for the new loop. Any thread.
  ///
  /// Tasks keep their order, except those of another thread during a move.
  void execute(Runnable task);

  /// Runs a task after a delay, unless the socket closes before. Any thread.
  void schedule(Duration delay, Runnable task);

  /// Moves the socket to a loop. Nothing may be written meanwhile. Any thread.
  ///
  /// @param then runs on that loop, also if the socket has been closed
  void moveTo(Loop loop, Runnable then);

  /// Any thread.
  boolean isOpen();

  /// Runs a task on the socket's loop after the socket has closed. Any thread.
  void whenClosed(Runnable task);

  void setReading(boolean reads);

  boolean isReading();

  /// Queues data, until the next [#flush] at the latest.
  ///
  /// @param data released by this method. The part of a slice that the flush leaves is copied.
  void write(ByteBuf data);

  void flush();

  /// Flushes, and runs a task when the kernel has taken all data, or the socket has failed.
  void whenWritten(Runnable task);

  /// Turns false at `highBytes` of pending data, and true again below `lowBytes`.
  boolean isWritable();

  void setWaterMarks(int lowBytes, int highBytes);

  /// The bytes that were written, but that the kernel has not taken yet.
  long pendingBytes();

  /// The number of buffers that [#pendingBytes] are in.
  int pendingBuffers();

  /// The size of the kernel's send queue. It shows the progress of a slow reader long before the
  /// socket is writable again.
  int kernelBytes();

  /// Whether [#reset] discards the kernel's send queue. A Unix socket has delivered that already.
  default boolean resetDiscardsQueue() {
    return true;
  }

  /// Sends a FIN.
  void shutdownOutput();

  /// Sets whether [#close] sends a reset. The setting also applies if the process is killed.
  void setResetOnClose(boolean resets);

  void close();

  /// Closes the socket with a reset. Idempotent.
  void reset();
}
