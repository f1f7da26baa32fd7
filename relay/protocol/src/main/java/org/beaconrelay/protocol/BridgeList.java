package org.beaconrelay.protocol;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/// The relay's answer to [BridgeTag#LIST]: the tags of the bridges that wait (docs/protocol.md,
/// section 5.1). It is a frame of type 7, whose code is the number of tags, and 32 places for tags.
/// The length is fixed, so that the network does not learn the number.
///
/// @param tags all different; [BridgeTag#UNTAGGED] stands for all bridges without a tag
/// @param hasQueue whether brokers queue at the relay, and `tags` includes the bridges that are
///   busy with them.
public record BridgeList(List<Integer> tags, boolean hasQueue) {
  public static final int MAX_TAGS = 32;

  /// The number of bytes behind the frame.
  public static final int TAGS_LENGTH = MAX_TAGS * Integer.BYTES;

  private static final int TYPE = 7;
  private static final int FLAGS_OFFSET = 7;
  private static final int HAS_QUEUE = 1;

  /// @throws IllegalArgumentException if there are too many tags
  public BridgeList {
    tags = List.copyOf(tags);
    if (tags.size() > MAX_TAGS) {
      throw new IllegalArgumentException(
          "at most %d tags, not %d".formatted(MAX_TAGS, tags.size()));
    }
  }

  public BridgeList(List<Integer> tags) {
    this(tags, false);
  }

  /// Whether the 16 bytes of a list's frame have the flag for [#hasQueue()].
  public static boolean hasQueue(byte[] frame) {
    return (frame[FLAGS_OFFSET] & HAS_QUEUE) != 0;
  }

  /// The number of tags that 16 bytes announce; -1 if they are not the frame of a list.
  public static int count(byte[] frame) {
    int count = Byte.toUnsignedInt(frame[FrameLayout.CODE_OFFSET]);
    boolean isList =
        ByteBuffer.wrap(frame).getInt() == FrameLayout.MAGIC
            && frame[FrameLayout.TYPE_OFFSET] == TYPE;
    return isList && count <= MAX_TAGS ? count : -1;
  }

  /// Decodes the bytes behind the frame, which have only the tags: see [#hasQueue(byte[])].
  ///
  /// @param count see [#count]
  public static BridgeList read(int count, byte[] places) {
    ByteBuffer in = ByteBuffer.wrap(places);
    return new BridgeList(
        IntStream.range(0, count).mapToObj(i -> in.getInt(i * Integer.BYTES)).distinct().toList());
  }

  /// Encodes the frame and the tags.
  public byte[] toBytes() {
    ByteBuffer out =
        ByteBuffer.allocate(Frame.LENGTH + TAGS_LENGTH)
            .put(FrameLayout.bytes(TYPE, tags.size(), 0, 0));
    out.put(FLAGS_OFFSET, (byte) (hasQueue ? HAS_QUEUE : 0));
    tags.forEach(out::putInt);
    return out.array();
  }
}
