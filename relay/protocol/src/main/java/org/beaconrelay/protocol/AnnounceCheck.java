package org.beaconrelay.protocol;

import org.jspecify.annotations.Nullable;

/// The result of checking the received part of an announce.
///
/// The bytes are checked in the order of the wire. The first invalid byte decides, without waiting
/// for later ones (docs/protocol.md, section 4).
public sealed interface AnnounceCheck {
  /// The bytes are valid so far, but the announce is incomplete.
  record Incomplete() implements AnnounceCheck {}

  /// The announce is complete and valid.
  record Complete(Announce announce) implements AnnounceCheck {}

  /// The announce is invalid, whatever follows.
  record Refused(RejectReason reason) implements AnnounceCheck {}

  /// Checks the first `length` of `bytes`.
  ///
  /// @param bytes buffer that begins with the announce
  /// @param length bytes received so far, 0 to 48
  static AnnounceCheck of(byte[] bytes, int length) {
    for (int offset = 0; offset < length; offset++) {
      RejectReason reason = faultAt(bytes, offset);
      if (reason != null) {
        return new Refused(reason);
      }
    }
    return length == Announce.LENGTH ? new Complete(Announce.read(bytes)) : new Incomplete();
  }

  private static @Nullable RejectReason faultAt(byte[] bytes, int offset) {
    int value = bytes[offset] & 0xFF;
    return switch (offset) {
      case 0, 1, 2 -> value == FrameLayout.magicByte(offset) ? null : RejectReason.MALFORMED;
      case 3 -> versionFault(value);
      case Announce.TYPE_OFFSET -> value == Announce.TYPE ? null : RejectReason.MALFORMED;
      case Announce.ROLE_OFFSET -> value == 1 || value == 2 ? null : RejectReason.BAD_ROLE;
      case Announce.FLAGS_OFFSET -> value == 0 ? null : RejectReason.BAD_FLAGS;
      case Announce.FLAGS_OFFSET + 1 ->
          flagsFault(value, bytes[Announce.ROLE_OFFSET] == Role.BROKER.code());
      case Announce.TAG_OFFSET,
          Announce.TAG_OFFSET + 1,
          Announce.TAG_OFFSET + 2,
          Announce.TAG_OFFSET + 3 ->
          value == 0 || (bytes[Announce.FLAGS_OFFSET + 1] & Announce.TAG) != 0
              ? null
              : RejectReason.MALFORMED;
      // info_hash and wait_ms: every value is valid.
      default -> null;
    };
  }

  private static @Nullable RejectReason versionFault(int digit) {
    if (digit == FrameLayout.magicByte(3)) {
      return null;
    }
    return digit >= '0' && digit <= '9' ? RejectReason.UNSUPPORTED_VERSION : RejectReason.MALFORMED;
  }

  private static @Nullable RejectReason flagsFault(int flags, boolean isBroker) {
    int rest = flags & ~(Announce.IGNORED | Announce.TUNNEL | Announce.PROOF);
    if (rest != 0 && rest != Announce.TAG && !(isBroker && rest == Announce.LIST)) {
      return RejectReason.BAD_FLAGS;
    }
    return (flags & Announce.TUNNEL) != 0 ? RejectReason.TUNNEL_UNSUPPORTED : null;
  }
}
