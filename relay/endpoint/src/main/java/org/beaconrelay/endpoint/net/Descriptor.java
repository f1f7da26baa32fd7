package org.beaconrelay.endpoint.net;

import io.netty.channel.ChannelException;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The system calls on a non-blocking stream socket, by Netty's JNI. That repeats a call after
/// EINTR.
///
/// **Thread:** confined to one at a time.
public class Descriptor extends io.netty.channel.unix.Socket {
  static final int SOL_SOCKET = 1;
  static final int IPPROTO_TCP = 6;

  private static final int SO_MEMINFO = 55;
  private static final int TCP_INFO = 11;
  private static final int TCP_CONGESTION = 13;
  private static final int TCP_CA_NAME_MAX = 16;

  // Offsets in the values of SO_MEMINFO: sock_diag(7).
  private static final int WMEM_ALLOC = 8;
  private static final int SNDBUF = 12;
  private static final int WMEM_QUEUED = 20;

  // Offsets in struct tcp_info of linux/tcp.h. Before Linux 4.6, these fields stay 0.
  private static final int NOTSENT_BYTES = 144;
  private static final int MIN_RTT = 148;

  private static final Set<List<Integer>> REFUSED = ConcurrentHashMap.newKeySet();

  static {
    Epoll.ensureAvailability();
  }

  private final boolean isTcp;

  /// @param isTcp false for a Unix socket
  public Descriptor(int fd, boolean isTcp) {
    super(fd);
    this.isTcp = isTcp;
  }

  /// Opens a socket of the family of an address.
  public static Descriptor openFor(SocketAddress address) throws IOException {
    try {
      return address instanceof InetSocketAddress ip
          ? new Descriptor(newSocketStream0(ip.getAddress() instanceof Inet6Address), true)
          : new Descriptor(newSocketDomain0(), false);
    } catch (ChannelException e) {
      throw new IOException(ErrorText.of(e), e);
    }
  }

  final boolean isTcp() {
    return isTcp;
  }

  /// Sends the remaining bytes of direct buffers, and leaves their positions as they are.
  ///
  /// @return how many the kernel has taken
  long send(ByteBuffer[] parts, int count) throws IOException {
    return count == 1
        ? send(parts[0], parts[0].position(), parts[0].limit())
        : writev(parts, 0, count, Integer.MAX_VALUE);
  }

  /// For an option that tunes a socket. Linux takes each of them, but a sandbox may not. The socket
  /// then works without it, and the first refusal is reported.
  final void set(int level, int name, int value) {
    if (!trySet(level, name, value) && REFUSED.add(List.of(level, name))) {
      System.getLogger(Descriptor.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "this kernel refuses socket option %d of level %d, so sockets work without it"
                  .formatted(name, level));
    }
  }

  /// For an option that older kernels lack. Netty reports that with an unchecked exception.
  final boolean trySet(int level, int name, int value) {
    try {
      setIntOpt(level, name, value);
      return true;
    } catch (IOException | ChannelException _) {
      return false;
    }
  }

  /// The algorithm's name, such as "cubic". It is empty if the kernel does not tell.
  final String congestionControl() {
    byte[] name = getStruct(IPPROTO_TCP, TCP_CONGESTION, TCP_CA_NAME_MAX).array();
    return new String(name, StandardCharsets.US_ASCII).replace("\0", "");
  }

  /// @return false if the kernel lacks that algorithm, or does not allow it to this user
  final boolean trySetCongestionControl(String name) {
    try {
      setRawOpt(IPPROTO_TCP, TCP_CONGESTION, StandardCharsets.US_ASCII.encode(name));
      return true;
    } catch (IOException | ChannelException _) {
      return false;
    }
  }

  final boolean isPeerOnLoopback() {
    InetSocketAddress peer = remoteAddress(); // null after a reset
    return peer != null && peer.getAddress().isLoopbackAddress();
  }

  /// Throws if that is refused: a FIN would pass a broken stream off as complete.
  final void setResetOnClose(boolean resets) {
    try {
      setSoLinger(resets ? 0 : -1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Checks that the kernel keeps the option that makes a close a reset. A sandbox can accept an
  /// option and ignore it.
  ///
  /// @throws IOException with a message for the user
  public static void requireResets() throws IOException {
    Descriptor tcp = openFor(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    boolean isKept;
    try {
      tcp.setSoLinger(0);
      isKept = tcp.getSoLinger() == 0;
    } catch (IOException | ChannelException _) {
      isKept = false;
    } finally {
      tcp.close();
    }
    if (!isKept) {
      throw new IOException(
          "this kernel lacks SO_LINGER, so a cut connection would look complete. Allow that socket"
              + " option (seccomp profile, sandbox)");
    }
  }

  final int get(int level, int name) {
    try {
      return getIntOpt(level, name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// A sandbox can lack these options. All their values are 0 then.
  private ByteBuffer getStruct(int level, int name, int lengthBytes) {
    ByteBuffer values = ByteBuffer.allocate(lengthBytes).order(ByteOrder.nativeOrder());
    try {
      getRawOpt(level, name, values);
      return values.clear();
    } catch (IOException | ChannelException _) {
      return ByteBuffer.allocate(lengthBytes);
    }
  }

  final ByteBuffer tcpInfo() {
    return getStruct(IPPROTO_TCP, TCP_INFO, MIN_RTT + Integer.BYTES);
  }

  final long unsentBytes() {
    return Integer.toUnsignedLong(tcpInfo().getInt(NOTSENT_BYTES));
  }

  /// The largest 32-bit number until one was measured.
  final long shortestRoundTripUs() {
    return Integer.toUnsignedLong(tcpInfo().getInt(MIN_RTT));
  }

  /// Empty if the kernel does not tell.
  final OptionalInt sendQueueBytes() {
    ByteBuffer values = getStruct(SOL_SOCKET, SO_MEMINFO, WMEM_QUEUED + Integer.BYTES);
    return values.getInt(SNDBUF) == 0
        ? OptionalInt.empty()
        : OptionalInt.of(values.getInt(isTcp ? WMEM_QUEUED : WMEM_ALLOC));
  }

  /// Idempotent.
  @Override
  public final void close() {
    try {
      super.close();
    } catch (IOException _) {
      // close(2): Linux has released the descriptor all the same.
    }
  }
}
