package org.beaconrelay.server.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.beaconrelay.server.linux.ErrnoException.check;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A Unix domain socket that also carries descriptors from one process to another, which the JDK
/// cannot: unix(7), cmsg(3). It keeps the limits of messages. Its calls block.
///
/// **Thread:** confined to one at a time.
public final class DescriptorSocket implements AutoCloseable {
  /// SCM_MAX_FD of the kernel.
  public static final int MAX_DESCRIPTORS = 253;

  /// Enough for the longest paths and names of so many sockets, and less than a send buffer.
  private static final int MAX_TEXT_BYTES = 1 << 17;

  private static final int SOCK_SEQPACKET = 5;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int SOL_SOCKET = 1;
  private static final int SO_PEERCRED = 17;
  private static final int SCM_RIGHTS = 1;
  private static final int MSG_CTRUNC = 8;
  private static final int MSG_TRUNC = 0x20;
  private static final int MSG_NOSIGNAL = 0x4000;
  private static final int MSG_CMSG_CLOEXEC = 0x40000000;
  private static final short POLLIN = 1;

  // struct msghdr and struct cmsghdr with 64 bits
  private static final int MESSAGE_BYTES = 56;
  private static final int IOV = 16;
  private static final int IOV_COUNT = 24;
  private static final int CONTROL = 32;
  private static final int CONTROL_LENGTH = 40;
  private static final int FLAGS = 48;
  private static final int CONTROL_HEADER_BYTES = 16;

  /// A received message.
  ///
  /// @param descriptors owned by the receiver
  public record Message(String text, List<Integer> descriptors) {}

  private final Libc libc = new Libc();
  private final int fd;

  private DescriptorSocket(int fd) {
    this.fd = fd;
  }

  /// Listens at a path that does not exist yet.
  public static DescriptorSocket listen(Path path) throws ErrnoException {
    DescriptorSocket socket = open();
    try (Arena arena = Arena.ofConfined()) {
      check(socket.libc.bind(socket.fd, address(path, arena)));
      check(socket.libc.listen(socket.fd, 1));
      return socket;
    } catch (ErrnoException e) {
      socket.close();
      throw e;
    }
  }

  /// Connects to a socket that listens.
  public static DescriptorSocket connect(Path path) throws ErrnoException {
    DescriptorSocket socket = open();
    try (Arena arena = Arena.ofConfined()) {
      check(socket.libc.connect(socket.fd, address(path, arena)));
      return socket;
    } catch (ErrnoException e) {
      socket.close();
      throw e;
    }
  }

  private static DescriptorSocket open() throws ErrnoException {
    return new DescriptorSocket(
        check(new Libc().socket(SocketAddresses.AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0)));
  }

  private static MemorySegment address(Path path, Arena arena) throws ErrnoException {
    return SocketAddresses.ofUnix(path.toString().getBytes(UTF_8), arena);
  }

  /// Waits for the next process that connects.
  ///
  /// @return null if none comes in time
  public @Nullable DescriptorSocket accept(Duration atMost) throws ErrnoException {
    if (!hasInput(atMost)) {
      return null;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_UN_BYTES, Short.BYTES);
      MemorySegment length = arena.allocateFrom(JAVA_INT, (int) address.byteSize());
      return new DescriptorSocket(check(libc.accept4(fd, address, length, SOCK_CLOEXEC)));
    }
  }

  /// The process at the other end, or the one that listens there.
  public long peerPid() throws ErrnoException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment credentials = arena.allocate(JAVA_INT, 3);
      MemorySegment length = arena.allocateFrom(JAVA_INT, (int) credentials.byteSize());
      check(libc.getsockopt(fd, SOL_SOCKET, SO_PEERCRED, credentials, length));
      return credentials.get(JAVA_INT, 0);
    }
  }

  /// Sends one message. The descriptors stay open here.
  ///
  /// @param descriptors at most [#MAX_DESCRIPTORS]
  public void send(String text, List<Integer> descriptors) throws ErrnoException {
    byte[] bytes = text.getBytes(UTF_8);
    try (Arena arena = Arena.ofConfined()) {
      int controlBytes = descriptors.isEmpty() ? 0 : controlBytes(descriptors.size());
      MemorySegment control = arena.allocate(controlBytes(MAX_DESCRIPTORS), Long.BYTES);
      control.set(JAVA_LONG, 0, CONTROL_HEADER_BYTES + (long) Integer.BYTES * descriptors.size());
      control.set(JAVA_INT, 8, SOL_SOCKET);
      control.set(JAVA_INT, 12, SCM_RIGHTS);
      for (int i = 0; i < descriptors.size(); i++) {
        control.set(JAVA_INT, CONTROL_HEADER_BYTES + (long) Integer.BYTES * i, descriptors.get(i));
      }
      MemorySegment data = arena.allocateFrom(JAVA_BYTE, bytes);
      MemorySegment message = message(arena, data, control, controlBytes);
      check(libc.sendmsg(fd, message, MSG_NOSIGNAL));
    }
  }

  /// Waits for one message. An empty text without descriptors means that the other end has closed.
  ///
  /// @throws ErrnoException also if nothing comes in time, or if text or descriptors were lost
  public Message receive(Duration atMost) throws ErrnoException {
    if (!hasInput(atMost)) {
      throw new ErrnoException(Errno.ETIMEDOUT);
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment data = arena.allocate(MAX_TEXT_BYTES);
      MemorySegment control = arena.allocate(controlBytes(MAX_DESCRIPTORS), Long.BYTES);
      MemorySegment message = message(arena, data, control, (int) control.byteSize());
      int length = check(libc.recvmsg(fd, message, MSG_CMSG_CLOEXEC));
      List<Integer> descriptors = new ArrayList<>();
      if (message.get(JAVA_LONG, CONTROL_LENGTH) > 0) {
        long end = control.get(JAVA_LONG, 0);
        for (long at = CONTROL_HEADER_BYTES; at < end; at += Integer.BYTES) {
          descriptors.add(control.get(JAVA_INT, at));
        }
      }
      int flags = message.get(JAVA_INT, FLAGS);
      if ((flags & (MSG_TRUNC | MSG_CTRUNC)) != 0) { // the kernel drops what has no room
        descriptors.forEach(this::discard);
        throw new ErrnoException((flags & MSG_TRUNC) != 0 ? Errno.EMSGSIZE : Errno.EMFILE);
      }
      byte[] text = data.asSlice(0, length).toArray(JAVA_BYTE);
      return new Message(new String(text, UTF_8), descriptors);
    }
  }

  /// Waits for a message or the end.
  ///
  /// @return whether there is one
  public boolean hasInput(Duration atMost) throws ErrnoException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment poll = arena.allocate(JAVA_INT, 2);
      poll.set(JAVA_INT, 0, fd);
      poll.set(JAVA_SHORT, Integer.BYTES, POLLIN);
      int result;
      do { // a signal that this thread handles ends the call
        result = libc.poll(poll, 1, (int) Math.min(atMost.toMillis(), Integer.MAX_VALUE));
      } while (result == -Errno.EINTR);
      return check(result) > 0;
    }
  }

  private static int controlBytes(int descriptors) {
    int bytes = Integer.BYTES * descriptors;
    return CONTROL_HEADER_BYTES + (bytes + Long.BYTES - 1) / Long.BYTES * Long.BYTES;
  }

  private static MemorySegment message(
      Arena arena, MemorySegment data, MemorySegment control, int controlBytes) {
    MemorySegment iov = arena.allocate(JAVA_LONG, 2);
    iov.set(JAVA_LONG, 0, data.address());
    iov.set(JAVA_LONG, Long.BYTES, data.byteSize());
    MemorySegment message = arena.allocate(MESSAGE_BYTES, Long.BYTES);
    message.set(JAVA_LONG, IOV, iov.address());
    message.set(JAVA_LONG, IOV_COUNT, 1);
    message.set(JAVA_LONG, CONTROL, controlBytes == 0 ? 0 : control.address());
    message.set(JAVA_LONG, CONTROL_LENGTH, controlBytes);
    return message;
  }

  /// Closes a descriptor that a message has brought.
  public void discard(int descriptor) {
    libc.close(descriptor);
  }

  @Override
  public void close() {
    libc.close(fd);
  }
}
