package org.beaconrelay.server.replicas;

import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.rendezvous.Liveness;
import org.beaconrelay.server.rendezvous.RemoteWaiter;
import org.beaconrelay.server.rendezvous.WaitingEntry;

/// A bridge link that waits at another replica.
///
/// **Thread:** the thread of the shard that pairs links of its info_hash.
public final class RemoteBridge implements RemoteWaiter {
  private final OtherReplica replica;
  private final Ticket ticket;
  private final long sinceNs;
  private final WaitingEntry place;
  private boolean withdrawn;

  /// @param hash the keyed hash of `infoHash`
  /// @param sinceNs when it began to wait, by this process's [System#nanoTime]
  public RemoteBridge(
      OtherReplica replica, Ticket ticket, InfoHash infoHash, int tag, long hash, long sinceNs) {
    this.replica = replica;
    this.ticket = ticket;
    this.sinceNs = sinceNs;
    this.place = new WaitingEntry(Role.BRIDGE, infoHash, BridgeTag.of(tag), hash, this);
  }

  public OtherReplica replica() {
    return replica;
  }

  public Ticket ticket() {
    return ticket;
  }

  /// Its entry in the table of remote links.
  public WaitingEntry place() {
    return place;
  }

  /// Its replica has withdrawn it, or is gone.
  public void withdraw() {
    withdrawn = true;
  }

  @Override
  public boolean isWithdrawn() {
    return withdrawn;
  }

  @Override
  public Liveness liveness() {
    return replica.liveness();
  }

  @Override
  public long sinceNs() {
    return sinceNs;
  }
}
