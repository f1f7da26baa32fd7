package org.beaconrelay.server.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.beaconrelay.watch.Readiness;

/// Opens the TCP sockets of a relay: listening sockets, and connections to other replicas.
///
/// The options of all links are set on the listening socket. On Linux accepted sockets inherit
/// them, which saves six system calls per link. In gVisor they do not, so [#accept] checks that.
///
/// **Thread:** confined to one at a time.
public final class TcpSockets {
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int SOCK_STREAM = 1;
  private static final int SOCK_NONBLOCK = 0x800;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int SOL_SOCKET = 1;
  private static final int SO_REUSEADDR = 2;
  private static final int SO_KEEPALIVE = 9;
  private static final int SO_REUSEPORT = 15;
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_NODELAY = 1;
  private static final int TCP_KEEPIDLE = 4;
  private static final int TCP_KEEPINTVL = 5;
  private static final int TCP_KEEPCNT = 6;
  private static final int TCP_INFO = 11;
  private static final int TCP_USER_TIMEOUT = 18;
  private static final int TCP_NOTSENT_LOWAT = 25;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPV6_V6ONLY = 26;
  private static final int SHUT_RD = 0;

  private static final int[] INHERITED_TCP_OPTIONS = {
    TCP_NODELAY, TCP_NOTSENT_LOWAT, TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT, TCP_USER_TIMEOUT
  };

  // In `struct pollfd`.
  private static final int EVENTS_OFFSET = 4;
  private static final int REVENTS_OFFSET = 6;

  /// Of `tcpi_unacked` in `struct tcp_info`. A listening socket has the length of its backlog
  /// there.
  private static final int BACKLOG_OFFSET = 24;

  /// The kernel caps it at net.core.somaxconn.
  private static final int BACKLOG = 65_535;

  /// How many unsent bytes the socket of a link accepts, until [Syscalls#removeUnsentLimit]:
  /// TCP_NOTSENT_LOWAT (tcp(7)). Bytes in flight do not count, so an endpoint that reads is not
  /// slowed down. The limit bounds the memory for an endpoint that does not read.
  public static final int UNSENT_BYTES = 128 << 10;

  private final Libc libc = new Libc();
  private final MemorySegment option = Arena.ofAuto().allocate(JAVA_INT);
  private final MemorySegment info =
      Arena.ofAuto().allocate(BACKLOG_OFFSET + Integer.BYTES, Integer.BYTES);
  private final MemorySegment source = SocketAddresses.allocate();
  private final MemorySegment sourceLength = Arena.ofAuto().allocate(JAVA_INT);
  private boolean areOptionsInherited;

  /// The TCP options of every link (tcp(7)).
  ///
  /// @param userTimeoutMs TCP_USER_TIMEOUT, 0 = system default
  public record TcpOptions(
      int keepIdleSeconds, int keepIntervalSeconds, int keepCount, int userTimeoutMs) {}

  /// Opens a listening socket at `address`; port 0 selects a free port.
  ///
  /// Does not set SO_REUSEPORT: a second relay on the same port would silently receive half of the
  /// links.
  ///
  /// @return its descriptor, or `-errno`: EADDRINUSE, EADDRNOTAVAIL, EACCES, EMFILE
  public int listen(InetSocketAddress address, TcpOptions options) {
    return listen(address, options, true, false);
  }

  /// Like [#listen(InetSocketAddress, TcpOptions)], at a port that [#share] has been called for.
  public int listenBeside(InetSocketAddress address, TcpOptions options) {
    return listen(address, options, true, true);
  }

  /// Lets a process of the same user listen at the port of this socket too, such as at 127.0.0.1
  /// beside 0.0.0.0.
  ///
  /// @return 0, or `-errno`
  public int share(int listenFd, boolean isShared) {
    return set(listenFd, SOL_SOCKET, SO_REUSEPORT, isShared ? 1 : 0);
  }

  /// Like [#listen(InetSocketAddress, TcpOptions)], but `0.0.0.0` and `[::]` each accept IPv4 and
  /// IPv6, as in the JDK.
  public int listenForBoth(InetSocketAddress address, TcpOptions options) {
    boolean isDual = address.getAddress().isAnyLocalAddress() && allowsIpv6();
    return listen(
        isDual ? new InetSocketAddress(InetAddress.ofLiteral("::"), address.getPort()) : address,
        options,
        !isDual,
        false);
  }

  /// @param ipv6Only whether `0.0.0.0` and `[::]` can listen on the same port
  private int listen(
      InetSocketAddress address, TcpOptions options, boolean ipv6Only, boolean isShared) {
    int fd = open(address);
    if (fd < 0) {
      return fd;
    }
    int result = adopt(fd, options);
    if (result >= 0 && isShared) {
      result = share(fd, true);
    }
    if (result >= 0 && address.getAddress() instanceof Inet6Address) {
      result = set(fd, IPPROTO_IPV6, IPV6_V6ONLY, ipv6Only ? 1 : 0);
    }
    if (result >= 0) {
      result = libc.bind(fd, SocketAddresses.toNative(address));
    }
    if (result >= 0) {
      result = libc.listen(fd, BACKLOG);
    }
    if (result < 0) {
      libc.close(fd);
      return result;
    }
    return fd;
  }

  private int open(InetSocketAddress address) {
    int family = address.getAddress() instanceof Inet6Address ? AF_INET6 : AF_INET;
    return libc.socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  }

  /// Takes over a listening socket of another process, which can have had other options.
  ///
  /// @return `listenFd`, or `-errno`
  public int adopt(int listenFd, TcpOptions options) {
    int result = Math.min(set(listenFd, SOL_SOCKET, SO_REUSEADDR, 1), set(listenFd, options));
    return result < 0 ? result : listenFd;
  }

  /// Whether this process may open IPv6 sockets: a sandbox can forbid that.
  public boolean allowsIpv6() {
    int fd = libc.socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd >= 0) {
      libc.close(fd);
    }
    return fd >= 0;
  }

  /// Whether the kernel reports [Readiness#END_OF_STREAM] for TCP. Versions of gVisor accept the
  /// request for that event, and never send it.
  public boolean reportsEndOfStream() {
    int fd = libc.socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) {
      return false;
    }
    try {
      // Without a connection this answers ENOTCONN, but Linux ends the stream all the same.
      libc.shutdown(fd, SHUT_RD);
      // Not a confined arena: after one use of that, C2 no longer removes the allocation in each
      // splice(2).
      MemorySegment pollFd = Arena.ofAuto().allocate(2 * Integer.BYTES, Integer.BYTES);
      pollFd.set(JAVA_INT, 0, fd);
      pollFd.set(JAVA_SHORT, EVENTS_OFFSET, (short) Readiness.END_OF_STREAM);
      return libc.poll(pollFd, 1, 0) > 0
          && (pollFd.get(JAVA_SHORT, REVENTS_OFFSET) & Readiness.END_OF_STREAM) != 0;
    } finally {
      libc.close(fd);
    }
  }

  /// The actual address of a listening socket.
  public InetSocketAddress address(int listenFd) {
    return SocketAddresses.ofSocket(libc, listenFd, source, sourceLength).unpack();
  }

  /// Accepts the next link from the backlog: accept4(2), non-blocking and close-on-exec.
  ///
  /// @return its descriptor, or `-errno`: EAGAIN (none there), EMFILE, ENFILE, ECONNABORTED
  public int accept(int listenFd) {
    sourceLength.set(JAVA_INT, 0, (int) source.byteSize());
    int fd = libc.accept4(listenFd, source, sourceLength, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd >= 0 && !areOptionsInherited) {
      areOptionsInherited = get(fd, SOL_SOCKET, SO_KEEPALIVE) > 0;
      if (!areOptionsInherited) {
        copyOptions(listenFd, fd);
      }
    }
    return fd;
  }

  /// Without keepalive, a link whose endpoint has died would stay. An option that the kernel does
  /// not tell is one that it lacks.
  private void copyOptions(int listenFd, int fd) {
    for (int name : INHERITED_TCP_OPTIONS) {
      int value = get(listenFd, IPPROTO_TCP, name);
      if (value >= 0) {
        set(fd, IPPROTO_TCP, name, value);
      }
    }
    set(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
  }

  /// @return the value, or `-errno`
  private int get(int fd, int level, int name) {
    option.set(JAVA_INT, 0, Integer.BYTES);
    int result = libc.getsockopt(fd, level, name, info, option);
    return result < 0 ? result : info.get(JAVA_INT, 0);
  }

  /// Whether a link waits for [#accept]; true if the kernel does not tell. This is much cheaper
  /// than an accept that fails, for which Linux creates a socket and destroys it again.
  public boolean hasBacklog(int listenFd) {
    option.set(JAVA_INT, 0, (int) info.byteSize());
    return libc.getsockopt(listenFd, IPPROTO_TCP, TCP_INFO, info, option) < 0
        || info.get(JAVA_INT, BACKLOG_OFFSET) != 0;
  }

  /// The peer address of the last accepted link.
  public PackedAddress source() {
    return SocketAddresses.fromNative(source);
  }

  /// Closes a listening socket that no event loop watches.
  public void close(int listenFd) {
    libc.close(listenFd);
  }

  /// Begins to connect: connect(2), non-blocking. The socket becomes writable when it is connected,
  /// or has an error ([Syscalls#takeError]).
  ///
  /// @return its descriptor, or `-errno`: EMFILE, ECONNREFUSED, ENETUNREACH
  public int connect(InetSocketAddress address, TcpOptions options) {
    int fd = open(address);
    if (fd < 0) {
      return fd;
    }
    int result = set(fd, options);
    if (result >= 0) {
      result = libc.connect(fd, SocketAddresses.toNative(address));
    }
    if (result < 0 && result != -Errno.EINPROGRESS) {
      libc.close(fd);
      return result;
    }
    return fd;
  }

  /// @return 0, or `-errno` of an option that could not be set
  private int set(int fd, TcpOptions options) {
    int worst = set(fd, IPPROTO_TCP, TCP_NODELAY, 1);
    worst = Math.min(worst, set(fd, SOL_SOCKET, SO_KEEPALIVE, 1));
    worst = Math.min(worst, set(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, UNSENT_BYTES));
    worst = Math.min(worst, set(fd, IPPROTO_TCP, TCP_KEEPIDLE, options.keepIdleSeconds()));
    worst = Math.min(worst, set(fd, IPPROTO_TCP, TCP_KEEPINTVL, options.keepIntervalSeconds()));
    worst = Math.min(worst, set(fd, IPPROTO_TCP, TCP_KEEPCNT, options.keepCount()));
    return Math.min(worst, set(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, options.userTimeoutMs()));
  }

  private int set(int fd, int level, int name, int value) {
    option.set(JAVA_INT, 0, value);
    return libc.setsockopt(fd, level, name, option, Integer.BYTES);
  }
}
