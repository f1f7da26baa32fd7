package org.beaconrelay.server.link;

import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.Frame;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.linux.TcpInfo;
import org.beaconrelay.server.rendezvous.Liveness;
import org.beaconrelay.server.rendezvous.Waiter;
import org.beaconrelay.server.rendezvous.WaitingEntry;
import org.beaconrelay.server.replicas.Offer;
import org.beaconrelay.server.replicas.Offers;
import org.beaconrelay.watch.Readiness;
import org.jspecify.annotations.Nullable;

/// The phase of a link whose announce was accepted and that has no counterpart yet. It begins
/// before the link moves to the shard that pairs links of its info_hash.
///
/// There can be tens of thousands of these links, so the phase holds little but the table entry.
///
/// **Early data** is what a link sends before it is paired (docs/protocol.md, section 3; decision
/// 25). It stays in the socket, and is limited in size.
public final class Waiting implements Phase, Waiter {
  /// The bytes that a link may send behind its announce before it is paired.
  public static final int MAX_EARLY_BYTES = 16 << 10;

  /// Kernel memory for received bytes of a link that is not paired: room for [#MAX_EARLY_BYTES] and
  /// for the kernel's overhead. SO_RCVLOWAT takes up to half of it.
  static final int EARLY_KERNEL_BYTES = 40 << 10;

  private static final int ENDING = Readiness.END_OF_STREAM | Readiness.HANG_UP | Readiness.ERROR;

  private final Link link;
  private final WaitingEntry place;
  private @Nullable Offer offer;
  private boolean parked;
  private boolean hasEarlyData;

  private Waiting(Link link, Announce announce, BridgeTag tag, long hash) {
    this.link = link;
    this.place = new WaitingEntry(announce.role(), announce.infoHash(), tag, hash, this);
  }

  /// Begins the phase after the announce was accepted.
  ///
  /// @param hash the keyed hash of its info_hash
  public static Waiting begin(Link link, Announce announce, BridgeTag tag, long hash) {
    Waiting waiting = new Waiting(link, announce, tag, hash);
    link.enter(waiting);
    return waiting;
  }

  /// Sends WAITING, because there is no counterpart yet. Does nothing if it was sent before.
  ///
  /// @param waitNs the maximum wait, 0 = unlimited
  /// @param isQueued whether it is a broker link, and many others of its info_hash wait
  public void park(long waitNs, boolean isQueued) {
    if (parked) {
      return;
    }
    parked = true;
    if (!link.send(isQueued ? Frame.Waiting.queuedBytes() : new Frame.Waiting().toBytes())) {
      link.close(CloseReason.WITHDRAWN);
      return;
    }
    link.schedule(waitNs);
    link.startWatching();
  }

  /// Lets other replicas pair the link, until it no longer waits.
  public void offerTo(Offers offers) {
    offer = offers.add(place, link.phaseStartNs());
  }

  /// Whether the link is still in this phase.
  public boolean isCurrent() {
    return link.phase() == this;
  }

  /// Tells the endpoint that it has a counterpart.
  ///
  /// @return false if the connection is broken
  public boolean tellPaired(long pairId) {
    // Before PAIRED is sent: the data that follows can fill the window that the endpoint was first
    // offered, which is larger than EARLY_KERNEL_BYTES.
    int _ = link.syscalls().freeReceiveBuffer(link.fd());
    return link.send(new Frame.Paired(pairId));
  }

  @Override
  public void onReady(int readiness) {
    if (hasTooMuchEarlyData()) {
      link.reject(RejectReason.MALFORMED);
      return;
    }
    if (!hasEarlyData) {
      hasEarlyData = true;
      // Less data than too much need not wake the event loop again.
      int _ = link.syscalls().reportReadableFrom(link.fd(), MAX_EARLY_BYTES + 1);
    }
    if ((readiness & ENDING) != 0 && liveness() == Liveness.GONE) {
      boolean silent = link.syscalls().takeError(link.fd()) == Errno.ETIMEDOUT;
      link.close(silent ? CloseReason.SILENT : CloseReason.WITHDRAWN);
    }
  }

  /// Early data stays in the kernel, which reports it once, and again if it becomes too much.
  public boolean hasTooMuchEarlyData() {
    return link.syscalls().unreadBytes(link.fd()) > MAX_EARLY_BYTES;
  }

  @Override
  public void onDeadline() {
    link.reject(RejectReason.WAIT_TIMEOUT);
  }

  @Override
  public void end() {
    if (hasEarlyData) {
      int _ = link.syscalls().reportReadableFrom(link.fd(), 1);
    }
    link.owner().onWaitEnded(place, offer);
  }

  @Override
  public void abort(CloseReason reason) {
    link.reset(reason);
  }

  @Override
  public Liveness liveness() {
    TcpInfo info = link.tcpInfo();
    if (!info.isEstablished()) {
      return Liveness.GONE;
    }
    return info.isUnanswered() ? Liveness.SUSPECT : Liveness.ALIVE;
  }

  @Override
  public long source() {
    return link.source().network();
  }

  @Override
  public void beforeTableChange() {
    link.beforeChange();
  }

  public Link link() {
    return link;
  }

  /// The entry of the link in the table of waiting links.
  public WaitingEntry place() {
    return place;
  }

  @Override
  public Role role() {
    return place.role();
  }

  @Override
  public InfoHash infoHash() {
    return place.infoHash();
  }
}
