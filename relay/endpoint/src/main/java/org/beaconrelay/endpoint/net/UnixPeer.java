package org.beaconrelay.endpoint.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Asks Linux about the other end of a Unix socket: sock_diag(7). That works within one network
/// namespace. For each question, the kernel searches all Unix sockets there.
///
/// **Thread:** the loop of its socket.
class UnixPeer {
  /// Both sizes include the kernel's overhead.
  record SendBuffer(int usedBytes, int sizeBytes) {}

  private static final int AF_NETLINK = 16;
  private static final int SOCK_DGRAM_NONBLOCK_CLOEXEC = 2 | 0x800 | 0x80000;
  private static final int NETLINK_SOCK_DIAG = 4;
  private static final short SOCK_DIAG_BY_FAMILY = 20;
  private static final short NLM_F_REQUEST = 1;
  private static final long NO_COOKIE = -1;

  // The flag that asks for the peer, and the type of that attribute in the answer.
  private static final int UDIAG_SHOW_PEER = 0x04;
  private static final int UNIX_DIAG_PEER = 2;
  private static final int UDIAG_SHOW_MEMINFO = 0x20;
  private static final int UNIX_DIAG_MEMINFO = 5;

  // Indexes in the values of UNIX_DIAG_MEMINFO.
  private static final int WMEM_ALLOC = 2;
  private static final int SNDBUF = 3;

  /// struct nlmsghdr and struct unix_diag_req.
  private static final int REQUEST_BYTES = 40;

  /// struct nlmsghdr and struct unix_diag_msg.
  private static final int ANSWER_HEADER_BYTES = 32;

  private static final int MAX_ANSWER_BYTES = 256;

  /// Tried only once, because a kernel without this module starts modprobe for each request.
  static final boolean IS_AVAILABLE = isAvailable();

  private final Descriptor socket;

  /// The peer's; 0 until the kernel has told it.
  private int inode;

  UnixPeer(Descriptor socket) {
    this.socket = socket;
  }

  private static boolean isAvailable() {
    try {
      Descriptor own = Descriptor.openFor(new DomainSocketAddress("unused"));
      try {
        return ask(inodeOf(own), UDIAG_SHOW_MEMINFO, UNIX_DIAG_MEMINFO) != null;
      } finally {
        own.close();
      }
    } catch (IOException _) {
      return false;
    }
  }

  boolean canAsk() {
    return IS_AVAILABLE;
  }

  /// @return null if the kernel does not tell
  @Nullable SendBuffer sendBuffer() {
    try {
      if (inode == 0 && IS_AVAILABLE) {
        int[] peer = ask(inodeOf(socket), UDIAG_SHOW_PEER, UNIX_DIAG_PEER);
        inode = peer == null ? 0 : peer[0];
      }
      int[] memory = inode == 0 ? null : ask(inode, UDIAG_SHOW_MEMINFO, UNIX_DIAG_MEMINFO);
      return memory == null ? null : new SendBuffer(memory[WMEM_ALLOC], memory[SNDBUF]);
    } catch (IOException _) {
      return null; // a sandbox may refuse each of these calls
    }
  }

  private static int inodeOf(Descriptor socket) throws IOException {
    Path link = Path.of("/proc/self/fd", Integer.toString(socket.intValue()));
    return ((Long) Files.getAttribute(link, "unix:ino")).intValue();
  }

  /// @return the values of one attribute of a socket, or null
  private static int @Nullable [] ask(int inode, int show, int attribute) throws IOException {
    int fd = UnixSocketCalls.socket(AF_NETLINK, SOCK_DGRAM_NONBLOCK_CLOEXEC, NETLINK_SOCK_DIAG);
    if (fd < 0) {
      return null;
    }
    Descriptor kernel = new Descriptor(fd, false);
    ByteBuf memory = null;
    try {
      memory = Buffers.ALLOCATOR.directBuffer(MAX_ANSWER_BYTES);
      ByteBuffer message = memory.nioBuffer(0, MAX_ANSWER_BYTES).order(ByteOrder.nativeOrder());
      message.putInt(REQUEST_BYTES).putShort(SOCK_DIAG_BY_FAMILY).putShort(NLM_F_REQUEST);
      message.putLong(0); // sequence number and port
      message.put((byte) UnixSocketCalls.AF_UNIX).put((byte) 0).putShort((short) 0);
      message.putInt(-1).putInt(inode).putInt(show).putLong(NO_COOKIE); // -1: in any state
      kernel.send(message, 0, REQUEST_BYTES); // the kernel answers within this call
      return find(attribute, message.limit(Math.max(0, kernel.recv(message, 0, MAX_ANSWER_BYTES))));
    } finally {
      kernel.close();
      if (memory != null) {
        memory.release();
      }
    }
  }

  private static int @Nullable [] find(int attribute, ByteBuffer answer) {
    if (answer.limit() < ANSWER_HEADER_BYTES
        || answer.getShort(Integer.BYTES) != SOCK_DIAG_BY_FAMILY) {
      return null;
    }
    // Each attribute begins with its length and its type, and is padded to whole integers.
    for (int at = ANSWER_HEADER_BYTES; at < answer.limit(); ) {
      int[] values = new int[Math.ceilDiv(answer.getShort(at), Integer.BYTES) - 1];
      if (answer.getShort(at + Short.BYTES) == attribute) {
        answer.position(at + Integer.BYTES).asIntBuffer().get(values);
        return values;
      }
      at += (1 + values.length) * Integer.BYTES;
    }
    return null;
  }
}
