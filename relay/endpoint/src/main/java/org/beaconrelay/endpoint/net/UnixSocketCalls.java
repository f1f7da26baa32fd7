package org.beaconrelay.endpoint.net;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.netty.channel.unix.Buffer;
import io.netty.channel.unix.Errors;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The system calls that Netty's JNI lacks. Only Unix sockets need them.
///
/// **Thread:** any.
@SuppressWarnings("restricted") // links native functions
final class UnixSocketCalls {
  /// Two Unix stream sockets that are connected to each other.
  record SocketPair(Descriptor first, Descriptor second) implements AutoCloseable {
    @Override
    public void close() {
      first.close();
      second.close();
    }
  }

  static final int AF_UNIX = 1;

  private static final int SOCK_STREAM_NONBLOCK_CLOEXEC = 1 | 0x800 | 0x80000;
  private static final int MSG_PEEK = 2;

  private static final MethodHandle RECV =
      link(
          "recv",
          FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT),
          Linker.Option.captureCallState("errno"));

  private static final MethodHandle SOCKET =
      link("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));

  private static final MethodHandle SOCKETPAIR =
      link("socketpair", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS));

  /// On Linux, errno is the only field of this state.
  private static final ThreadLocal<MemorySegment> ERRNO =
      ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(Linker.Option.captureStateLayout()));

  private UnixSocketCalls() {}

  private static MethodHandle link(String name, FunctionDescriptor type, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
  }

  /// Copies received bytes into the rest of a direct buffer, and leaves them in the kernel.
  ///
  /// @return 0 if nothing is there, and -1 at the end
  static int peek(Descriptor socket, ByteBuffer into) throws IOException {
    MemorySegment errno = ERRNO.get();
    long address = Buffer.memoryAddress(into) + into.position();
    long room = into.remaining();
    int length;
    try {
      length = (int) (long) RECV.invokeExact(errno, socket.intValue(), address, room, MSG_PEEK);
    } catch (Throwable e) {
      throw unchecked(e);
    }
    if (length < 0) {
      return Errors.ioResult("recv", -errno.get(JAVA_INT, 0));
    }
    return length == 0 ? -1 : length;
  }

  /// socket(2).
  ///
  /// @return the descriptor, or -1
  static int socket(int family, int type, int protocol) {
    try {
      return (int) SOCKET.invokeExact(family, type, protocol);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /// socketpair(2).
  ///
  /// @return null if it fails
  static @Nullable SocketPair socketPair() {
    int[] fds;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment pair = arena.allocate(JAVA_INT, 2);
      if ((int) SOCKETPAIR.invokeExact(AF_UNIX, SOCK_STREAM_NONBLOCK_CLOEXEC, 0, pair) < 0) {
        return null;
      }
      fds = pair.toArray(JAVA_INT);
    } catch (Throwable e) {
      throw unchecked(e);
    }
    return new SocketPair(new Descriptor(fds[0], false), new Descriptor(fds[1], false));
  }

  private static Error unchecked(Throwable problem) {
    return problem instanceof Error error
        ? error
        : new AssertionError("a native function throws nothing", problem);
  }
}
