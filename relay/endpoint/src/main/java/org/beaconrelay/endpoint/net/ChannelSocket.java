package org.beaconrelay.endpoint.net;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.unix.DomainSocketChannel;
import io.netty.channel.unix.RawUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import java.net.SocketAddress;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.Socket;
import org.jspecify.annotations.Nullable;

/// A channel of Netty, for state machines.
public final class ChannelSocket implements Socket {
  /// SOL_SOCKET and SO_MEMINFO, with the first six values of sock_diag(7).
  private static final RawUnixChannelOption SO_MEMINFO =
      new RawUnixChannelOption("SO_MEMINFO", 1, 55, 6 * Integer.BYTES);

  private static final int WMEM_ALLOC = 2;
  private static final int WMEM_QUEUED = 5;

  private final Channel channel;
  private volatile ChannelLoop loop;
  private @Nullable BufferTuning tuning;

  /// The tasks that wait for the end of a move; null if there is no move.
  private @Nullable Queue<Runnable> held;

  /// @param loop the channel must be registered with this loop before any method other than a
  ///   setter is called
  public ChannelSocket(Channel channel, EventLoop loop) {
    this.channel = channel;
    this.loop = new ChannelLoop(loop);
  }

  /// @param by is told of writes, and when reading begins or pauses
  void tuneBuffer(BufferTuning by) {
    tuning = by;
  }

  /// Null if it has none.
  public @Nullable SocketAddress localAddress() {
    return channel.localAddress();
  }

  // ---- its event loop

  @Override
  public Loop loop() {
    return loop;
  }

  @Override
  public void execute(Runnable task) {
    ChannelLoop at = loop;
    at.execute(
        () -> {
          if (!at.equals(loop)) {
            execute(task);
          } else {
            runUnlessMoving(task);
          }
        });
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    SocketTimers.schedule(channel, loop, delay, () -> execute(task));
  }

  private void runUnlessMoving(Runnable task) {
    if (held == null) {
      task.run();
    } else {
      held.add(task);
    }
  }

  @Override
  public void moveTo(Loop target, Runnable then) {
    execute(
        () -> {
          if (target.equals(loop)) {
            then.run();
          } else {
            held = new ArrayDeque<>(0);
            channel.deregister().addListener(_ -> register((ChannelLoop) target, then));
          }
        });
  }

  /// Netty fires the last events of the old loop in a task, which has to run first.
  private void register(ChannelLoop target, Runnable then) {
    loop.execute(
        () -> {
          loop = target;
          target.execute(
              () -> {
                if (channel.isOpen()) {
                  target.netty().register(channel).addListener(_ -> arrive(then));
                } else {
                  arrive(then);
                }
              });
        });
  }

  private void arrive(Runnable then) {
    Queue<Runnable> tasks = requireNonNull(held);
    held = null;
    then.run();
    tasks.forEach(this::runUnlessMoving);
  }

  // ---- its data

  @Override
  public void setReading(boolean reads) {
    boolean changes = reads != isReading();
    channel.config().setAutoRead(reads);
    if (changes && tuning != null) {
      tuning.onReading();
    }
  }

  @Override
  public boolean isReading() {
    return channel.config().isAutoRead();
  }

  @Override
  public void write(ByteBuf data) {
    if (tuning != null) {
      tuning.onWrite();
    }
    channel.write(data, channel.voidPromise());
  }

  @Override
  public void flush() {
    if (channel.isActive()) { // otherwise it is still connecting, or closed
      channel.flush();
    }
  }

  @Override
  public void whenWritten(Runnable task) {
    channel.write(Unpooled.EMPTY_BUFFER).addListener(_ -> task.run());
    flush();
  }

  @Override
  public boolean isWritable() {
    return channel.isWritable();
  }

  @Override
  public void setWaterMarks(int lowBytes, int highBytes) {
    channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(lowBytes, highBytes));
  }

  @Override
  public long pendingBytes() {
    ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer(); // null after a FIN
    return pending == null ? 0 : pending.totalPendingWriteBytes();
  }

  @Override
  public int pendingBuffers() {
    ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
    return pending == null ? 0 : pending.size() + SendQueue.unflushedBuffers(channel);
  }

  @Override
  public int kernelBytes() {
    if (!(channel instanceof UnixChannel) || !channel.isOpen()) {
      return 0;
    }
    int index = channel instanceof DomainSocketChannel ? WMEM_ALLOC : WMEM_QUEUED;
    try {
      return channel
          .config()
          .getOption(SO_MEMINFO)
          .order(ByteOrder.nativeOrder())
          .getInt(index * Integer.BYTES);
    } catch (ChannelException _) {
      return 0; // a sandbox can lack the option; then only writes count as progress
    }
  }

  // ---- its end

  @Override
  public boolean resetDiscardsQueue() {
    return !(channel instanceof DomainSocketChannel);
  }

  @Override
  public boolean isOpen() {
    return channel.isOpen();
  }

  @Override
  public void whenClosed(Runnable task) {
    channel.closeFuture().addListener(_ -> execute(task));
  }

  @Override
  public void shutdownOutput() {
    ((DuplexChannel) channel).shutdownOutput();
  }

  @Override
  public void setResetOnClose(boolean resets) {
    Resets.setOnClose(channel, resets);
  }

  @Override
  public void close() {
    channel.close();
  }

  @Override
  public void reset() {
    Resets.reset(channel);
  }
}
