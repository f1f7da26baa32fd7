package org.beaconrelay.endpoint.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NotYetConnectedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.beaconrelay.watch.Readiness;
import org.jspecify.annotations.Nullable;

/// The base class of links and of the sockets of callers and services. It connects and sends.
///
/// **Thread:** see [LoopSocket].
public abstract class StreamSocket extends LoopSocket {
  /// Until the owner sets water marks. Tunnels and connections do so before their first data.
  private static final int FIRST_HIGH_BYTES = 192 << 10;

  /// gVisor does not tell whether its send queue is empty, and a reset would discard it. There, the
  /// queue counts as in use for this long after a write.
  static final long ASSUMED_QUEUE_MS = 1_000;

  static final int FAILED = Readiness.ERROR | Readiness.HANG_UP;

  private record WrittenTask(long offset, Runnable task) {}

  final OutputQueue output = new OutputQueue();
  private final ArrayDeque<WrittenTask> writtenTasks = new ArrayDeque<>(0);
  private final SilenceCheck silence;
  private @Nullable Consumer<@Nullable IOException> onConnected;
  private boolean isHalfOpen;
  private boolean isReading;

  /// The bytes that the kernel has taken so far.
  private long sentBytes;

  /// When the turn of the last send began, which costs no reading of the clock.
  private long lastSendNs;

  private boolean waitsForRoom;
  private boolean hasOutputEnded;
  private int lowBytes = FIRST_HIGH_BYTES / 3;
  private int highBytes = FIRST_HIGH_BYTES;
  private boolean isFull;
  private boolean hasWritabilityChanged;

  /// Why the output has ended, until that is reported.
  private @Nullable Throwable outputProblem;

  /// @param silenceMs see [SilenceCheck]
  StreamSocket(IoLoop loop, Descriptor descriptor, long silenceMs) {
    super(loop, descriptor);
    this.silence = new SilenceCheck(this, silenceMs);
  }

  // ---- what a kind of socket adds

  /// @param readiness bits of [Readiness]
  abstract void onInput(int readiness);

  /// Bits of [Readiness].
  abstract int wantedInput();

  abstract void onWritabilityChanged();

  /// The wait of [#waitForRoom] is over.
  void onRoom() {}

  /// The kernel has taken all that a task of [#whenWritten] waits for.
  ///
  /// @return false if the task also has to wait for room
  boolean drainKernel() {
    return true;
  }

  /// Sending has failed. The data that the kernel has received can still be read.
  abstract void onOutputFailure(IOException problem);

  /// The peer is dead. A reset follows.
  abstract void onSilence(IOException problem);

  // ---- connecting

  /// Makes the next [#connect] a test that the program at the other end does not notice. MariaDB,
  /// for one, would count a failed login. The socket is closed when the result arrives.
  ///
  /// Linux holds the last ACK of the handshake back for 200 ms, and a reset takes its place. A Unix
  /// socket has no handshake, so it connects as usual.
  public final void stayHalfOpen() {
    if (isOpen() && descriptor.isTcp()) {
      isHalfOpen = true;
      descriptor.set(Descriptor.IPPROTO_TCP, TcpOptions.TCP_QUICKACK, 0);
      setResetOnClose(true);
    }
  }

  /// @param result runs once, in a later task. It gets null, or why the socket is closed.
  public final void connect(
      SocketAddress address, Duration timeout, Consumer<@Nullable IOException> result) {
    onConnected = result;
    try {
      if (!isOpen()) {
        throw new ClosedChannelException();
      }
      // On loopback, the handshake is over when connect(2) returns, although it says otherwise.
      if (descriptor.connect(address) || descriptor.remoteAddress() != null) {
        endConnect(null);
      } else {
        schedule(timeout, () -> endConnect(new SocketTimeoutException("no answer in time")));
        settleSoon();
      }
    } catch (IOException e) {
      endConnect(e);
    }
  }

  private void finishConnect() {
    try {
      if (descriptor.finishConnect()) {
        endConnect(null);
      }
    } catch (IOException e) {
      endConnect(e);
    }
  }

  private void endConnect(@Nullable IOException problem) {
    Consumer<@Nullable IOException> result = onConnected;
    if (result != null) {
      onConnected = null;
      if (isHalfOpen) {
        closeNow(); // first, because the ACK does not wait long
        execute(() -> result.accept(problem));
        return;
      }
      execute(
          () ->
              result.accept(problem == null && !isOpen() ? new ClosedChannelException() : problem));
      if (problem == null) {
        settleSoon();
      } else {
        closeNow();
      }
    }
  }

  /// Null unless it is an open TCP socket.
  public final @Nullable InetSocketAddress localAddress() {
    return isOpen() && descriptor.isTcp() ? descriptor.localAddress() : null;
  }

  /// Null unless it is a connected TCP socket.
  public final @Nullable InetSocketAddress remoteAddress() {
    return isOpen() && descriptor.isTcp() ? descriptor.remoteAddress() : null;
  }

  // ---- events

  @Override
  final int wantedReadiness() {
    return onConnected != null
        ? Readiness.WRITABLE
        : wantedInput() | (waitsForRoom ? Readiness.WRITABLE : 0);
  }

  @Override
  final void onReady(int readiness) {
    if (onConnected != null) {
      finishConnect();
      return;
    }
    if (waitsForRoom && (readiness & (Readiness.WRITABLE | FAILED)) != 0) {
      waitsForRoom = false;
      onRoom();
      sendQueued();
      settleSoon();
    }
    // A write takes the error of a reset, and the next read would then look like a FIN.
    reportOutputProblem();
    if (isOpen() && readiness != Readiness.WRITABLE) {
      onInput(readiness);
    }
  }

  @Override
  final void reportEvents() {
    reportOutputProblem();
    while (!writtenTasks.isEmpty()
        && outputProblem == null
        && (hasOutputEnded || (writtenTasks.element().offset <= sentBytes && drainKernel()))) {
      writtenTasks.remove().task.run();
    }
    if (hasWritabilityChanged && isOpen()) {
      hasWritabilityChanged = false;
      onWritabilityChanged();
    }
  }

  final void reportOutputProblem() {
    Throwable problem = outputProblem;
    outputProblem = null;
    if (problem instanceof IOException failure) {
      onOutputFailure(failure);
    } else if (problem != null) {
      onDefect(problem);
      reset();
    }
  }

  @Override
  public void setReading(boolean reads) {
    if (reads != isReading) {
      isReading = reads;
      settleSoon();
    }
  }

  @Override
  public final boolean isReading() {
    return isReading;
  }

  // ---- sending

  final boolean hasOutputEnded() {
    return hasOutputEnded || !isOpen();
  }

  final boolean waitsForRoom() {
    return waitsForRoom;
  }

  final long sentBytes() {
    return sentBytes;
  }

  /// Sends nothing more until the kernel reports room.
  final void waitForRoom() {
    if (!waitsForRoom) {
      waitsForRoom = true;
      settleSoon();
    }
  }

  /// Gives the kernel what it takes of the [#output], and keeps the rest.
  final void sendQueued() {
    try {
      if (!waitsForRoom) {
        onSent(output.sendTo(descriptor, loop().buffers.parts));
      }
      if (!output.isEmpty()) {
        output.keep();
        waitForRoom();
      }
      updateWritability();
    } catch (IOException | OutOfMemoryError e) {
      failOutput(e);
    }
  }

  /// Sends bytes behind the [#output], which gets a copy of what the kernel does not take.
  final void send(ByteBuffer bytes) {
    try {
      if (hasOutputEnded()) {
        return;
      }
      if (output.isEmpty()) {
        int sent = descriptor.send(bytes, bytes.position(), bytes.limit());
        bytes.position(bytes.position() + sent);
        onSent(sent);
      }
      if (bytes.hasRemaining()) {
        output.copy(bytes);
        waitForRoom();
      }
    } catch (IOException | OutOfMemoryError e) {
      failOutput(e);
    }
  }

  private void onSent(long bytes) {
    sentBytes += bytes;
    lastSendNs = loop().turnNs();
    silence.onSent();
    if (!writtenTasks.isEmpty()) {
      settleSoon();
    }
  }

  final void failOutput(Throwable problem) {
    if (!hasOutputEnded()) {
      outputProblem = problem;
      endOutput();
    }
  }

  private void endOutput() {
    hasOutputEnded = true;
    waitsForRoom = false;
    output.clear();
    settleSoon();
  }

  @Override
  public final void whenWritten(Runnable task) {
    flush();
    if (isOpen()) {
      writtenTasks.add(new WrittenTask(sentBytes + output.bytes(), task));
      settleSoon();
    } else {
      execute(task);
    }
  }

  @Override
  public final void shutdownOutput() {
    if (!hasOutputEnded()) {
      endOutput();
      try {
        descriptor.shutdown(false, true);
      } catch (IOException | NotYetConnectedException _) {
        // The connection has failed. The error stays for the next read.
      }
    }
  }

  // ---- back-pressure

  @Override
  public final boolean isWritable() {
    return !isFull && !hasOutputEnded();
  }

  @Override
  public final void setWaterMarks(int low, int high) {
    lowBytes = low;
    highBytes = high;
  }

  final void updateWritability() {
    if (isFull != (pendingBytes() >= (isFull ? lowBytes : highBytes))) {
      isFull = !isFull;
      hasWritabilityChanged = true;
      settleSoon();
    }
  }

  @Override
  public long pendingBytes() {
    return output.bytes();
  }

  @Override
  public int pendingBuffers() {
    return output.buffers();
  }

  @Override
  public final int kernelBytes() {
    boolean hasJustSent =
        sentBytes > 0 && loop().turnNs() - lastSendNs < ASSUMED_QUEUE_MS * 1_000_000;
    return isOpen() ? descriptor.sendQueueBytes().orElse(hasJustSent ? 1 : 0) : 0;
  }

  @Override
  void onClose() {

    output.clear();
    if (onConnected != null) {
      endConnect(new ClosedChannelException());
    }
    while (!writtenTasks.isEmpty()) {
      execute(writtenTasks.remove().task);
    }
  }
}
