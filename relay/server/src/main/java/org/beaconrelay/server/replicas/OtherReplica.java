package org.beaconrelay.server.replicas;

import java.net.InetSocketAddress;
import org.beaconrelay.server.rendezvous.Liveness;

/// Another replica, whose waiting bridge links this relay knows.
///
/// **Thread:** any.
public interface OtherReplica {
  /// Where it accepts hops.
  InetSocketAddress hopAddress();

  /// Whether it can be used now. [Liveness#GONE] may be temporary.
  Liveness liveness();

  /// A hop to it has failed. From now on it is [Liveness#GONE] for a moment.
  void onHopFailed();
}
