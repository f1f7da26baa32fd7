package org.beaconrelay.endpoint.tunnel.v1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.time.Duration;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.Socket;
import org.beaconrelay.endpoint.net.ChannelSocket;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.net.Resets;
import org.beaconrelay.endpoint.net.SocketTimers;
import org.beaconrelay.endpoint.session.CounterRanges;
import org.beaconrelay.endpoint.session.PeerBudget;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.tunnel.FrameReader;
import org.beaconrelay.endpoint.tunnel.UnreadFrames;
import org.jspecify.annotations.Nullable;

/// Reads and writes the frames of a [Tunnel], and records why the tunnel has failed.
///
/// **Thread:** the event loop of its channel.
abstract class FrameHandler extends ChannelInboundHandlerAdapter
    implements FrameReader.Sink<FrameType> {
  private final Channel channel;
  private final FrameReader<FrameType> reader;
  private volatile @Nullable Throwable failure;
  private final Socket socket;
  final UnreadFrames unread;
  private long carriedBytes;

  /// @param channel its pipeline decrypts what this handler gets
  FrameHandler(Channel channel) {
    this.channel = channel;
    this.reader = new FrameReader<>(FrameType.values(), FrameType.DATA, 0, this);
    this.socket = new ChannelSocket(channel, channel.eventLoop());
    this.unread = new UnreadFrames(socket);
  }

  public final Socket socket() {
    return socket;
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
    if (carriedBytes >= CounterRanges.PROTOCOL.maxTunnelBytes()) {
      carriedBytes = 0;
      retire();
    }
  }

  /// Lets another tunnel replace this one, without an effect on connections. Any thread.
  public abstract void retire();

  /// Counts what waits in this tunnel towards the budget of the peer. Any thread.
  public final void chargeTo(PeerBudget peer) {
    execute(() -> unread.chargeTo(peer));
  }

  /// Updates the budget after a flush, and ends the tunnel if it is exhausted.
  ///
  /// @param otherBytes what the tunnel holds outside its channel
  final void charge(long otherBytes) {
    try {
      unread.update(otherBytes);
    } catch (ProtocolException e) {
      fail(e);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
    fail(ErrorText.withoutDecoder(problem));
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
    socket.loop().execute(action);
  }

  /// Does nothing if the link closes before.
  final Loop.Scheduled schedule(Runnable action, long delayS) {
    return SocketTimers.schedule(channel, Duration.ofSeconds(delayS), action);
  }

  // ---- sent to the peer

  final ByteBuf header(FrameType type, int payloadLength, int number) {
    return unread.newFrame(type, payloadLength, number);
  }

  /// Sends a frame with the next flush.
  final void write(ByteBuf frame) {
    countCarried(frame);
    channel.write(frame, channel.voidPromise());
  }

  /// Sends a frame without payload with the next flush.
  final void send(FrameType type, int number) {
    write(header(type, 0, number));
  }

  /// Sends a frame that belongs to no connection. Any thread.
  final void send(FrameType type, byte[] payload) {
    execute(() -> channel.writeAndFlush(header(type, payload.length, 0).writeBytes(payload)));
  }

  /// Runs `action` when all sent data was written to the socket.
  final void afterLastData(Runnable action) {
    channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> action.run());
  }
}
