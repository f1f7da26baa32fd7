package org.beaconrelay.protocol;

import java.nio.ByteBuffer;

/// The first message of an endpoint: its role and the info_hash (docs/protocol.md, section 3).
///
/// ```text
///  0                   1                   2                   3
///  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
/// +---------------------------------------------------------------+
/// |                   magic "BCN1" = 42 43 4E 31                  |  0
/// +---------------+---------------+---------------------+-+-+-+-+-+
/// |   type = 1    |     role      |        zero         |L|T|P|0|0|  4
/// +---------------+---------------+---------------------+-+-+-+-+-+
/// |                                                               |  8
/// |                     info_hash (32 bytes)                      |
/// |                                                               |
/// +---------------------------------------------------------------+
/// |                            wait_ms                            | 40
/// +---------------------------------------------------------------+
/// |                              tag                              | 44
/// +---------------------------------------------------------------+
/// ```
///
/// P = PROOF offered. For L, T and the tag, see [BridgeTag]. All integers are unsigned and
/// big-endian.
///
/// @param proof whether the endpoint can prove that it has a certificate of the bridge CA
/// @param waitMs maximum wait for a counterpart, 0 to 2^32 - 1 ms; 0 = as long as the relay allows
public record Announce(Role role, boolean proof, InfoHash infoHash, long waitMs) {
  /// The fixed length on the wire.
  public static final int LENGTH = 48;

  /// Bit 0 of flags, which is ignored.
  static final int IGNORED = 1;

  /// Bit 1 of flags: requests outer TLS after pairing, which no relay supports.
  static final int TUNNEL = 1 << 1;

  /// Bit 2 of flags: the endpoint offers a proof.
  static final int PROOF = 1 << 2;

  /// Bit 3 of flags: the announce has a tag.
  static final int TAG = 1 << 3;

  /// Bit 4 of flags: a broker asks which bridges wait.
  static final int LIST = 1 << 4;

  static final int TYPE = 1;
  static final int TYPE_OFFSET = 4;
  static final int ROLE_OFFSET = 5;
  static final int FLAGS_OFFSET = 6;
  static final int INFO_HASH_OFFSET = 8;
  static final int WAIT_MS_OFFSET = 40;
  static final int TAG_OFFSET = 44;

  private static final long MAX_WAIT_MS = 0xFFFF_FFFFL;

  /// @throws IllegalArgumentException if `waitMs` is out of range
  public Announce {
    if (waitMs < 0 || waitMs > MAX_WAIT_MS) {
      throw new IllegalArgumentException("wait_ms must be 0 to 4294967295, not " + waitMs);
    }
  }

  /// Creates an announce without a proof that waits as long as the relay allows.
  public static Announce of(Role role, InfoHash infoHash) {
    return new Announce(role, false, infoHash, 0);
  }

  /// Decodes 48 bytes that [AnnounceCheck] has accepted.
  static Announce read(byte[] bytes) {
    int flags = bytes[FLAGS_OFFSET + 1];
    return new Announce(
        bytes[ROLE_OFFSET] == Role.BRIDGE.code() ? Role.BRIDGE : Role.BROKER,
        (flags & PROOF) != 0,
        InfoHash.read(bytes, INFO_HASH_OFFSET),
        Integer.toUnsignedLong(ByteBuffer.wrap(bytes).getInt(WAIT_MS_OFFSET)));
  }

  /// Encodes the announce in 48 bytes, without a tag.
  public byte[] toBytes() {
    return toBytes(BridgeTag.NONE);
  }

  /// Encodes the announce in 48 bytes.
  public byte[] toBytes(BridgeTag tag) {
    byte[] bytes = new byte[LENGTH];
    infoHash.write(bytes, INFO_HASH_OFFSET);
    return ByteBuffer.wrap(bytes)
        .putInt(FrameLayout.MAGIC)
        .put((byte) TYPE)
        .put((byte) role.code())
        .putShort((short) ((proof ? PROOF : 0) | tag.flags()))
        .putInt(WAIT_MS_OFFSET, (int) waitMs)
        .putInt(TAG_OFFSET, tag.value())
        .array();
  }
}
