package org.beaconrelay.perf.pairs;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteOrder;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Asks the kernel what Java does not tell of a socket: its keepalive probes, and its congestion
/// control.
///
/// **Thread:** confined to one. The channel has to stay open.
public final class ProbedSocket {
  private static final MethodHandle GET_NAME = function("getsockname", JAVA_INT, ADDRESS, ADDRESS);
  private static final MethodHandle GET_PEER = function("getpeername", JAVA_INT, ADDRESS, ADDRESS);
  private static final MethodHandle GET_OPTION =
      function("getsockopt", JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS);
  private static final MethodHandle SET_OPTION =
      function("setsockopt", JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);

  private static final int SOL_SOCKET = 1;
  private static final int SO_ATTACH_FILTER = 26;
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_INFO = 11;
  private static final int TCP_CONGESTION = 13;
  private static final int TCP_ESTABLISHED = 1;

  // struct tcp_info of linux/tcp.h. It begins with the state.
  private static final int SEGS_IN_OFFSET = 140;
  private static final int DATA_SEGS_IN_OFFSET = 152;
  private static final int INFO_BYTES = 160;

  /// In sockaddr_in and sockaddr_in6.
  private static final int PORT_OFFSET = 2;

  /// A filter of classic BPF. For TCP, it sees a segment from its TCP header on.
  private static final long[] ONLY_RESETS = {
    instruction(0x30, 0, 13), // ldb: the flags
    instruction(0x45, 1, 0x04), // jset: RST
    instruction(0x06, 0, 0xFFFF), // ret: keep it
    instruction(0x06, 0, 0), // ret: drop it
  };

  private record Ports(int local, int remote) {}

  private final int fd;
  private final MemorySegment buffer;
  private final MemorySegment length;

  private ProbedSocket(int fd, MemorySegment buffer, MemorySegment length) {
    this.fd = fd;
    this.buffer = buffer;
    this.length = length;
  }

  /// Java does not tell the descriptor of a channel, so each is found by its ports.
  ///
  /// @param channels to one address
  public static List<ProbedSocket> of(List<SocketChannel> channels) throws IOException {
    MemorySegment buffer = Arena.ofAuto().allocate(INFO_BYTES, Long.BYTES);
    MemorySegment length = Arena.ofAuto().allocate(JAVA_INT);
    Map<Ports, ProbedSocket> open = new HashMap<>();
    try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
      files
          .map(
              file ->
                  new ProbedSocket(Integer.parseInt(file.getFileName().toString()), buffer, length))
          .forEach(each -> open.put(new Ports(each.port(GET_NAME), each.port(GET_PEER)), each));
    }
    List<ProbedSocket> sockets = new ArrayList<>();
    for (SocketChannel channel : channels) {
      ProbedSocket found =
          open.get(new Ports(channel.socket().getLocalPort(), channel.socket().getPort()));
      if (found == null) {
        throw new IOException("the relay has reset a link: check its log");
      }
      sockets.add(found);
    }
    return sockets;
  }

  /// @return -1 if this is no connected socket
  private int port(MethodHandle function) {
    length.set(JAVA_INT, 0, INFO_BYTES);
    return call(() -> (int) function.invokeExact(fd, buffer, length)) == 0
        ? Short.toUnsignedInt(buffer.get(JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN), PORT_OFFSET))
        : -1;
  }

  /// The segments without data that have arrived. On an idle connection, each is a probe.
  ///
  /// @return -1 if the relay has closed the connection
  public int emptySegments() throws IOException {
    length.set(JAVA_INT, 0, INFO_BYTES);
    int result =
        call(() -> (int) GET_OPTION.invokeExact(fd, IPPROTO_TCP, TCP_INFO, buffer, length));
    if (result != 0 || length.get(JAVA_INT, 0) < INFO_BYTES) {
      throw new IOException("this kernel does not count the segments of a socket (TCP_INFO)");
    }
    return buffer.get(JAVA_BYTE, 0) == TCP_ESTABLISHED
        ? buffer.get(JAVA_INT, SEGS_IN_OFFSET) - buffer.get(JAVA_INT, DATA_SEGS_IN_OFFSET)
        : -1;
  }

  String congestionControl() {
    buffer.fill((byte) 0);
    length.set(JAVA_INT, 0, INFO_BYTES);
    int result =
        call(() -> (int) GET_OPTION.invokeExact(fd, IPPROTO_TCP, TCP_CONGESTION, buffer, length));
    return result == 0 ? buffer.getString(0) : "unknown";
  }

  /// Answers nothing any more, as if this host were gone. It still sees the reset with which the
  /// relay's kernel gives up.
  ///
  /// @return false if the kernel does not allow that
  public boolean vanish() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment program = arena.allocate(ADDRESS, 2); // struct sock_fprog
      program.set(JAVA_SHORT, 0, (short) ONLY_RESETS.length);
      program.setAtIndex(ADDRESS, 1, arena.allocateFrom(JAVA_LONG, ONLY_RESETS));
      int bytes = (int) program.byteSize();
      return call(
              () -> (int) SET_OPTION.invokeExact(fd, SOL_SOCKET, SO_ATTACH_FILTER, program, bytes))
          == 0;
    }
  }

  /// A struct sock_filter on a little-endian host.
  private static long instruction(long code, long skipIfFalse, long operand) {
    return code | (skipIfFalse << 24) | (operand << 32);
  }

  private interface Call {
    int invoke() throws Throwable;
  }

  private static int call(Call call) {
    try {
      return call.invoke();
    } catch (Throwable e) {
      throw new AssertionError("a function of libc throws nothing", e);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(String name, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
  }
}
