package org.beaconrelay.endpoint.net;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Keeps the sockets of a bridge from using the last file descriptors. It needs those to read
/// whether a broker was revoked. The kernel always gives out the lowest free descriptor, so a high
/// number means that all lower ones are in use.

public final class DescriptorReserve {
  public static final DescriptorReserve FOR_LINKS = new DescriptorReserve(16);

  /// Leaves room for links too, so that open connections can get another tunnel.
  public static final DescriptorReserve FOR_SERVICES = new DescriptorReserve(32);

  private final int reserved;
  private volatile long limit;

  private DescriptorReserve(int reserved) {
    this.reserved = reserved;
  }

  /// Checks a new socket at once, because a burst creates many before any of them connects.
  ///
  /// @throws IOException if the socket has taken a reserved descriptor; the socket is then closed
  public Descriptor check(Descriptor created) throws IOException {
    int needed = created.intValue() + reserved;
    try {
      if (needed >= limit) {
        limit = readLimit(); // prlimit(1) can raise it at any time
      }
      if (needed >= limit) {
        throw new IOException("too many open files. Raise the limit (ulimit -n, LimitNOFILE)");
      }
      return created;
    } catch (IOException e) {
      created.close();
      throw e;
    }
  }

  private static long readLimit() throws IOException {
    Path file = Path.of("/proc/self/limits");
    List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
    return lines.stream()
        .filter(line -> line.startsWith("Max open files"))
        .mapToLong(line -> Long.parseLong(line.split(" +", -1)[3]))
        .findAny()
        .orElse(Long.MAX_VALUE);
  }
}
