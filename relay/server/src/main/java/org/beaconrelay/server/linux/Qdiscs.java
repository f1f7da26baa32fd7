package org.beaconrelay.server.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.beaconrelay.server.linux.ErrnoException.check;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Asks which queueing disciplines the network interfaces have, as `tc qdisc show` does:
/// rtnetlink(7). The sysctl net.core.default_qdisc does not tell. It applies only to interfaces
/// that come up later, and not to loopback or veth.
public final class Qdiscs {
  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW = 3;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int NETLINK_ROUTE = 0;
  private static final int MSG_DONTWAIT = 0x40;
  private static final short NLMSG_ERROR = 2;
  private static final short NLMSG_DONE = 3;
  private static final short RTM_NEWQDISC = 36;
  private static final short RTM_GETQDISC = 38;
  private static final short REQUEST_A_DUMP = 0x301; // NLM_F_REQUEST | NLM_F_DUMP
  private static final short TCA_KIND = 1;

  // A message is a struct nlmsghdr, which begins with the length, a struct tcmsg, and attributes.
  private static final int TYPE_OFFSET = 4;
  private static final int FLAGS_OFFSET = 6;
  private static final int ERROR_OFFSET = 16;
  private static final int INTERFACE_OFFSET = 20;
  private static final int ATTRIBUTES_OFFSET = 36;

  /// No datagram of a dump is larger.
  private static final int BUFFER_BYTES = 32 << 10;

  private Qdiscs() {}

  /// The names of the qdiscs, such as `mq` and `fq`, by the index of their interface. It has only
  /// the interfaces of this network namespace that have been up.
  ///
  /// @throws ErrnoException if the kernel does not tell, as in some sandboxes
  public static Map<Integer, Set<String>> read() throws ErrnoException {
    Libc libc = new Libc();
    int fd = check(libc.socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(BUFFER_BYTES, Integer.BYTES);
      buffer.set(JAVA_INT, 0, ATTRIBUTES_OFFSET);
      buffer.set(JAVA_SHORT, TYPE_OFFSET, RTM_GETQDISC);
      buffer.set(JAVA_SHORT, FLAGS_OFFSET, REQUEST_A_DUMP);
      check(libc.send(fd, buffer.address(), ATTRIBUTES_OFFSET, 0));
      Map<Integer, Set<String>> qdiscs = new TreeMap<>();
      while (true) {
        // The kernel has queued each datagram by the end of the call before.
        int length = check(libc.recv(fd, buffer.address(), BUFFER_BYTES, MSG_DONTWAIT));
        for (int at = 0; at < length; at += aligned(buffer.get(JAVA_INT, at))) {
          MemorySegment message = buffer.asSlice(at, buffer.get(JAVA_INT, at));
          short type = message.get(JAVA_SHORT, TYPE_OFFSET);
          if (type == NLMSG_DONE || type == NLMSG_ERROR) {
            check(message.get(JAVA_INT, ERROR_OFFSET));
            return qdiscs;
          }
          if (type == RTM_NEWQDISC) {
            qdiscs
                .computeIfAbsent(message.get(JAVA_INT, INTERFACE_OFFSET), _ -> new TreeSet<>())
                .add(kind(message));
          }
        }
      }
    } finally {
      libc.close(fd);
    }
  }

  /// Each attribute begins with its length and its type, which have two bytes each.
  private static String kind(MemorySegment message) {
    long at = ATTRIBUTES_OFFSET;
    while (at < message.byteSize()) {
      if (message.get(JAVA_SHORT, at + Short.BYTES) == TCA_KIND) {
        return message.getString(at + 2L * Short.BYTES);
      }
      at += aligned(Short.toUnsignedInt(message.get(JAVA_SHORT, at)));
    }
    return "unknown";
  }

  private static int aligned(int lengthBytes) {
    return Math.ceilDiv(lengthBytes, Integer.BYTES) * Integer.BYTES;
  }
}
