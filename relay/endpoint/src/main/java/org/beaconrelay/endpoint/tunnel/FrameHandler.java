package org.beaconrelay.endpoint.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.endpoint.session.PeerBudget;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.jspecify.annotations.Nullable;

/// One end of a tunnel, of either version of the protocol: it reads and writes frames, and knows
/// why the tunnel has failed.
///
/// **Thread:** the event loop of its channel.
///
/// @param <T> the types of frames
abstract class FrameHandler<T extends Enum<T>> extends ChannelInboundHandlerAdapter
    implements FrameReader.Sink<T> {
  private static final long DENIED_TIMEOUT_S = 1;

  /// The TLS keys of a tunnel never change, so it is replaced after so many bytes. RFC 8446,
  /// section 5.5, allows about 360 GiB for each key of AES-GCM.
  private static final long MAX_CARRIED_BYTES = 64L << 30;

  /// Much more than the data that waits in a tunnel. Only answers to frames can exceed it.
  static final long MAX_UNREAD_BYTES = 1 << 20;

  /// The same while the peer has exhausted its budget.
  private static final long MAX_UNREAD_BYTES_OVER_BUDGET = 1 << 12;

  /// Unread answers count several times: TLS puts them into buffers of twice their size.
  private static final int CONTROL_WEIGHT = 3;

  private final Channel channel;
  private final FrameReader<T> reader;
  private volatile @Nullable Throwable failure;
  private volatile @Nullable PeerBudget budget;
  private long chargedBytes;
  private long carriedBytes;

  /// At most so much of the channel's backlog is frames other than DATA.
  private long controlBytes;

  /// @param channel its pipeline decrypts what this handler gets
  /// @param types see [FrameReader]
  FrameHandler(Channel channel, T[] types, T data, int dataFieldsLength) {
    this.channel = channel;
    this.reader = new FrameReader<>(types, data, dataFieldsLength, this);
  }

  public final Channel channel() {
    return channel;
  }

  /// Why the tunnel has ended, if there was a problem. Any thread.
  public final @Nullable Throwable failure() {
    return failure;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
    ByteBuf bytes = (ByteBuf) message;
    countCarried(bytes);
    try {
      if (failure == null) { // else the peer has broken the protocol
        reader.read(bytes);
      }
    } finally {
      bytes.release();
    }
  }

  private void countCarried(ByteBuf bytes) {
    carriedBytes += bytes.readableBytes();
    if (carriedBytes >= MAX_CARRIED_BYTES) {
      carriedBytes = 0;
      retire();
    }
  }

  /// Lets another tunnel replace this one, without an effect on connections. Any thread.
  public abstract void retire();

  /// Counts what waits in this tunnel towards the budget of the peer. Any thread.
  public final void chargeTo(PeerBudget peer) {
    budget = peer;
    channel.closeFuture().addListener(_ -> charge(0));
  }

  /// Fails if the peer sends frames, but does not read the answers.
  ///
  /// @param mostBytes that may wait in the channel
  final void checkUnread(long mostBytes) throws ProtocolException {
    if (Backlog.bytes(channel) > mostBytes) {
      throw new ProtocolException("the peer does not read the answers to its frames");
    }
  }

  /// Updates the budget after a flush, and ends the tunnel if it is exhausted.
  ///
  /// @param otherBytes what the tunnel holds outside its channel
  final void charge(long otherBytes) {
    PeerBudget peer = budget;
    if (peer == null) {
      return;
    }
    controlBytes = Math.min(controlBytes, Backlog.bytes(channel));
    long unreadBytes =
        channel.isOpen()
            ? otherBytes + Backlog.costBytes(channel) + CONTROL_WEIGHT * controlBytes
            : 0;
    boolean grows = unreadBytes > chargedBytes;
    peer.hold(unreadBytes - chargedBytes);
    chargedBytes = unreadBytes;
    if (grows && unreadBytes > MAX_UNREAD_BYTES_OVER_BUDGET && peer.isExhausted()) {
      fail(new ProtocolException("its data is not read, and the memory for buffers is used up"));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
    fail(
        problem instanceof DecoderException && problem.getCause() != null
            ? problem.getCause()
            : problem);
  }

  /// Ends the tunnel because of a problem.
  void fail(Throwable problem) {
    failure = failure == null ? problem : failure;
  }

  /// Closes the link with a reset. Any thread.
  public final void reset() {
    Resets.reset(channel);
  }

  /// Runs an action on the event loop, later. Any thread.
  final void execute(Runnable action) {
    channel.eventLoop().execute(action);
  }

  final ScheduledFuture<?> schedule(Runnable action, long delayS) {
    return channel.eventLoop().schedule(action, delayS, TimeUnit.SECONDS);
  }

  // ---- sent to the peer

  /// Writes the header of a frame: see [FrameType].
  static ByteBuf writeHeader(ByteBuf to, Enum<?> type, int payloadLength, int number) {
    return to.writeByte(type.ordinal() + 1).writeMedium(payloadLength).writeInt(number);
  }

  /// On the heap: if direct memory ran out here, a frame would be missing in a tunnel that goes on.
  static ByteBuf newFrame(int length) {
    return Unpooled.wrappedBuffer(new byte[length]).clear();
  }

  final ByteBuf header(T type, int payloadLength, int number) {
    ByteBuf frame = newFrame(FrameType.HEADER_LENGTH + payloadLength);
    controlBytes += frame.capacity();
    return writeHeader(frame, type, payloadLength, number);
  }

  /// Sends a frame with the next flush.
  final void write(ByteBuf frame) {
    countCarried(frame);
    channel.write(frame, channel.voidPromise());
  }

  /// Sends a frame without payload with the next flush.
  final void send(T type, int number) {
    write(header(type, 0, number));
  }

  /// Sends a frame that belongs to no connection. Any thread.
  final void send(T type, byte[] payload) {
    execute(() -> channel.writeAndFlush(header(type, payload.length, 0).writeBytes(payload)));
  }

  /// Runs `action` when all sent data was written to the socket.
  final void afterLastData(Runnable action) {
    channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> action.run());
  }

  /// Ends the tunnel with its connections, and tells the broker why. Any thread.
  ///
  /// @param type of the frame with the reason
  final void deny(T type, DenyReason reason) {
    send(type, new byte[] {(byte) reason.code()});
    execute(
        () -> {
          afterLastData(channel::close);
          schedule(this::reset, DENIED_TIMEOUT_S); // if the broker does not read
        });
  }
}
