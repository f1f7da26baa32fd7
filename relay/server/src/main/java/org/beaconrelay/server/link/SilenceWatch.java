package org.beaconrelay.server.link;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.protocol.SilentPeer;
import org.beaconrelay.server.linux.Syscalls;
import org.jspecify.annotations.Nullable;

/// The timeout for an end of a pair that stops acknowledging while bytes wait for it. It does not
/// apply to an end that only reads slowly.
///
/// It checks only while bytes move or wait. Otherwise the kernel's keepalive does.
///
/// **Thread:** shard-confined.
final class SilenceWatch {
  static final long NEVER = Long.MAX_VALUE;
  private static final long NS_PER_MS = 1_000_000;

  private final Duration limit;
  private final PairEnd bridge;
  private final PairEnd broker;
  private @Nullable SilentPeer bridgePeer;
  private @Nullable SilentPeer brokerPeer;
  private long lastCheckNs;
  private long dueNs = NEVER;

  SilenceWatch(Syscalls syscalls, Duration limit, PairEnd bridge, PairEnd broker) {
    this.limit = limit;
    this.bridge = bridge;
    this.broker = broker;
    if (!limit.isZero()) {
      // Until now, the sockets had the timeout of links that only wait.
      syscalls.setUserTimeout(bridge.fd(), 0);
      syscalls.setUserTimeout(broker.fd(), 0);
    }
  }

  /// When [#check] is due.
  long dueNs() {
    return dueNs;
  }

  /// Bytes may move from now on.
  ///
  /// @return whether [#dueNs] has changed
  boolean begin(long nowNs) {
    if (dueNs != NEVER || limit.isZero()) {
      return false;
    }
    schedule(nowNs);
    return true;
  }

  private void schedule(long nowNs) {
    lastCheckNs = nowNs;
    dueNs = nowNs + NS_PER_MS * SilentPeer.intervalMs(limit.toMillis());
  }

  /// Checks both ends.
  ///
  /// @param lastMovedNs when the pair last moved a byte
  /// @return the dead end, or null
  @Nullable Role check(Syscalls syscalls, long nowNs, long lastMovedNs) {
    bridgePeer = check(syscalls, bridge, bridgePeer);
    brokerPeer = check(syscalls, broker, brokerPeer);
    if (bridgePeer != null || brokerPeer != null || lastMovedNs > lastCheckNs) {
      schedule(nowNs);
    } else {
      dueNs = NEVER;
    }
    return isDead(bridgePeer) ? Role.BRIDGE : isDead(brokerPeer) ? Role.BROKER : null;
  }

  private static boolean isDead(@Nullable SilentPeer peer) {
    return peer != null && peer.isDead();
  }

  /// @return the state to keep for the end's next check, or null if no bytes wait for it
  private @Nullable SilentPeer check(Syscalls syscalls, PairEnd end, @Nullable SilentPeer known) {
    ByteBuffer info = syscalls.rawTcpInfo(end.fd(), SilentPeer.INFO_BYTES);
    if (info == null || !SilentPeer.hasUnanswered(info)) {
      return null;
    }
    SilentPeer peer = known == null ? new SilentPeer(limit.toMillis()) : known;
    peer.update(info);
    return peer;
  }
}
