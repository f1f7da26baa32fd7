package org.beaconrelay.server.linux;

import static java.lang.foreign.MemorySegment.NULL;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.util.stream.Stream;

/// The functions of the C library. Each returns the result of the C function, or `-errno`.
///
/// All functions except splice share one signature with six integer arguments. By the calling
/// conventions of Linux on x86_64 and arm64 the first six integers and pointers travel in
/// registers, and a function reads only its own parameters. The JVM generates code for each
/// distinct signature, which took the longest part of a relay's start when every function had its
/// own.
///
/// Byte buffers are passed by address, so that a slice needs no object.
///
/// **Thread:** confined to one at a time, because calls share the memory for errno.
@SuppressWarnings("restricted") // links native functions
final class Libc {
  private static final StructLayout CAPTURE_LAYOUT = Linker.Option.captureStateLayout();
  private static final long ERRNO_OFFSET =
      CAPTURE_LAYOUT.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
  private static final FunctionDescriptor SIX_REGISTERS =
      FunctionDescriptor.of(
          JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

  /// Has its own signature. Calls are free of allocation only if the JIT compiler inlines them,
  /// which happens less often for a shared signature.
  private static final MethodHandle SPLICE =
      link(
          "splice",
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));

  private static final MethodHandle PIPE2 = link("pipe2");
  private static final MethodHandle FCNTL = link("fcntl", Linker.Option.firstVariadicArg(2));
  private static final MethodHandle IOCTL = link("ioctl", Linker.Option.firstVariadicArg(2));
  private static final MethodHandle RECV = link("recv");
  private static final MethodHandle SEND = link("send");
  private static final MethodHandle SHUTDOWN = link("shutdown");
  private static final MethodHandle CLOSE = link("close");
  private static final MethodHandle POLL = link("poll");
  private static final MethodHandle TIMERFD_CREATE = link("timerfd_create");
  private static final MethodHandle TIMERFD_SETTIME = link("timerfd_settime");
  private static final MethodHandle CLOCK_GETTIME = link("clock_gettime");
  private static final MethodHandle SOCKET = link("socket");
  private static final MethodHandle BIND = link("bind");
  private static final MethodHandle LISTEN = link("listen");
  private static final MethodHandle CONNECT = link("connect");
  private static final MethodHandle ACCEPT4 = link("accept4");
  private static final MethodHandle GETSOCKNAME = link("getsockname");
  private static final MethodHandle GETSOCKOPT = link("getsockopt");
  private static final MethodHandle SETSOCKOPT = link("setsockopt");
  private static final MethodHandle SENDTO = link("sendto");
  private static final MethodHandle SENDMSG = link("sendmsg");
  private static final MethodHandle RECVMSG = link("recvmsg");
  private static final MethodHandle GETPAGESIZE = link("getpagesize");

  private final MemorySegment capture = Arena.ofAuto().allocate(CAPTURE_LAYOUT);

  private static MethodHandle link(String name, Linker.Option... options) {
    return link(name, SIX_REGISTERS, options);
  }

  private static MethodHandle link(
      String name, FunctionDescriptor descriptor, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    Linker.Option captureErrno = Linker.Option.captureCallState("errno");
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name),
        descriptor,
        Stream.concat(Stream.of(captureErrno), Stream.of(options)).toArray(Linker.Option[]::new));
  }

  /// C: `ssize_t splice(int fd_in, off64_t*, int fd_out, off64_t*, size_t len, unsigned flags)`
  long splice(int inFd, int outFd, long lengthBytes, int flags) {
    try {
      long moved = (long) SPLICE.invokeExact(capture, inFd, NULL, outFd, NULL, lengthBytes, flags);
      return moved < 0 ? -errno() : moved;
    } catch (Throwable e) {
      throw undeclared(e);
    }
  }

  /// C: `int pipe2(int fds[2], int flags)`
  int pipe2(MemorySegment fds, int flags) {
    return keeping(call(PIPE2, fds.address(), flags, 0), fds);
  }

  /// C: `int fcntl(int fd, int cmd, ... int arg)`
  int fcntl(int fd, int command, int argument) {
    return call(FCNTL, fd, command, argument);
  }

  /// C: `int ioctl(int fd, unsigned long request, ... int* value)`
  int ioctl(int fd, long request, MemorySegment value) {
    return keeping(call(IOCTL, fd, request, value.address()), value);
  }

  /// C: `ssize_t recv(int fd, void*, size_t, int flags)`
  int recv(int fd, long targetAddress, long lengthBytes, int flags) {
    return call(RECV, fd, targetAddress, lengthBytes, flags, 0, 0);
  }

  /// C: `ssize_t send(int fd, const void*, size_t, int flags)`
  int send(int fd, long sourceAddress, long lengthBytes, int flags) {
    return call(SEND, fd, sourceAddress, lengthBytes, flags, 0, 0);
  }

  /// C: `int clock_gettime(clockid_t, struct timespec*)`
  int clockGetTime(int clock, MemorySegment time) {
    return keeping(call(CLOCK_GETTIME, clock, time.address(), 0), time);
  }

  /// C: `int shutdown(int fd, int how)`
  int shutdown(int fd, int how) {
    return call(SHUTDOWN, fd, how, 0);
  }

  /// C: `int close(int fd)`
  int close(int fd) {
    return call(CLOSE, fd, 0, 0);
  }

  /// C: `int poll(struct pollfd*, nfds_t, int timeout_ms)`
  int poll(MemorySegment pollFds, long count, int timeoutMs) {
    return keeping(call(POLL, pollFds.address(), count, timeoutMs), pollFds);
  }

  /// C: `int timerfd_create(int clockid, int flags)`
  int timerfdCreate(int clock, int flags) {
    return call(TIMERFD_CREATE, clock, flags, 0);
  }

  /// C: `int timerfd_settime(int fd, int flags, const struct itimerspec*, struct itimerspec*)`
  int timerfdSettime(int fd, int flags, MemorySegment time) {
    return keeping(call(TIMERFD_SETTIME, fd, flags, time.address(), 0, 0, 0), time);
  }

  /// C: `int socket(int domain, int type, int protocol)`
  int socket(int domain, int type, int protocol) {
    return call(SOCKET, domain, type, protocol);
  }

  /// C: `int bind(int fd, const struct sockaddr*, socklen_t)`
  int bind(int fd, MemorySegment address) {
    return keeping(call(BIND, fd, address.address(), address.byteSize()), address);
  }

  /// C: `int connect(int fd, const struct sockaddr*, socklen_t)`
  int connect(int fd, MemorySegment address) {
    return keeping(call(CONNECT, fd, address.address(), address.byteSize()), address);
  }

  /// C: `int listen(int fd, int backlog)`
  int listen(int fd, int backlog) {
    return call(LISTEN, fd, backlog, 0);
  }

  /// C: `int accept4(int fd, struct sockaddr*, socklen_t*, int flags)`
  int accept4(int fd, MemorySegment address, MemorySegment lengthBytes, int flags) {
    return keeping(
        keeping(call(ACCEPT4, fd, address.address(), lengthBytes.address(), flags, 0, 0), address),
        lengthBytes);
  }

  /// C: `int getsockname(int fd, struct sockaddr*, socklen_t*)`
  int getsockname(int fd, MemorySegment address, MemorySegment lengthBytes) {
    return keeping(
        keeping(call(GETSOCKNAME, fd, address.address(), lengthBytes.address()), address),
        lengthBytes);
  }

  /// C: `int getsockopt(int fd, int level, int name, void*, socklen_t*)`
  int getsockopt(int fd, int level, int name, MemorySegment value, MemorySegment lengthBytes) {
    return keeping(
        keeping(
            call(GETSOCKOPT, fd, level, name, value.address(), lengthBytes.address(), 0), value),
        lengthBytes);
  }

  /// C: `int setsockopt(int fd, int level, int name, const void*, socklen_t)`
  int setsockopt(int fd, int level, int name, MemorySegment value, int lengthBytes) {
    return keeping(call(SETSOCKOPT, fd, level, name, value.address(), lengthBytes, 0), value);
  }

  /// C: `ssize_t sendto(int fd, const void*, size_t, int flags, const struct sockaddr*, socklen_t)`
  int sendto(int fd, MemorySegment source, int flags, MemorySegment address) {
    return keeping(
        keeping(
            call(
                SENDTO,
                fd,
                source.address(),
                source.byteSize(),
                flags,
                address.address(),
                address.byteSize()),
            source),
        address);
  }

  /// C: `ssize_t sendmsg(int fd, const struct msghdr*, int flags)`
  int sendmsg(int fd, MemorySegment message, int flags) {
    return keeping(call(SENDMSG, fd, message.address(), flags), message);
  }

  /// C: `ssize_t recvmsg(int fd, struct msghdr*, int flags)`
  int recvmsg(int fd, MemorySegment message, int flags) {
    return keeping(call(RECVMSG, fd, message.address(), flags), message);
  }

  /// C: `int getpagesize(void)`
  int getpagesize() {
    return call(GETPAGESIZE, 0, 0, 0);
  }

  /// Returns the result of a call that has got only the address of `memory`. Without the fence, the
  /// garbage collector could free that memory during the call.
  @SuppressWarnings("ReachabilityFenceUsage") // a native function throws nothing
  private static int keeping(int result, MemorySegment memory) {
    Reference.reachabilityFence(memory);
    return result;
  }

  private int call(MethodHandle function, long a, long b, long c) {
    return call(function, a, b, c, 0, 0, 0);
  }

  /// Short enough for the JIT compiler to inline it always.
  private int call(MethodHandle function, long a, long b, long c, long d, long e, long f) {
    try {
      return orErrno((long) function.invokeExact(capture, a, b, c, d, e, f));
    } catch (Throwable undeclared) {
      throw undeclared(undeclared);
    }
  }

  /// The result of a function. If that is an int, the upper half of the register is undefined. A
  /// longer one always fits, because Linux moves less than 2 GiB per call.
  private int orErrno(long register) {
    int result = (int) register;
    return result < 0 ? -errno() : result;
  }

  private int errno() {
    return capture.get(JAVA_INT, ERRNO_OFFSET);
  }

  /// A native function throws nothing, but the method handle's signature declares Throwable.
  private static AssertionError undeclared(Throwable e) {
    return new AssertionError(e);
  }
}
