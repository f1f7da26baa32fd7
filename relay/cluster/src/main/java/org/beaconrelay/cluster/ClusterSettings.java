package org.beaconrelay.cluster;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;

/// The settings of a member of a cluster.
///
/// @param listen where other members connect
/// @param members where members may be: each address of each name. This relay may be among them.
/// @param tls the certificates that are in use at the moment
/// @param requireProof whether the relay demands proofs of possession. All members must agree.
public record ClusterSettings(
    InetSocketAddress listen,
    List<MemberName> members,
    Supplier<ClusterTls> tls,
    boolean requireProof) {

  /// A host name or address, and the port of its cluster.
  ///
  /// @param host without the brackets of an IPv6 address
  public record MemberName(String host, int port) {}
}
