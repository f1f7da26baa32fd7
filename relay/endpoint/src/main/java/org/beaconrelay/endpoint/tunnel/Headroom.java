package org.beaconrelay.endpoint.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.util.function.IntSupplier;

/// Allocates receive buffers with room for the header of a frame, so that data needs no copy to
/// become a frame.
///
/// **Thread:** the event loop of its channel.
public final class Headroom implements RecvByteBufAllocator {
  /// Enough for the header of either version of the tunnel protocol.
  static final int BYTES = FrameType.HEADER_LENGTH + SharedFrame.POSITIONS_LENGTH;

  private static final int MIN_BYTES = 512;
  private static final int INITIAL_BYTES = 4096;

  /// With its header, it fills four TLS records. One byte more, and all later records would have to
  /// be copied together from two buffers.
  private static final int MAX_BYTES = FrameType.MAX_PAYLOAD_BYTES - BYTES;

  private final RecvByteBufAllocator sizes =
      new AdaptiveRecvByteBufAllocator(MIN_BYTES, INITIAL_BYTES, FrameType.MAX_PAYLOAD_BYTES);

  private final IntSupplier creditBytes;

  /// @param creditBytes how much may be read at the moment
  Headroom(IntSupplier creditBytes) {
    this.creditBytes = creditBytes;
  }

  @Override
  public ExtendedHandle newHandle() {
    return new WithHeadroom((ExtendedHandle) sizes.newHandle());
  }

  /// Delegates the choice of the size.
  private final class WithHeadroom extends DelegatingHandle implements ExtendedHandle {
    WithHeadroom(ExtendedHandle sizes) {
      super(sizes);
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
      // Netty can read once more after it was told to stop, and takes an empty buffer for a FIN.
      int length =
          BYTES + Math.clamp(Math.min(guess(), creditBytes.getAsInt()), MIN_BYTES, MAX_BYTES);
      return allocator.ioBuffer(length, length).setIndex(BYTES, BYTES);
    }

    @Override
    public boolean continueReading(io.netty.util.UncheckedBooleanSupplier maybeMoreData) {
      return ((ExtendedHandle) delegate()).continueReading(maybeMoreData);
    }
  }
}
