package org.beaconrelay.server.transport;

import java.util.Arrays;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.linux.Syscalls;
import org.jspecify.annotations.Nullable;

/// Reads the PROXY header of a link, and no byte beyond it. Later bytes stay in the kernel.
///
/// The length of a header is only known after its middle or its end. So this class first peeks at
/// the bytes and then consumes the bytes that belong to the header.
///
/// **Thread:** shard-confined.
public final class ProxyReader {
  private static final int FIRST_ROOM_BYTES = 128;

  private byte[] bytes = new byte[FIRST_ROOM_BYTES];
  private int length;

  /// Reads the available bytes of the header.
  ///
  /// @return the state of the header; refused if the stream ended early; null if the connection is
  ///   broken
  public @Nullable ProxyHeader read(Syscalls syscalls, int fd) {
    while (true) {
      if (length == bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.min(ProxyHeader.MAX_LENGTH, 2 * length));
      }
      int there = syscalls.peek(fd, bytes, length, bytes.length - length);
      if (there == -Errno.EAGAIN) {
        return new ProxyHeader.Incomplete();
      }
      if (there < 0) {
        return null;
      }
      ProxyHeader header =
          there == 0 ? new ProxyHeader.Refused() : ProxyHeader.of(bytes, length + there);
      int belonging =
          switch (header) {
            case ProxyHeader.Incomplete() -> there;
            case ProxyHeader.Complete complete -> complete.length() - length;
            case ProxyHeader.Refused() -> 0;
          };
      if (belonging > 0 && syscalls.discard(fd, belonging) != belonging) {
        return null;
      }
      length += belonging;
      if (!(header instanceof ProxyHeader.Incomplete)) {
        return header;
      }
    }
  }

  /// Whether no byte has arrived.
  public boolean isEmpty() {
    return length == 0;
  }
}
