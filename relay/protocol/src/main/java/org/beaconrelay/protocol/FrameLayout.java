package org.beaconrelay.protocol;

import java.nio.ByteBuffer;

/// Encodes and decodes a [Frame].
final class FrameLayout {
  /// "BCN1", the first four bytes of every BRP/1 message.
  static final int MAGIC = 0x42434E31;

  static final int TYPE_WAITING = 2;
  static final int TYPE_PAIRED = 3;
  static final int TYPE_REJECTED = 4;
  static final int TYPE_CHALLENGE = 5;
  static final int CODE_QUEUED = 1;
  static final int TYPE_OFFSET = 4;
  static final int CODE_OFFSET = 5;
  static final int RETRY_AFTER_OFFSET = 6;
  static final int PAIR_ID_OFFSET = 8;

  private FrameLayout() {}

  /// Byte `offset`, 0 to 3, of the magic, as an unsigned value.
  static int magicByte(int offset) {
    return MAGIC >>> (24 - 8 * offset) & 0xFF;
  }

  static byte[] bytes(int type, int code, int retryAfterS, long pairId) {
    return ByteBuffer.allocate(Frame.LENGTH)
        .putInt(MAGIC)
        .put((byte) type)
        .put((byte) code)
        .putShort((short) retryAfterS)
        .putLong(pairId)
        .array();
  }

  static Frame parse(byte[] bytes) {
    if (bytes.length < Frame.LENGTH) {
      throw new IllegalArgumentException("a frame has 16 bytes, not " + bytes.length);
    }
    ByteBuffer frame = ByteBuffer.wrap(bytes);
    if (frame.getInt(0) != MAGIC) {
      throw new IllegalArgumentException("not a BRP/1 relay: the frame does not begin with BCN1");
    }
    int code = Byte.toUnsignedInt(frame.get(CODE_OFFSET));
    int retryAfterS = Short.toUnsignedInt(frame.getShort(RETRY_AFTER_OFFSET));
    return switch (bytes[TYPE_OFFSET]) {
      case TYPE_WAITING -> new Frame.Waiting();
      case TYPE_PAIRED -> new Frame.Paired(frame.getLong(PAIR_ID_OFFSET));
      case TYPE_REJECTED -> {
        RejectReason reason = RejectReason.ofCode(code);
        if (reason == null) {
          throw new IllegalArgumentException("unknown reject code " + code);
        }
        yield new Frame.Rejected(reason, retryAfterS);
      }
      case TYPE_CHALLENGE -> new Frame.Challenge();
      default -> throw new IllegalArgumentException("unknown frame type " + bytes[TYPE_OFFSET]);
    };
  }
}
