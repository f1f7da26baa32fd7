package org.beaconrelay.machines.tunnel;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import org.beaconrelay.machines.session.ProtocolException;

/// The message in which a bridge tells a broker whether it is full, and which services it cannot
/// reach. It is sent in a NOTICE frame. On the wire, it is 1 byte for `isFull`, and then the
/// services as in a [ServiceOffer].
///
/// @param isFull whether a connection of this broker would have to wait for room
/// @param unreachable the services to which the bridge's latest attempt to connect has failed, or
///   whose health check fails
public record BridgeNotice(boolean isFull, ServiceOffer unreachable) {
  /// The state that a broker assumes until the first notice.
  public static final BridgeNotice NONE = new BridgeNotice(false, ServiceOffer.NONE);

  /// The state of the bridge, for messages.
  public String text() {
    String room = isFull ? "is full" : "has room";
    return unreachable.names().isEmpty()
        ? room
        : room + ", and cannot reach these services: " + unreachable;
  }

  public byte[] toBytes() {
    byte[] names = unreachable.toBytes();
    return ByteBuffer.allocate(1 + names.length).put((byte) (isFull ? 1 : 0)).put(names).array();
  }

  /// @throws ProtocolException if the payload is not as described above
  public static BridgeNotice read(ByteBuf in) throws ProtocolException {
    if (!in.isReadable()) {
      throw new ProtocolException("the bridge sent an empty notice");
    }
    return new BridgeNotice(in.readBoolean(), ServiceOffer.read(in));
  }
}
