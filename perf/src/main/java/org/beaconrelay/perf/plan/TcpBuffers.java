package org.beaconrelay.perf.plan;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The kernel's buffers of a tunnel. One tunnel can carry all transfers of its broker, and TCP
/// sends at most one buffer in each round trip.
///
/// @param tunnels that share the bulk data. They do not grow with the load
/// @param raisedBytes the maximum that each host has to allow; 0 if the defaults of Linux do
record TcpBuffers(double tunnels, long raisedBytes) {
  /// Half of the receive buffer of 6 MiB. The send buffer of 4 MiB holds a little more.
  private static final long USUAL_WINDOW_BYTES = 3 << 20;

  /// More would not help: a tunnel's own window has this size, for the round trips of both links.
  private static final long MAX_BYTES = 32 << 20;

  /// @param factor the multiple of the load that the buffers are chosen for
  static TcpBuffers of(Workload load, double factor) {
    TcpBuffers usual = new TcpBuffers(tunnelsOf(load), 0);
    double bytes = usual.underWayBytes(load.times(factor));
    return bytes <= USUAL_WINDOW_BYTES
        ? usual
        : new TcpBuffers(usual.tunnels, Long.highestOneBit((long) Math.min(MAX_BYTES, 4 * bytes)));
  }

  /// Whether the load has bulk data, but does not say how many tunnels carry it.
  static boolean areUnknown(Workload load) {
    return tunnelsOf(load) == 0 && load.ofEndpoints().of(Work.BRIDGE_BULK) > 0;
  }

  private static double tunnelsOf(Workload load) {
    return load.fleet().brokers() + load.given().pairs();
  }

  private double underWayBytes(Workload load) {
    return tunnels == 0
        ? 0
        : load.ofEndpoints().of(Work.BRIDGE_BULK) * 1e9 / Byte.SIZE * load.roundTripS() / tunnels;
  }

  /// The kernel needs up to half of a buffer for its own data.
  Usage usage(Workload load) {
    return Usage.bytes(
        "tunnel: bytes in one round trip",
        underWayBytes(load),
        Math.max(USUAL_WINDOW_BYTES, raisedBytes / 2),
        Usage.Remedy.groups("Divide the traffic among more brokers, or move the relays nearer"));
  }

  /// For relays, bridges and brokers. Only the last value of each differs from the default.
  SortedMap<String, String> sysctls() {
    return new TreeMap<>(
        raisedBytes == 0
            ? Map.of()
            : Map.of(
                "net.ipv4.tcp_rmem",
                "4096 131072 " + raisedBytes,
                "net.ipv4.tcp_wmem",
                "4096 16384 " + raisedBytes));
  }
}
