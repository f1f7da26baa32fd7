package org.beaconrelay.server.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The receive buffers of the links accepted at one address of this process.
public final class ReceiveBuffers {
  private static final int AF_INET = 2;
  private static final int SOCK_STREAM = 1;
  private static final int SOL_SOCKET = 1;
  private static final int SO_MEMINFO = 55;
  private static final int MEMINFO_NUMBERS = 9;

  private ReceiveBuffers() {}

  /// The receive buffer of a link, in bytes of kernel memory.
  ///
  /// @param usedBytes memory in use, overhead included: SK_MEMINFO_RMEM_ALLOC
  /// @param mostBytes maximum memory: SK_MEMINFO_RCVBUF
  public record Buffer(int usedBytes, int mostBytes) {}

  /// Whether this kernel can fix and release a receive buffer.
  public static boolean canBeFixed() {
    Syscalls syscalls = new Syscalls();
    int fd = TestLibc.succeeded("socket", new Libc().socket(AF_INET, SOCK_STREAM, 0));
    try {
      return syscalls.freeReceiveBuffer(fd) == 0;
    } finally {
      syscalls.close(fd);
    }
  }

  /// The receive buffers of the open links accepted at `address`.
  public static List<Buffer> at(InetSocketAddress address) {
    Syscalls syscalls = new Syscalls();
    return openSockets().stream()
        .filter(fd -> isAcceptedAt(syscalls, fd, address))
        .map(ReceiveBuffers::of)
        .toList();
  }

  /// The descriptors of this process that are sockets.
  static List<Integer> openSockets() {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      return descriptors
          .filter(ReceiveBuffers::isSocket)
          .map(descriptor -> Integer.parseInt(descriptor.getFileName().toString()))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isSocket(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
    } catch (IOException e) {
      return false; // it was closed since the listing
    }
  }

  private static boolean isAcceptedAt(Syscalls syscalls, int fd, InetSocketAddress address) {
    return syscalls.tcpInfo(fd).isEstablished() // which a listening socket is not
        && syscalls.localAddress(fd).unpack().equals(address);
  }

  private static Buffer of(int fd) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment numbers = arena.allocate(JAVA_INT, MEMINFO_NUMBERS);
      MemorySegment length = arena.allocateFrom(JAVA_INT, MEMINFO_NUMBERS * Integer.BYTES);
      TestLibc.succeeded(
          "getsockopt", new Libc().getsockopt(fd, SOL_SOCKET, SO_MEMINFO, numbers, length));
      return new Buffer(numbers.getAtIndex(JAVA_INT, 0), numbers.getAtIndex(JAVA_INT, 1));
    }
  }
}
