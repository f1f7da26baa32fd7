package org.beaconrelay.endpoint.enrolment;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;
import org.beaconrelay.endpoint.net.LinkHandler;
import org.beaconrelay.machines.Socket;
import org.beaconrelay.machines.session.ProtocolException;
import org.beaconrelay.machines.tunnel.FrameHeader;

/// The framing of an enrolment, for both ends. Anyone with an invitation can be the peer. So it may
/// send each frame only once, and at most one frame is buffered.
///
/// **Thread:** the loop of its socket, except where a method says otherwise.
abstract class EnrolmentEnd implements LinkHandler {
  private static final int MAX_PAYLOAD_BYTES = 4096;

  private final Socket socket;

  /// The frames that the peer may still send.
  private final Set<EnrolmentFrame> allowed;

  /// The bytes of the next frame that have arrived.
  private final ByteBuf frame =
      Unpooled.buffer(FrameHeader.LENGTH, FrameHeader.LENGTH + MAX_PAYLOAD_BYTES);

  EnrolmentEnd(Socket socket, Set<EnrolmentFrame> ofPeer) {
    this.socket = socket;
    this.allowed = EnumSet.copyOf(ofPeer);
  }

  /// Any thread.
  public final Socket socket() {
    return socket;
  }

  /// @param payload valid during the call
  abstract void onFrame(EnrolmentFrame type, ByteBuf payload) throws IOException;

  @Override
  public final void onReceived(ByteBuf bytes) throws IOException {
    try {
      while (socket.isOpen() && collect(bytes, FrameHeader.LENGTH)) {
        EnrolmentFrame type = type();
        int length = payloadLength(type);
        if (!collect(bytes, FrameHeader.LENGTH + length)) {
          return;
        }
        allowed.remove(type);
        onFrame(type, frame.slice(FrameHeader.LENGTH, length));
        frame.clear();
      }
    } finally {
      bytes.release();
    }
  }

  /// @return whether the frame has at least this length now
  private boolean collect(ByteBuf from, int lengthBytes) {
    frame.writeBytes(from, Math.clamp(lengthBytes - frame.writerIndex(), 0, from.readableBytes()));
    return frame.writerIndex() >= lengthBytes;
  }

  private EnrolmentFrame type() throws ProtocolException {
    int code = frame.getUnsignedByte(0);
    for (EnrolmentFrame type : allowed) {
      if (type.code == code && frame.getInt(Integer.BYTES) == 0) {
        return type;
      }
    }
    throw new ProtocolException("the peer sent bytes that are not the next frame of an enrolment");
  }

  private int payloadLength(EnrolmentFrame type) throws ProtocolException {
    int length = frame.getUnsignedMedium(1);
    if (length > MAX_PAYLOAD_BYTES) {
      throw new ProtocolException("the peer sent a frame %s of %d bytes".formatted(type, length));
    }
    return length;
  }

  /// Any thread.
  final void send(EnrolmentFrame type, byte... payload) {
    ByteBuf out = FrameHeader.newBuffer(FrameHeader.LENGTH + payload.length);
    out.writeByte(type.code).writeMedium(payload.length).writeInt(0).writeBytes(payload);
    socket.execute(
        () -> {
          socket.write(out);
          socket.flush();
        });
  }

  /// Sends a frame, and closes the link behind it. Any thread.
  final void sendLast(EnrolmentFrame type, byte... payload) {
    send(type, payload);
    socket.execute(() -> socket.whenWritten(socket::close));
  }
}
