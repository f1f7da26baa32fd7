package org.beaconrelay.endpoint.tunnel.v1;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.time.Duration;
import org.beaconrelay.endpoint.machine.ResetReason;
import org.beaconrelay.endpoint.machine.Socket;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.session.ProtocolException;
import org.beaconrelay.endpoint.tunnel.FrameHeader;
import org.beaconrelay.endpoint.tunnel.UnreadFrames;
import org.jspecify.annotations.Nullable;

/// One end of a tunnel that carries one connection after the other, `beacon-tunnel/1`: for
/// enrolment, and for endpoints of earlier versions. It joins each connection to its [LocalSocket].
///
/// Flow control is TCP's: an end that cannot write to one side stops reading from the other.
///
/// **Thread:** the loop of its socket.
public abstract class Tunnel extends FrameHandler implements LocalSocket.Peer {
  /// If a RESET frame cannot be sent within this time, the link is reset, because the data in front
  /// of it may be stuck.
  private static final long RESET_TIMEOUT_S = 1;

  static final long EVERYTHING = -1;

  final TunnelState state = new TunnelState();

  /// The socket of the current connection.
  volatile @Nullable LocalSocket side;

  /// The bytes that the peer has sent of the current connection, and one more after its END.
  long receivedBytes;

  /// Whether no further connection may begin.
  boolean closing;

  /// Whether something was received since this was last set to `false`.
  boolean active;

  private boolean inUse;
  private int dataNumber;

  Tunnel(Socket socket) {
    super(socket);
  }

  /// Whether it has no open socket of a caller or service. Any thread.
  public boolean isIdle() {
    LocalSocket current = side;
    return current == null || !current.socket().isOpen();
  }

  /// A connection begins.
  void use() {
    inUse = true;
    receivedBytes = 0;
  }

  /// Detaches the current connection from this tunnel.
  void disconnect() {
    if (side != null) {
      side.detach();
      side = null;
    }
  }

  // ---- received from the peer

  @Override
  public void onReceived(ByteBuf bytes) throws IOException {
    active = true;
    super.onReceived(bytes);
  }

  @Override
  public void onReadComplete() {
    if (side != null) {
      side.flush();
    }
    flushTunnel();
  }

  @Override
  public void onData(ByteBuf part) throws ProtocolException {
    boolean counts = false;
    try {
      counts = state.receive(FrameType.DATA, dataNumber);
    } finally {
      if (!counts) {
        part.release();
      }
    }
    if (!counts) {
      return;
    }
    receivedBytes += part.readableBytes();
    if (side == null) {
      onEarlyData(part);
    } else {
      onAnswer();
      side.write(part);
    }
  }

  @Override
  public void onFrame(FrameType type, int number, ByteBuf payload) throws ProtocolException {
    if (type == FrameType.DATA) {
      dataNumber = number;
      return;
    }
    unread.checkRead(0);

    if (state.receive(type, number)) {
      switch (type) {
        case PING -> onPing(number);
        case PONG -> onPong(number);
        case CLOSE -> onClose(number, payload.isReadable(8) ? payload.readLong() : EVERYTHING);
        case END -> {
          receivedBytes++;
          onAnswer();
          if (side == null) {
            onEarlyEnd();
          } else {
            side.end();
          }
        }
        case RESET -> onReset();
        default -> onOther(type, payload);
      }
    }
    endConnectionIfOver();
  }

  /// The peer has aborted the connection.
  final void onReset() {
    if (side == null) {
      onEarlyReset();
    } else {
      side.abort();
    }
    if (state.maySend()) {
      abortConnection();
    }
  }

  /// A frame that only one of the roles gets.
  abstract void onOther(FrameType type, ByteBuf payload) throws ProtocolException;

  /// Bytes for a service that is not connected yet.
  void onEarlyData(ByteBuf part) {
    part.release();
  }

  void onEarlyEnd() {}

  void onEarlyReset() {}

  /// A frame of the current connection has arrived, so the peer has started it.
  void onAnswer() {}

  void onPing(int number) {
    send(FrameType.PONG, number);
  }

  /// @param number from the PING
  void onPong(int number) {}

  /// The peer starts no connection after this number.
  ///
  /// @param arrivedBytes how much the peer has received of the current connection if it can receive
  ///   nothing more, with one added for an END; [#EVERYTHING] if it still receives
  abstract void onClose(int lastNumber, long arrivedBytes);

  /// The current connection is over, and the next one may begin.
  abstract void onIdle();

  /// The link has ended.
  abstract void onEnd();

  // ---- sent to the peer

  @Override
  public void sendData(ByteBuf data) {
    LocalSocket from = side;
    if (from == null || !state.maySend()) {
      data.release();
      return;
    }
    int length = data.readableBytes();
    int start = data.readerIndex() - FrameHeader.LENGTH; // there is headroom
    FrameHeader.write(data.setIndex(start, start), FrameType.DATA, length, state.number());
    write(data.writerIndex(data.writerIndex() + length));
    if (!socket().isWritable()) {
      from.setCredit(0);
    }
  }

  @Override
  public void sendEnd() {
    if (side != null && state.maySend()) {
      state.finish();
      send(FrameType.END, state.number());
      endConnectionIfOver();
    }
  }

  @Override
  public void sendReset() {
    if (side != null && !state.isIdle()) {
      abortConnection();
      endConnectionIfOver();
    }
  }

  private void abortConnection() {
    state.abort();
    socket().setReading(true); // what still comes is dropped, and must not wait for `side`
    writeAndFlush(header(FrameType.RESET, 0, state.number()));
    if (socket().pendingBytes() > 0) {
      afterLastData(
          socket().loop().schedule(Duration.ofSeconds(RESET_TIMEOUT_S), this::reset)::cancel);
    }
  }

  @Override
  public void flushTunnel() {
    socket().flush();
    charge(side == null ? earlyBytes() : UnreadFrames.costBytes(side.socket()));
  }

  /// The memory of the data that waits until the service is connected.
  int earlyBytes() {
    return 0;
  }

  private void endConnectionIfOver() {
    if (inUse && state.isIdle()) {
      inUse = false;
      disconnect();
      socket().setReading(true);
      onIdle();
    }
  }

  // ---- flow control

  @Override
  public void onWritabilityChanged() {
    if (side != null) {
      side.setCredit(socket().isWritable() ? creditBytes() : 0);
    }
  }

  @Override
  public int creditBytes() {
    return LocalSocket.UNLIMITED;
  }

  @Override
  public void onWritable(boolean writable) {
    socket().setReading(writable);
  }

  // ---- the end

  /// Ends the tunnel after its current connection. Any thread.
  @Override
  public void retire() {
    execute(this::close);
  }

  /// Announces that no further connection begins. The tunnel ends after the current one.
  final void close() {
    if (!closing) {
      closing = true;
      state.close();
      send(FrameType.CLOSE, state.number());
      flushTunnel();
      endIfClosing();
    }
  }

  /// Ends the link if no connection is left, and none can come.
  abstract void endIfClosing();

  @Override
  public void onClosed() {
    end();
  }

  @Override
  void fail(Throwable problem) {
    super.fail(problem);
    boolean cutsConnection = inUse;
    end();
    if (cutsConnection || socket().pendingBytes() > 0) {
      reset();
    } else {
      socket().close(); // a reset could destroy a TLS alert on its way to the peer
    }
  }

  private void end() {
    closing = true;
    state.abort(); // a service that is connected later must not be used
    LocalSocket broken = side;
    side = null;
    if (broken != null) {
      broken.detach();
      broken.abort(ResetReason.NO_TUNNEL);
    }
    onEnd();
  }
}
