package org.beaconrelay.endpoint.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownException;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.unix.Errors;
import io.netty.channel.unix.Errors.NativeIoException;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The connection outside the tunnel: from a caller to the broker, or from the bridge to the
/// service. It forwards data, FIN and reset unchanged in both directions. Until the peer's FIN has
/// arrived, every way to close the socket sends a reset, also the death of the process.
///
/// Its channel needs `ALLOW_HALF_CLOSURE`, and `AUTO_CLOSE` off: a service may answer and close
/// before it has read everything, and the answer must still arrive.
///
/// **Thread:** the event loop of its channel, which is also the tunnel's.
public final class PlainSide extends ChannelInboundHandlerAdapter {
  /// How long the data in front of a reset can stand still before it is discarded.
  private static final Duration LAST_DATA_TIMEOUT = Duration.ofSeconds(5);

  /// The same if it is complete, because a FIN came before the reset.
  private static final Duration COMPLETE_DATA_TIMEOUT = Duration.ofSeconds(30);

  static final int ALL = Integer.MAX_VALUE;

  /// A pause of this length counts as the end of an answer.
  private static final Duration SILENCE = Duration.ofSeconds(1);

  /// SOL_SOCKET and SO_ERROR of socket(7). Reading it clears the error.
  private static final ChannelOption<Integer> SO_ERROR =
      new IntegerUnixChannelOption("SO_ERROR", 1, 4);

  /// The direction to the channel.
  private enum Output {
    OPEN,
    /// The peer has sent everything, and the last data is being written.
    ENDING,
    /// The FIN was sent.
    SHUT
  }

  /// What has happened last on the channel.
  private enum Latest {
    NOTHING,
    READ,
    WRITTEN
  }

  private final Channel channel;
  private final Queue<ByteBuf> early = new ArrayDeque<>();
  private @Nullable Peer tunnel;
  private boolean inputEnded;
  private Output output = Output.OPEN;
  private boolean outputBroken;
  private boolean wasReset;
  private boolean closesAfterAnswer;
  private Latest latest = Latest.NOTHING;
  private boolean expectsReset;
  private long reads;
  private long writes;

  /// The connection that this side belongs to.
  interface Peer {
    /// @param data with [Headroom] in front; released by this method
    void sendData(ByteBuf data);

    void sendEnd();

    void sendReset();

    /// How many bytes of the side may be read at the moment.
    int readableBytes();

    /// @param writable whether the side can take more data
    void onWritable(boolean writable);

    void flushTunnel();

    /// False while the connection waits for another tunnel.
    default boolean hasPath() {
      return true;
    }
  }

  private PlainSide(Channel channel) {
    this.channel = channel;
  }

  /// Adds a side to a channel, which does not read until it has a tunnel.
  public static PlainSide addTo(Channel channel) {
    PlainSide side = new PlainSide(channel);
    channel.config().setAutoRead(false);
    channel.config().setRecvByteBufAllocator(new Headroom(side::creditBytes));
    Resets.setOnClose(channel, true);
    channel.pipeline().addLast(side);
    return side;
  }

  /// The side that was added to a channel.
  public static PlainSide of(Channel channel) {
    return channel.pipeline().get(PlainSide.class);
  }

  public Channel channel() {
    return channel;
  }

  /// Moves the channel to another event loop if necessary, and then runs `action` there, also if
  /// the channel has been closed. Any thread.
  public void moveTo(EventLoop loop, Runnable action) {
    LoopChange.move(
        channel,
        loop,
        () -> {
          if (!channel.isOpen()) {
            releaseEarly(); // it may have missed channelInactive
          }
          action.run();
        });
  }

  /// Connects it to a tunnel, and starts reading.
  void attach(Peer to) {
    tunnel = to;
    for (ByteBuf data = early.poll(); data != null; data = early.poll()) {
      to.sendData(data);
    }
    if (wasReset) {
      to.sendReset();
    } else if (inputEnded) {
      to.sendEnd();
    } else {
      setReading(to.readableBytes());
    }
  }

  // ---- from the channel to the tunnel

  private int creditBytes() {
    return tunnel == null || inputEnded ? ALL : tunnel.readableBytes();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf data = (ByteBuf) message;
    if (inputEnded) {
      data.release();
    } else if (tunnel == null) {
      early.add(data); // Netty can read once more after it was told to stop
    } else if (closesAfterAnswer) {
      data.release();
      tunnel.sendReset();
      reset();
    } else {
      latest = Latest.READ;
      reads++;
      tunnel.sendData(data);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (tunnel != null) {
      tunnel.flushTunnel();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      onInputEnd(!wasReset);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    releaseEarly();
    if (inputEnded && output == Output.OPEN && tunnel != null) {
      tunnel.sendReset(); // nothing takes what the peer still sends
    }
    onInputEnd(false);
  }

  private void releaseEarly() {
    early.forEach(ByteBuf::release);
    early.clear();
  }

  private void onInputEnd(boolean complete) {
    Peer to = tunnel;
    if (inputEnded) {
      return;
    }
    inputEnded = true;
    if (!complete) {
      wasReset = true;
      if (to != null) {
        to.sendReset();
      }
      reset();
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

  /// A read or a write has failed. tcp(7): EPIPE means that the FIN arrived before the reset, so
  /// the unread data is complete.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
    if (!(problem instanceof IOException)) {
      resetBoth(); // data can be lost, for instance because an allocation has failed
      context.fireExceptionCaught(problem);
      return;
    }
    Throwable cause =
        problem instanceof ChannelOutputShutdownException ? problem.getCause() : problem;
    onBroken(
        !(cause instanceof NativeIoException error
            && error.expectedErr() == Errors.ERRNO_EPIPE_NEGATIVE));
  }

  /// The socket has an error while it is not read. EPIPE alone changes nothing: all data has
  /// arrived, and a host that has forgotten a closed socket answers keepalive probes with a reset.
  public void onPendingError() {
    int error = channel.config().getOption(SO_ERROR);
    if (error != 0 && -error != Errors.ERRNO_EPIPE_NEGATIVE) {
      onBroken(true);
    }
  }

  /// The socket takes nothing any more. What it has received is passed on while the peer takes it.
  private void onBroken(boolean isReset) {
    boolean isFirst = !outputBroken;
    outputBroken = true;
    wasReset |= isReset;
    if (tunnel == null) {
      onInputEnd(false);
    } else if (inputEnded) {
      closeBroken(tunnel);
    } else if (isFirst) {
      afterSilence(
          isReset ? LAST_DATA_TIMEOUT : COMPLETE_DATA_TIMEOUT,
          () -> reads,
          tunnel::hasPath,
          this::resetBoth);
    }
  }

  /// Closes a channel that has sent everything, but takes nothing any more.
  private void closeBroken(Peer to) {
    to.sendReset(); // what the peer still sends cannot be delivered
    to.flushTunnel();
    channel.close();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (tunnel != null) {
      tunnel.onWritable(canTakeMore());
    }
  }

  /// Whether the tunnel may be read. After the peer's last byte it always may: frames for other
  /// purposes follow, and a channel that has sent its FIN is never writable.
  boolean canTakeMore() {
    return output != Output.OPEN || channel.isWritable();
  }

  // ---- from the tunnel to the channel

  void write(ByteBuf data) {
    latest = Latest.WRITTEN;
    writes++;
    if (outputBroken) {
      data.release();
    } else {
      channel.write(data, channel.voidPromise());
    }
  }

  void flush() {
    if (channel.isActive()) { // else it is still connecting
      channel.flush();
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    channel.flush();
  }

  /// Reads from the channel, or stops that if there is no credit.
  void setReading(int atMostBytes) {
    channel.config().setAutoRead(atMostBytes > 0);
  }

  /// The peer has sent everything.
  void end() {
    output = Output.ENDING;
    afterLastData(
        () -> {
          output = Output.SHUT;
          Resets.setOnClose(channel, false);
          ((DuplexChannel) channel).shutdownOutput();
          closeIfEnded();
        });
  }

  /// The peer aborts the connection. If it had already sent everything, this side gets time to read
  /// that, because a reset would destroy it.
  void abort() {
    inputEnded = true; // what this side still sends is discarded
    if (output != Output.OPEN) {
      setReading(ALL);

    } else {
      afterLastData(() -> resetWhenSent(1));
    }
    afterSilence(LAST_DATA_TIMEOUT, this::outputProgress, () -> true, channel::close);
  }

  /// A reset discards the kernel's send queue.
  private void resetWhenSent(long pauseMs) {
    if (Backlog.kernelBytes(channel) == 0) {
      reset();
    } else {
      channel
          .eventLoop()
          .schedule(
              () -> resetWhenSent(Math.min(2 * pauseMs, SILENCE.toMillis())),
              pauseMs,
              TimeUnit.MILLISECONDS);
    }
  }

  /// A number that changes whenever the other end of the socket takes data.
  private long outputProgress() {
    return (writes << Integer.SIZE) + Backlog.bytes(channel) + Backlog.kernelBytes(channel);
  }

  /// The peer has aborted the connection, but data still waits. The socket gets that only while it
  /// keeps reading.
  void expectReset() {
    if (!expectsReset) {
      expectsReset = true;
      afterSilence(LAST_DATA_TIMEOUT, this::outputProgress, () -> true, this::resetBoth);
    }
  }

  /// Closes the connection after the current answer, because data from the caller no longer reaches
  /// the service. The caller is reset when the answer has ended, or as soon as it sends something,
  /// so that it can try again.
  void closeAfterAnswer() {
    closesAfterAnswer = true;
    afterSilence(SILENCE, this::transfers, () -> latest == Latest.WRITTEN, this::reset);
  }

  /// Resets the connection when it has been quiet for so long, unless data waits or the socket has
  /// sent its FIN. Any thread.
  public static void resetWhenQuiet(Channel channel, Duration time) {
    PlainSide side = channel.pipeline().get(PlainSide.class);
    if (side != null && channel.isRegistered()) { // else it is closing, or has just come
      channel
          .eventLoop()
          .execute(() -> side.afterSilence(time, side::transfers, side::isIdle, side::resetBoth));
    }
  }

  private long transfers() {
    return reads + writes;
  }

  private boolean isIdle() {
    return !inputEnded
        && output != Output.ENDING
        && channel.config().isAutoRead()
        && Backlog.bytes(channel) + Backlog.kernelBytes(channel) == 0;
  }

  private void resetBoth() {
    wasReset = true;
    inputEnded = true;
    if (tunnel != null) {
      tunnel.sendReset();
    }
    reset();
  }

  /// Runs `action` after the first interval without progress in which `condition` holds, unless the
  /// channel closes before.
  private void afterSilence(
      Duration interval, LongSupplier progress, BooleanSupplier condition, Runnable action) {
    if (!channel.isOpen()) {
      return;
    }
    long before = progress.getAsLong();
    Runnable check =
        () -> {
          if (channel.isOpen()
              && channel.eventLoop().inEventLoop()
              && progress.getAsLong() == before
              && condition.getAsBoolean()) {
            action.run();
          } else {
            afterSilence(interval, progress, condition, action);
          }
        };
    channel.eventLoop().schedule(check, interval.toMillis(), TimeUnit.MILLISECONDS);
  }

  /// The tunnel carries another connection from now on, or has ended.
  void detach() {
    tunnel = null;
  }

  /// Takes back data that the tunnel has not delivered. The next one gets it.
  void takeBack(Queue<ByteBuf> data) {
    early.addAll(data);
    data.clear();
  }

  private void afterLastData(Runnable action) {
    channel.write(Unpooled.EMPTY_BUFFER).addListener(_ -> action.run());
    flush();
  }

  private void closeIfEnded() {
    if (inputEnded && output == Output.SHUT) {
      channel.close();
    }
  }

  /// Closes the connection with a reset. Idempotent.
  public void reset() {
    Resets.reset(channel);
  }
}
