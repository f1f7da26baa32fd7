package org.beaconrelay.endpoint;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Keeps the sockets of a bridge from using the last file descriptors. It needs those to read
/// whether a broker was revoked. The kernel always gives out the lowest free descriptor, so a high
/// number means that all lower ones are in use.
@ChannelHandler.Sharable
final class DescriptorReserve extends ChannelOutboundHandlerAdapter {
  static final DescriptorReserve FOR_LINKS = new DescriptorReserve(16);

  /// Leaves room for links too, so that open connections can get another tunnel.
  static final DescriptorReserve FOR_SERVICES = new DescriptorReserve(32);

  private final int reserved;
  private volatile long limit;

  private DescriptorReserve(int reserved) {
    this.reserved = reserved;
  }

  @Override
  public void connect(
      ChannelHandlerContext context,
      SocketAddress remote,
      SocketAddress local,
      ChannelPromise promise)
      throws IOException {
    int needed = ((UnixChannel) context.channel()).fd().intValue() + reserved;
    if (needed >= limit) {
      limit = readLimit(); // prlimit(1) can raise it at any time
    }
    if (needed >= limit) {
      promise.setFailure(
          new IOException("too many open files. Raise the limit (ulimit -n, LimitNOFILE)"));
    } else {
      context.connect(remote, local, promise);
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
