package org.beaconrelay.server;

import org.beaconrelay.server.admission.Admission;
import org.beaconrelay.server.transport.CryptoThreads;

/// Back-pressure on accept: new links wait in the kernel while the relay is busy with the
/// handshakes of others. After a restart all links return at once. To reject some would cost as
/// much as to serve them, and they would come again.
///
/// If the limit on pending links is reached because endpoints are slow, or stall on purpose, new
/// links are still rejected: otherwise they would wait for the slow endpoints.
///
/// **Thread:** one shard's.
final class AcceptBrake {
  /// How long pending endpoints may take for their next message, until they count as slow. When all
  /// reconnect at once, they are busy too. A broker waits as long for an answer before it dials
  /// another relay.
  private static final long GRACE_NS = 2_000_000_000L;

  private final Admission admission;
  private final CryptoThreads crypto;
  private final int maxPending;

  /// The last time when the relay had few pending links, or handshakes queued for its crypto
  /// threads.
  private long advancingNs = System.nanoTime();

  AcceptBrake(Admission admission, CryptoThreads crypto, int maxPending) {
    this.admission = admission;
    this.crypto = crypto;
    this.maxPending = maxPending;
  }

  /// Whether no link should be accepted now.
  ///
  /// @param arriving accepted links that wait for their shard, and will be pending then
  boolean isOn(int arriving) {
    int pending = admission.pendingCount();
    long nowNs = System.nanoTime();
    if (pending < maxPending / 2 || crypto.isBusy()) {
      advancingNs = nowNs;
    }
    return pending + arriving >= maxPending && nowNs - advancingNs < GRACE_NS;
  }
}
