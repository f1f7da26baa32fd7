package org.beaconrelay.server.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;

/// Sends datagrams to Unix sockets, which the JDK cannot: unix(7).
public final class UnixDatagram {
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_NOSIGNAL = 0x4000;

  private UnixDatagram() {}

  /// Sends one datagram.
  ///
  /// @param socket path of the receiving socket, or `@` and its abstract name
  /// @return the number of bytes, or `-errno`
  public static int send(String socket, String text) {
    byte[] name = socket.getBytes(StandardCharsets.UTF_8);
    if (socket.startsWith("@")) {
      name[0] = 0;
    }
    Libc libc = new Libc();
    int fd = libc.socket(SocketAddresses.AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0) {
      return fd;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocateFrom(JAVA_BYTE, text.getBytes(StandardCharsets.UTF_8));
      return libc.sendto(fd, bytes, MSG_NOSIGNAL, SocketAddresses.ofUnix(name, arena));
    } catch (ErrnoException e) {
      return -e.errno();
    } finally {
      libc.close(fd);
    }
  }
}
