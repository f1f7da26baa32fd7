package org.beaconrelay.testing;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/// Finds ports for servers that start later, or again at the same port.
///
/// Tests run in parallel, and most of their servers listen at port 0. If a server with such a port
/// stops, another test may receive the port.
public final class StablePorts {
  private static final int START = 10_000;
  private static final int END = 65_536;

  /// The first and the last port that Linux selects by itself: ip(7).
  private static final Path AUTOMATIC_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

  /// An empty file. A JVM claims a port by locking the byte at that position, until it ends.
  private static final FileChannel claims = openClaims();

  private static final Iterator<Integer> candidates = listCandidates().iterator();

  private StablePorts() {}

  /// Returns a free loopback port that no other call has returned, in any running JVM of this user.
  /// Linux never selects it by itself, unless `ip_local_port_range` leaves no other.
  public static synchronized int next() {
    try {
      while (candidates.hasNext()) {
        int port = candidates.next();
        if (claims.tryLock(port, 1, false) != null && isFree(port)) {
          return port;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    throw new IllegalStateException("no port is left");
  }

  private static boolean isFree(int port) {
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static FileChannel openClaims() {
    String name = "beacon-test-ports-" + System.getProperty("user.name");
    try {
      return FileChannel.open(
          Path.of(System.getProperty("java.io.tmpdir"), name), CREATE, WRITE, NOFOLLOW_LINKS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// All ports in random order, except that the ports which Linux can select come last.
  private static List<Integer> listCandidates() {
    String[] range;
    try {
      // Not readString, which reads one byte first: a sysctl answers only the first read.
      range = Files.readAllLines(AUTOMATIC_RANGE).getFirst().strip().split("\\s+", -1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    int first = Integer.parseInt(range[0]);
    int last = Integer.parseInt(range[1]);
    List<Integer> ports = new ArrayList<>(IntStream.range(START, END).boxed().toList());
    Collections.shuffle(ports);
    ports.sort(Comparator.comparing(port -> port >= first && port <= last));
    return ports;
  }
}
