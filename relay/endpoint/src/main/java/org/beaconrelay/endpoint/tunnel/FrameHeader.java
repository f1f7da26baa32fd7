package org.beaconrelay.endpoint.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/// The header of each frame, in both versions of the protocol.
///
/// ```text
///  0                   1                   2                   3
///  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
/// +---------------+-----------------------------------------------+
/// |     type      |               length of the payload           |  0
/// +---------------+-----------------------------------------------+
/// |                       connection number                       |  4
/// +---------------------------------------------------------------+
/// ```
public final class FrameHeader {
  public static final int LENGTH = 8;

  /// The most bytes of a connection in one frame.
  public static final int MAX_DATA_BYTES = 1 << 16;

  /// What a read leaves free in front of its data: enough for the header and the fields of DATA.
  public static final int HEADROOM_BYTES = 16;

  private FrameHeader() {}

  /// @param type its value on the wire is its position in its enum, from 1
  public static ByteBuf write(ByteBuf to, Enum<?> type, int payloadLength, int number) {
    return to.writeByte(type.ordinal() + 1).writeMedium(payloadLength).writeInt(number);
  }

  /// An empty buffer on the heap: if direct memory ran out here, a frame would be missing in a
  /// tunnel that goes on.
  public static ByteBuf newBuffer(int length) {
    return Unpooled.wrappedBuffer(new byte[length]).clear();
  }
}
