package org.beaconrelay.machines.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import org.beaconrelay.machines.session.ProtocolException;

/// A decoder that splits a tunnel's byte stream into frames. It passes on the bytes of DATA as they
/// arrive, in any number of parts, and other frames whole.
///
/// **Thread:** confined to one.
public final class FrameReader {
  /// The protocol's limit for frames other than DATA, which bounds this reader's buffer.
  private static final int MAX_OTHER_PAYLOAD_BYTES = 4096;

  /// In the order of their values on the wire, which begin with 1.
  private static final TunnelFrame[] TYPES = TunnelFrame.values();

  /// The callbacks that get the decoded frames.
  public interface Sink {
    /// @param payload of at most 4096 bytes, valid during the call. For DATA, it has only the
    ///   fields in front of the bytes; [#onData] follows. Any other can be too short: see
    ///   [FrameReader#requireFields].
    void onFrame(TunnelFrame type, int number, ByteBuf payload) throws IOException;

    /// @param part some bytes of the last DATA, which the sink has to release
    void onData(ByteBuf part) throws IOException;
  }

  private final Sink sink;
  private final ByteBuf payload = Unpooled.buffer(FrameHeader.LENGTH, MAX_OTHER_PAYLOAD_BYTES);

  /// The bytes of the [FrameHeader] that have come, the last one in the lowest bits.
  private long header;

  private int headerBytes;
  private int dataLeftBytes;

  public FrameReader(Sink sink) {
    this.sink = sink;
  }

  /// Checks that a payload has the fields that a sink is about to read. Bytes of earlier frames lie
  /// behind it, and a system property can switch off Netty's own checks.
  ///
  /// @throws ProtocolException if fewer than `lengthBytes` are left
  public static void requireFields(Enum<?> type, ByteBuf payload, int lengthBytes)
      throws ProtocolException {
    if (payload.readableBytes() < lengthBytes) {
      throw new ProtocolException("the peer sent a damaged frame " + type);
    }
  }

  /// Reads all of `in`, but does not release it.
  ///
  /// @throws IOException if it has bytes that are no frame, or the sink refuses one
  public void read(ByteBuf in) throws IOException {
    while (in.isReadable()) {
      if (dataLeftBytes > 0) {
        int length = Math.min(dataLeftBytes, in.readableBytes());
        dataLeftBytes -= length;
        sink.onData(in.readRetainedSlice(length));
      } else if (readHeader(in) && readPayload(in)) {
        passOn();
      }
    }
  }

  /// @return whether it is complete
  private boolean readHeader(ByteBuf in) {
    if (headerBytes == 0 && in.isReadable(FrameHeader.LENGTH)) {
      header = in.readLong();
      headerBytes = FrameHeader.LENGTH;
    }
    for (; headerBytes < FrameHeader.LENGTH && in.isReadable(); headerBytes++) {
      header = (header << Byte.SIZE) | in.readUnsignedByte();
    }
    return headerBytes == FrameHeader.LENGTH;
  }

  /// @return whether it is complete
  private boolean readPayload(ByteBuf in) throws ProtocolException {
    int missing = lengthToCollect() - payload.readableBytes();
    int length = Math.min(missing, in.readableBytes());
    if (length == Long.BYTES) {
      payload.writeLong(in.readLong()); // the fields of DATA, without the checks of a copy
    } else {
      payload.writeBytes(in, length);
    }
    return length == missing;
  }

  /// How many bytes to buffer: the whole payload, or only the fields of DATA.
  private int lengthToCollect() throws ProtocolException {
    int length = FrameHeader.payloadLength(header);
    if (type() == TunnelFrame.DATA) {
      if (length <= TunnelFrame.OFFSETS_LENGTH
          || length > TunnelFrame.OFFSETS_LENGTH + FrameHeader.MAX_DATA_BYTES) {
        throw new ProtocolException("the peer sent DATA with a length of %d".formatted(length));
      }
      return TunnelFrame.OFFSETS_LENGTH;
    }
    if (length > MAX_OTHER_PAYLOAD_BYTES) {
      throw new ProtocolException("the peer sent a frame %s of %d bytes".formatted(type(), length));
    }
    return length;
  }

  private TunnelFrame type() throws ProtocolException {
    int value = FrameHeader.type(header);
    if (value < 1 || value > TYPES.length) {
      throw new ProtocolException("the peer sent bytes that are no frame");
    }
    return TYPES[value - 1];
  }

  private void passOn() throws IOException {
    TunnelFrame type = type();

    if (type == TunnelFrame.DATA) {
      dataLeftBytes = FrameHeader.payloadLength(header) - TunnelFrame.OFFSETS_LENGTH;
    }
    sink.onFrame(type, FrameHeader.number(header), payload);
    payload.clear();
    headerBytes = 0;
  }
}
