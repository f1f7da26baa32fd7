package org.beaconrelay.endpoint.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.util.function.IntSupplier;
import org.beaconrelay.endpoint.tunnel.FrameHeader;

/// Allocates receive buffers with room for the header of a frame, so that data needs no copy to
/// become a frame.
///
/// **Thread:** the event loop of its channel.
final class Headroom implements RecvByteBufAllocator {
  private static final int MIN_BYTES = 512;
  private static final int INITIAL_BYTES = 4096;

  /// With its header, it fills four TLS records. One byte more, and all later records would have to
  /// be copied together from two buffers.
  private static final int MAX_BYTES = FrameHeader.MAX_DATA_BYTES - FrameHeader.HEADROOM_BYTES;

  private final RecvByteBufAllocator sizes =
      new AdaptiveRecvByteBufAllocator(MIN_BYTES, INITIAL_BYTES, FrameHeader.MAX_DATA_BYTES);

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
          FrameHeader.HEADROOM_BYTES
              + Math.clamp(Math.min(guess(), creditBytes.getAsInt()), MIN_BYTES, MAX_BYTES);
      return allocator
          .ioBuffer(length, length)
          .setIndex(FrameHeader.HEADROOM_BYTES, FrameHeader.HEADROOM_BYTES);
    }

    @Override
    public boolean continueReading(io.netty.util.UncheckedBooleanSupplier maybeMoreData) {
      return ((ExtendedHandle) delegate()).continueReading(maybeMoreData);
    }
  }
}
