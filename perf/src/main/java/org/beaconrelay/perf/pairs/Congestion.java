package org.beaconrelay.perf.pairs;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Set;
import org.beaconrelay.server.linux.ErrnoException;
import org.beaconrelay.server.linux.Qdiscs;

/// Names the congestion control of a measurement, such as `congestion control bbr, qdisc noqueue`.
/// It asks a socket, because a route can select another one than the sysctl.
public final class Congestion {
  /// Its key among the facts of a result.
  public static final String FACT = "tcp";

  private Congestion() {}

  public static String onLoopback() throws IOException {
    try (PairSource direct = ForwardedPairs.direct()) {
      return of(direct);
    }
  }

  /// Opens a pair for that.
  public static String of(PairSource source) throws IOException {
    try (PairSockets pair = source.open()) {
      return of(pair.broker());
    }
  }

  /// The qdisc matters only for BBR, which costs more without `fq`.
  public static String of(SocketChannel connected) throws IOException {
    String name = ProbedSocket.of(List.of(connected)).getFirst().congestionControl();
    return "congestion control "
        + (name.startsWith("bbr") ? name + ", qdisc " + qdiscs(connected) : name);
  }

  private static String qdiscs(SocketChannel connected) throws IOException {
    InetAddress peer = connected.socket().getInetAddress();
    boolean staysOnHost =
        peer.isLoopbackAddress() || NetworkInterface.getByInetAddress(peer) != null;
    NetworkInterface used =
        staysOnHost
            ? NetworkInterface.getByName("lo")
            : NetworkInterface.getByInetAddress(connected.socket().getLocalAddress());
    try {
      Set<String> names = used == null ? null : Qdiscs.read().get(used.getIndex());
      return names == null ? "unknown" : String.join(" and ", names);
    } catch (ErrnoException e) {
      return "unknown (%s)".formatted(e.getMessage());
    }
  }
}
