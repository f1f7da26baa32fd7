package org.beaconrelay.endpoint.machine;

import io.netty.buffer.ByteBuf;

/// The commands that a state machine gives to a connected socket. None of them blocks.
///
/// **Thread:** its loop, except where a method says otherwise.
public interface Socket {
  /// The loop that it belongs to at the moment. Any thread.
  Loop loop();

  /// Runs a task on its loop. During a move, the task waits for the new one. Any thread.
  void execute(Runnable task);

  /// Moves it to a loop. Nothing may be written meanwhile. Any thread.
  ///
  /// @param then runs on that loop, also if the socket has been closed
  void moveTo(Loop loop, Runnable then);

  /// Any thread.
  boolean isOpen();

  /// Runs a task on its loop after it was closed. Any thread.
  void whenClosed(Runnable task);

  void setReading(boolean reads);

  boolean isReading();

  /// Queues data until the next [#flush].
  ///
  /// @param data released by this method
  void write(ByteBuf data);

  void flush();

  /// Flushes, and runs a task when the kernel has taken all data, or the socket has failed.
  void whenWritten(Runnable task);

  /// False from more than `highBytes` of pending data until there are fewer than `lowBytes`.
  boolean isWritable();

  void setWaterMarks(int lowBytes, int highBytes);

  /// What was written, and the kernel has not taken yet.
  long pendingBytes();

  /// The number of buffers that [#pendingBytes] are in.
  int pendingBuffers();

  /// The kernel's send queue. It shows the progress of a slow reader long before the socket is
  /// writable again.
  int kernelBytes();

  /// Sends a FIN.
  void shutdownOutput();

  /// Sets whether [#close] sends a reset. That also holds if the process is killed.
  void setResetOnClose(boolean resets);

  void close();

  /// Closes it with a reset. Idempotent.
  void reset();
}
