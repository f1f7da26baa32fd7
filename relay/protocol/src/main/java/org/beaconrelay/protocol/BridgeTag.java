package org.beaconrelay.protocol;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/// The part of an announce that names bridge processes (docs/protocol.md, section 5.1). A bridge
/// process draws a random tag, and a broker can ask for it. A tag is a hint for pairing, and proves
/// nothing.
///
/// @param value 0 unless the kind is [Kind#VALUE]
public record BridgeTag(Kind kind, int value) {
  /// The value of a bridge that has announced no tag.
  public static final int UNTAGGED = 0;

  public static final BridgeTag NONE = new BridgeTag(Kind.NONE, 0);
  public static final BridgeTag LIST = new BridgeTag(Kind.LIST, 0);

  /// The endpoint's use of the tag.
  public enum Kind {
    /// A broker takes any bridge.
    NONE,
    /// A bridge has this tag, or a broker takes only a bridge with it.
    VALUE,
    /// A broker wants no bridge, but a [BridgeList].
    LIST
  }

  /// @throws IllegalArgumentException if a kind without a value has one
  public BridgeTag {
    if (kind != Kind.VALUE && value != 0) {
      throw new IllegalArgumentException("%s has no value".formatted(kind));
    }
  }

  public static BridgeTag of(int value) {
    return new BridgeTag(Kind.VALUE, value);
  }

  /// Decodes the tag of 48 bytes that [AnnounceCheck] has accepted.
  public static BridgeTag read(byte[] announce) {
    int flags = announce[Announce.FLAGS_OFFSET + 1];
    if ((flags & Announce.TAG) != 0) {
      return of(ByteBuffer.wrap(announce).getInt(Announce.TAG_OFFSET));
    }
    return (flags & Announce.LIST) != 0 ? LIST : NONE;
  }

  /// A value as it is shown to operators: 8 hex digits.
  public static String format(int value) {
    return HexFormat.of().toHexDigits(value);
  }

  int flags() {
    return switch (kind) {
      case NONE -> 0;
      case VALUE -> Announce.TAG;
      case LIST -> Announce.LIST;
    };
  }
}
