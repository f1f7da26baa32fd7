package org.beaconrelay.endpoint.session;

import io.netty.buffer.ByteBuf;
import java.util.Objects;

/// Parts of what a tunnel has read. Each keeps the whole buffer alive, so a peer could tie up much
/// memory with a few bytes.
public final class Slices {
  private static final int MAX_WASTE_FACTOR = 4;

  private Slices() {}

  static boolean isWasteful(ByteBuf slice) {
    return Objects.requireNonNullElse(slice.unwrap(), slice).capacity()
        > MAX_WASTE_FACTOR * slice.readableBytes();
  }

  /// Returns the slice, or releases it and returns a copy.
  public static ByteBuf compact(ByteBuf slice) {
    if (!isWasteful(slice)) {
      return slice;
    }
    try {
      return slice.copy();
    } finally {
      slice.release();
    }
  }
}
