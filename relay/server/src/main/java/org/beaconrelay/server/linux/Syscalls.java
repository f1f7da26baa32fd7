package org.beaconrelay.server.linux;

import static java.lang.foreign.MemorySegment.NULL;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.beaconrelay.watch.Readiness;
import org.jspecify.annotations.Nullable;

/// System calls on the descriptors of links and pipes.
///
/// Every call returns the kernel's result, or `-errno`. None throws or blocks, and the calls that
/// move relayed bytes create no object of their own (docs/decisions/0012).
///
/// **Thread:** confined to one at a time, because calls share scratch memory.
public final class Syscalls {
  private static final int SPLICE_F_MOVE = 1;
  private static final int SPLICE_F_NONBLOCK = 2;
  private static final int O_NONBLOCK = 0x800;
  private static final int O_CLOEXEC = 0x80000;
  private static final int F_SETPIPE_SZ = 1031;
  private static final int F_GETPIPE_SZ = 1032;
  private static final int MSG_PEEK = 0x02;
  private static final int MSG_TRUNC = 0x20;
  private static final int MSG_DONTWAIT = 0x40;
  private static final int MSG_NOSIGNAL = 0x4000;
  private static final int CLOCK_THREAD_CPUTIME_ID = 3;
  private static final int SHUT_WR = 1;
  private static final int SOL_SOCKET = 1;
  private static final int SO_ERROR = 4;
  private static final int SO_RCVBUF = 8;
  private static final int SO_LINGER = 13;
  private static final int SO_RCVLOWAT = 18;
  private static final int SO_MEMINFO = 55;
  private static final int SO_BUF_LOCK = 72;
  private static final int SIOCINQ = 0x541B;
  private static final int TIOCGWINSZ = 0x5413;
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_INFO = 11;
  private static final int TCP_USER_TIMEOUT = 18;

  /// The default of `net.ipv4.tcp_rmem`.
  private static final int USUAL_RECEIVE_BYTES = 128 << 10;

  private static final int TCP_NOTSENT_LOWAT = 25;

  /// SO_MEMINFO returns an array of 32-bit numbers. These are its length and the index of the send
  /// queue: SK_MEMINFO_VARS and SK_MEMINFO_WMEM_QUEUED of linux/sock_diag.h.
  private static final int MEMINFO_NUMBERS = 9;

  private static final int MEMINFO_SEND_QUEUE = 5;

  /// The size of the scratch memory. The largest use is most of a proof.
  private static final int SCRATCH_BYTES = 4096;

  private final Libc libc = new Libc();
  private final MemorySegment scratch = Arena.ofAuto().allocate(SCRATCH_BYTES, 8);
  private final MemorySegment scratchLength = Arena.ofAuto().allocate(JAVA_INT);
  private boolean canUnlockBuffers;

  /// Moves up to `lengthBytes` between a socket and a pipe inside the kernel: splice(2) with
  /// SPLICE_F_MOVE and SPLICE_F_NONBLOCK. Never SPLICE_F_MORE, which holds the last segment back.
  ///
  /// @param lengthBytes 1 to 2^30
  /// @return bytes moved, 0 at the end of the stream, or `-errno`: EAGAIN (nothing to take, no
  ///   room, or the pipe is out of slots), EPIPE, ECONNRESET, ETIMEDOUT, EINVAL
  public long splice(int inFd, int outFd, long lengthBytes) {
    return libc.splice(inFd, outFd, lengthBytes, SPLICE_F_MOVE | SPLICE_F_NONBLOCK);
  }

  /// The local address of a socket, which the endpoint dialled.
  public PackedAddress localAddress(int fd) {
    return SocketAddresses.ofSocket(libc, fd, scratch, scratchLength);
  }

  /// Creates a pipe: pipe2(2).
  ///
  /// @return the read end in the upper and the write end in the lower 32 bits, or `-errno` (EMFILE,
  ///   ENFILE)
  public long openPipe() {
    int result = libc.pipe2(scratch, O_NONBLOCK | O_CLOEXEC);
    return result < 0 ? result : (long) scratch.get(JAVA_INT, 0) << 32 | scratch.get(JAVA_INT, 4);
  }

  /// Requests a pipe capacity: fcntl(2), F_SETPIPE_SZ.
  ///
  /// @return the capacity granted, `capacityBytes` rounded up to a power of two pages, or `-errno`:
  ///   EPERM (over fs.pipe-max-size or fs.pipe-user-pages-soft), EBUSY (holds more)
  public int setPipeCapacity(int pipeFd, int capacityBytes) {
    return libc.fcntl(pipeFd, F_SETPIPE_SZ, capacityBytes);
  }

  /// The actual capacity of a pipe in bytes: fcntl(2), F_GETPIPE_SZ.
  public int pipeCapacity(int pipeFd) {
    return libc.fcntl(pipeFd, F_GETPIPE_SZ, 0);
  }

  /// Reads bytes from a socket into native memory: recv(2).
  ///
  /// @param address start of a buffer of `lengthBytes`, which the caller keeps allocated
  /// @return bytes read, 0 at the end of the stream, or `-errno`
  public long receive(int socketFd, long address, long lengthBytes) {
    return libc.recv(socketFd, address, lengthBytes, MSG_DONTWAIT);
  }

  /// Reads bytes from a socket into the free part of a direct buffer and advances its position:
  /// recv(2).
  ///
  /// @return bytes read, 0 at the end of the stream, or `-errno`
  public int receive(int socketFd, ByteBuffer target) {
    long address = MemorySegment.ofBuffer(target).address();
    int received = (int) receive(socketFd, address, target.remaining());
    if (received > 0) {
      target.position(target.position() + received);
    }
    return received;
  }

  /// Reads at most `lengthBytes`, and at most 4096, from a socket into an array, from `offset` on:
  /// recv(2).
  ///
  /// @param lengthBytes at least 1
  /// @return bytes read, 0 at the end of the stream, or `-errno`
  public int receive(int socketFd, byte[] target, int offset, int lengthBytes) {
    int received = (int) receive(socketFd, scratch.address(), Math.min(lengthBytes, SCRATCH_BYTES));
    if (received > 0) {
      MemorySegment.copy(scratch, JAVA_BYTE, 0, target, offset, received);
    }
    return received;
  }

  /// Reads bytes as [#receive] does, but leaves them in the socket: recv(2), MSG_PEEK.
  ///
  /// @param lengthBytes at least 1
  /// @return bytes read, 0 at the end of the stream, or `-errno`
  public int peek(int socketFd, byte[] target, int offset, int lengthBytes) {
    int room = Math.min(lengthBytes, SCRATCH_BYTES);
    int there = libc.recv(socketFd, scratch.address(), room, MSG_PEEK | MSG_DONTWAIT);
    if (there > 0) {
      MemorySegment.copy(scratch, JAVA_BYTE, 0, target, offset, there);
    }
    return there;
  }

  /// Discards up to `lengthBytes` of received data in the kernel: recv(2) with MSG_TRUNC, which for
  /// TCP copies nothing (tcp(7)).
  ///
  /// @return bytes discarded, 0 at the end of the stream, or `-errno`
  public long discard(int socketFd, long lengthBytes) {
    return libc.recv(socketFd, NULL.address(), lengthBytes, MSG_TRUNC | MSG_DONTWAIT);
  }

  /// Whether received data is available, without reading it: recv(2), MSG_PEEK.
  public boolean hasUnread(int socketFd) {
    return libc.recv(socketFd, scratch.address(), 1, MSG_PEEK | MSG_DONTWAIT) > 0;
  }

  /// The number of received bytes that can be read: SIOCINQ (tcp(7)).
  ///
  /// @return the number, or `-errno`
  public int unreadBytes(int socketFd) {
    int result = libc.ioctl(socketFd, SIOCINQ, scratch);
    return result < 0 ? result : scratch.get(JAVA_INT, 0);
  }

  /// Reports a socket as readable only once `lengthBytes` have arrived, or its stream has ended:
  /// SO_RCVLOWAT (socket(7)).
  public int reportReadableFrom(int socketFd, int lengthBytes) {
    return setOption(socketFd, SOL_SOCKET, SO_RCVLOWAT, lengthBytes);
  }

  /// Fixes the kernel memory for received bytes of a socket until [#freeReceiveBuffer]. By default
  /// the kernel raises the limit by itself: SO_RCVBUF (socket(7)).
  ///
  /// @param memoryBytes including the kernel's overhead
  /// @return 0, or `-errno`: ENOPROTOOPT before Linux 5.14, where the limit could not be lifted
  ///   again; then nothing has changed
  public int fixReceiveBuffer(int socketFd, int memoryBytes) {
    int result = canUnlockBuffers ? 0 : unlockBuffers(socketFd);
    canUnlockBuffers = result == 0;
    // The kernel doubles the option's value, to leave room for its overhead.
    return result < 0 ? result : setOption(socketFd, SOL_SOCKET, SO_RCVBUF, memoryBytes / 2);
  }

  /// Gives a socket the usual receive buffer, and lets the kernel size it again. Linux 6.1 never
  /// enlarges a buffer that is smaller than one segment, and the segments of loopback are large.
  public int freeReceiveBuffer(int socketFd) {
    int result = fixReceiveBuffer(socketFd, USUAL_RECEIVE_BYTES);
    return result < 0 ? result : unlockBuffers(socketFd);
  }

  private int unlockBuffers(int socketFd) {
    return setOption(socketFd, SOL_SOCKET, SO_BUF_LOCK, 0);
  }

  /// Writes bytes from native memory to a socket: send(2).
  ///
  /// @param address start of the `lengthBytes`, which the caller keeps allocated
  /// @return bytes that the kernel accepted, or `-errno`
  public long send(int socketFd, long address, long lengthBytes) {
    return libc.send(socketFd, address, lengthBytes, MSG_DONTWAIT | MSG_NOSIGNAL);
  }

  /// Writes the remaining bytes of a direct buffer to a socket: send(2).
  ///
  /// @return bytes that the kernel accepted, or `-errno`
  public int send(int socketFd, ByteBuffer source) {
    return (int) send(socketFd, MemorySegment.ofBuffer(source).address(), source.remaining());
  }

  /// Writes `bytes`, at most 4096, to a socket: send(2).
  ///
  /// @return bytes that the kernel accepted, or `-errno`
  public int send(int socketFd, byte[] bytes) {
    MemorySegment.copy(bytes, 0, scratch, JAVA_BYTE, 0, bytes.length);
    return (int) send(socketFd, scratch.address(), bytes.length);
  }

  /// Sends a FIN after the last byte: shutdown(2), SHUT_WR.
  ///
  /// @return 0, or `-errno`: ENOTCONN if the connection is gone
  public int shutdownWrite(int socketFd) {
    return libc.shutdown(socketFd, SHUT_WR);
  }

  /// Closes a descriptor: close(2). On Linux it is released even if the call reports an error.
  public int close(int fd) {
    return libc.close(fd);
  }

  /// Makes the next close of a socket send a reset: SO_LINGER with a time of 0 (socket(7)).
  public int lingerZero(int socketFd) {
    scratch.set(JAVA_INT, 0, 1);
    scratch.set(JAVA_INT, 4, 0);
    return libc.setsockopt(socketFd, SOL_SOCKET, SO_LINGER, scratch, 8);
  }

  /// Removes the limit on unsent bytes that a socket inherits from its [TcpSockets]. The limits of
  /// net.ipv4.tcp_notsent_lowat and of the send buffer remain.
  public int removeUnsentLimit(int socketFd) {
    return setOption(socketFd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, 0);
  }

  /// Reads and clears the pending error of a socket: SO_ERROR (socket(7)).
  ///
  /// @return the errno, 0 if there is none, or `-errno` of the call
  public int takeError(int socketFd) {
    int result = socketOption(socketFd, SOL_SOCKET, SO_ERROR, Integer.BYTES);
    return result < 0 ? result : scratch.get(JAVA_INT, 0);
  }

  /// The size of a terminal, in cells. Both are 0 if nobody has set it.
  public record WindowSize(int rows, int columns) {}

  /// TIOCGWINSZ (ioctl_tty(2)).
  ///
  /// @return null if the descriptor is no terminal
  public @Nullable WindowSize windowSize(int fd) {
    return libc.ioctl(fd, TIOCGWINSZ, scratch) < 0
        ? null
        : new WindowSize(
            Short.toUnsignedInt(scratch.get(JAVA_SHORT, 0)),
            Short.toUnsignedInt(scratch.get(JAVA_SHORT, Short.BYTES)));
  }

  /// The processor time of the calling thread: clock_gettime(2). 0 if a sandbox refuses that.
  public long threadCpuNs() {
    return libc.clockGetTime(CLOCK_THREAD_CPUTIME_ID, scratch) < 0
        ? 0
        : scratch.get(JAVA_LONG, 0) * 1_000_000_000L + scratch.get(JAVA_LONG, Long.BYTES);
  }

  /// The kernel's state of a connection: TCP_INFO.
  public TcpInfo tcpInfo(int socketFd) {
    // If the call fails, the connection counts as TCP_CLOSE = 7.
    return socketOption(socketFd, IPPROTO_TCP, TCP_INFO, 8) < 0
        ? new TcpInfo(7, 0, 0)
        : new TcpInfo(scratchByte(0), scratchByte(2), scratchByte(3));
  }

  /// Reads the first `lengthBytes` of `struct tcp_info`: TCP_INFO.
  ///
  /// @return valid until the next call of this object, or null if the kernel tells less
  public @Nullable ByteBuffer rawTcpInfo(int socketFd, int lengthBytes) {
    int result = socketOption(socketFd, IPPROTO_TCP, TCP_INFO, lengthBytes);
    return result < 0 || scratchLength.get(JAVA_INT, 0) < lengthBytes
        ? null
        : scratch.asByteBuffer();
  }

  /// How long data may wait for the peer: TCP_USER_TIMEOUT (tcp(7)).
  ///
  /// @param timeoutMs 0 = the kernel's default
  public int setUserTimeout(int socketFd, int timeoutMs) {
    return setOption(socketFd, IPPROTO_TCP, TCP_USER_TIMEOUT, timeoutMs);
  }

  /// Whether a socket is writable: poll(2). If not, an edge-triggered watch reports when it is.
  public boolean isWritable(int socketFd) {
    scratch.set(JAVA_INT, 0, socketFd);
    scratch.set(JAVA_SHORT, 4, (short) Readiness.WRITABLE);
    scratch.set(JAVA_SHORT, 6, (short) 0);
    return libc.poll(scratch, 1, 0) > 0;
  }

  /// The kernel memory of the send queue of a socket in bytes. It is larger than the payload, and 0
  /// once all data is acknowledged: SO_MEMINFO (socket(7)).
  ///
  /// @return the number, or `-errno`
  public int sendQueueBytes(int socketFd) {
    int result = socketOption(socketFd, SOL_SOCKET, SO_MEMINFO, MEMINFO_NUMBERS * Integer.BYTES);
    return result < 0 ? result : scratch.get(JAVA_INT, MEMINFO_SEND_QUEUE * Integer.BYTES);
  }

  private int setOption(int socketFd, int level, int name, int value) {
    scratch.set(JAVA_INT, 0, value);
    return libc.setsockopt(socketFd, level, name, scratch, Integer.BYTES);
  }

  private int socketOption(int socketFd, int level, int name, int lengthBytes) {
    scratchLength.set(JAVA_INT, 0, lengthBytes);
    return libc.getsockopt(socketFd, level, name, scratch, scratchLength);
  }

  private int scratchByte(int offset) {
    return scratch.get(JAVA_BYTE, offset) & 0xFF;
  }
}
