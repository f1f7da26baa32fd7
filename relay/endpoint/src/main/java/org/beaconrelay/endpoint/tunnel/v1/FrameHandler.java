package org.beaconrelay.endpoint.tunnel.v1;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.time.Duration;
import org.beaconrelay.endpoint.machine.Socket;
import org.beaconrelay.endpoint.net.LinkHandler;
import org.beaconrelay.endpoint.session.CounterRanges;
import org.beaconrelay.endpoint.session.PeerBudget;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.tunnel.FrameReader;
import org.beaconrelay.endpoint.tunnel.UnreadFrames;
import org.jspecify.annotations.Nullable;

/// Reads and writes the frames of a [Tunnel], and records why the tunnel has failed.
///
/// **Thread:** the loop of its socket.
abstract class FrameHandler implements LinkHandler, FrameReader.Sink<FrameType> {

  private final FrameReader<FrameType> reader;
  private volatile @Nullable Throwable failure;
  private final Socket socket;
  final UnreadFrames unread;
  private long carriedBytes;

  FrameHandler(Socket socket) {
    this.reader = new FrameReader<>(FrameType.values(), FrameType.DATA, 0, this);
    this.socket = socket;
    this.unread = new UnreadFrames(socket);
  }

  public final Socket socket() {
    return socket;
  }

  /// Why the tunnel has ended, if there was a problem. Any thread.
  public final @Nullable Throwable failure() {
    return failure;
  }

  @Override
  public void onReceived(ByteBuf bytes) throws IOException {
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
  /// @param otherBytes what the tunnel holds outside its socket
  final void charge(long otherBytes) {
    try {
      unread.update(otherBytes);
    } catch (ProtocolException e) {
      fail(e);
    }
  }

  @Override
  public void onFailure(Throwable problem) {
    fail(problem);
  }

  /// Ends the tunnel because of a problem.
  void fail(Throwable problem) {
    failure = failure == null ? problem : failure;
  }

  /// Closes the link with a reset. Any thread.
  public final void reset() {
    socket.reset();
  }

  /// Runs an action on the event loop, later. Any thread.
  final void execute(Runnable action) {
    socket.loop().execute(action);
  }

  /// Does nothing if the link closes before.
  final void schedule(Runnable action, long delayS) {
    socket.schedule(Duration.ofSeconds(delayS), action);
  }

  // ---- sent to the peer

  final ByteBuf header(FrameType type, int payloadLength, int number) {
    return unread.newFrame(type, payloadLength, number);
  }

  /// Sends a frame with the next flush.
  final void write(ByteBuf frame) {
    countCarried(frame);
    socket.write(frame);
  }

  final void writeAndFlush(ByteBuf frame) {
    write(frame);
    socket.flush();
  }

  /// Sends a frame without payload with the next flush.
  final void send(FrameType type, int number) {
    write(header(type, 0, number));
  }

  /// Sends a frame that belongs to no connection. Any thread.
  final void send(FrameType type, byte[] payload) {
    execute(() -> writeAndFlush(header(type, payload.length, 0).writeBytes(payload)));
  }

  /// Runs `action` when all sent data was written to the socket.
  final void afterLastData(Runnable action) {
    socket.whenWritten(action);
  }
}
