package org.beaconrelay.server.link;

import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.server.admission.Admission;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.linux.PackedAddress;
import org.beaconrelay.server.metrics.Counters;
import org.beaconrelay.server.rendezvous.KeyedHash;
import org.beaconrelay.server.settings.AccessSettings;
import org.beaconrelay.server.settings.AddressRange;
import org.beaconrelay.server.settings.AllowedHashes;
import org.jspecify.annotations.Nullable;

/// The access lists and limits that a shard applies to its links. A draining shard admits none.
///
/// **Thread:** shard-confined, except the constructor.
public final class AccessRules {
  private final AccessSettings access;
  private final AllowedSources sources;
  private final Admission admission;
  private final KeyedHash sourceHash;
  private final Counters<LinkRefusal> refusals = new Counters<>(LinkRefusal.class);
  private boolean draining;

  /// @param access gives the proxies and the info_hashes
  public AccessRules(
      AccessSettings access, AllowedSources sources, Admission admission, KeyedHash sourceHash) {
    this.access = access;
    this.sources = sources;
    this.admission = admission;
    this.sourceHash = sourceHash;
  }

  /// Refuses every new link from now on.
  public void drain() {
    draining = true;
  }

  /// Whether a link has to begin with a PROXY header, because it comes from a trusted proxy.
  boolean isFromProxy(Link link) {
    return AddressRange.anyContains(access.proxies(), link.source());
  }

  /// Counts a link whose source address is not known yet.
  ///
  /// @return why the link is refused, or null
  @Nullable RejectReason refuseUnidentified(Link link) {
    return countIfAny(admission.admitUnidentified(link));
  }

  /// The decision about a link: admitted, delayed or refused.
  ///
  /// @param delayedBy null if it is admitted or refused
  /// @param refusal null if it is admitted or delayed
  record Verdict(@Nullable LinkRefusal delayedBy, @Nullable RejectReason refusal) {
    static final Verdict ADMITTED = new Verdict(null, null);
  }

  /// Counts a link of a known source address.
  ///
  /// @param withinLimit whether the relay has room for the link
  /// @param mayWait whether the link has the time to ask again
  /// @param delayedBy the limit that it waits for already. It goes on with that, also if new links
  ///   are no longer delayed.
  Verdict judge(Link link, boolean withinLimit, boolean mayWait, @Nullable LinkRefusal delayedBy) {
    if (draining) {
      return new Verdict(null, RejectReason.DRAINING);
    }
    LinkRefusal refusal = withinLimit ? enter(link) : LinkRefusal.MAX_LINKS;
    if (refusal == null) {
      return Verdict.ADMITTED;
    }
    return mayWait
            && (refusal == delayedBy
                || admission.delay(link, refusal, hash(link.source()), System.nanoTime()))
        ? new Verdict(refusal, null)
        : new Verdict(null, count(refusal));
  }

  private @Nullable LinkRefusal enter(Link link) {
    PackedAddress source = link.source();
    LinkRefusal denial = sources.refusalOf(source);
    return denial != null ? denial : admission.enter(link, hash(source), System.nanoTime());
  }

  /// Whether a refused link may stay open until it has received a REJECTED frame.
  boolean admitForRejection(Link link) {
    return admission.admitForRejection(link, hash(link.source()), System.nanoTime());
  }

  /// The announce of a link was accepted, so it no longer counts for `--max-pending`.
  void endPending(Link link) {
    admission.endPending(link);
  }

  /// Counts a paired bridge link for its source address again.
  ///
  /// @return why the link is refused, or null
  @Nullable RejectReason countAgain(Link bridge) {
    return countIfAny(
        admission.countAgain(
            bridge, hash(bridge.source()), bridge.phaseStartNs(), System.nanoTime()));
  }

  private long hash(PackedAddress source) {
    return sourceHash.of(source.network());
  }

  /// The reason why an info_hash may not be announced, or null.
  @Nullable RejectReason refuse(InfoHash infoHash) {
    AllowedHashes allowed = access.allowedHashes();
    return countIfAny(
        allowed == null || allowed.contains(infoHash) ? null : LinkRefusal.ALLOW_HASH_FILE);
  }

  /// Whether the open links of an info_hash have to end.
  private boolean isRemoved(InfoHash infoHash) {
    AllowedHashes allowed = access.allowedHashes();
    return allowed != null && !allowed.mayStay(infoHash);
  }

  /// Rejects a link that is not paired, if its source is denied by now.
  ///
  /// @return whether it has done so
  public boolean rejectIfDenied(Link link) {
    LinkRefusal denial = sources.refusalOf(link.source());
    if (denial == null) {
      return false;
    }
    switch (link.phase()) {
      case Waiting _ -> link.reject(count(denial));
      case Opening opening when opening.isRejectable() -> opening.reject(count(denial));
      case null, default -> {
        return false;
      }
    }
    return true;
  }

  /// Rejects a link, or resets the pair of a paired one, if its info_hash or source may not stay.
  ///
  /// @return whether it has done so
  public boolean endIfRemoved(Link link) {
    if (link.phase() instanceof Waiting waiting && isRemoved(waiting.infoHash())) {
      link.reject(count(LinkRefusal.ALLOW_HASH_FILE));
      return true;
    }
    return link.phase() instanceof Paired paired
        ? endIfRemoved(paired.pair())
        : rejectIfDenied(link);
  }

  /// The same for a pair. The reset of a hop ends the link at the other replica too.
  public boolean endIfRemoved(Pair pair) {
    boolean isRemoved =
        isRemoved(pair.infoHash())
            || hasLostAccess(pair.bridgeLink())
            || hasLostAccess(pair.brokerLink());
    if (isRemoved) {
      pair.end(CloseReason.NOT_ALLOWED);
    }
    return isRemoved;
  }

  /// @param paired null if the link is at another replica, which applies its own lists
  private boolean hasLostAccess(@Nullable Link paired) {
    return paired != null && !sources.mayStay(paired.source());
  }

  /// Whether the latest lists exclude the pair of a link. True for only one link of each pair.
  public boolean countsPairWithoutAccess(Link link) {
    if (!(link.phase() instanceof Paired paired) || !paired.pair().isCountedBy(paired)) {
      return false;
    }
    Pair pair = paired.pair();
    AllowedHashes allowed = access.allowedHashes();
    return (allowed != null && !allowed.isListed(pair.infoHash()))
        || isDenied(pair.bridgeLink())
        || isDenied(pair.brokerLink());
  }

  private boolean isDenied(@Nullable Link paired) {
    return paired != null && sources.refusalOf(paired.source()) != null;
  }

  private @Nullable RejectReason countIfAny(@Nullable LinkRefusal refusal) {
    return refusal == null ? null : count(refusal);
  }

  /// Counts a refused link.
  ///
  /// @return the reason that the endpoint receives
  public RejectReason count(LinkRefusal refusal) {
    refusals.increment(refusal);
    return refusal.reason();
  }

  /// The links that a limit or list has refused on this shard. Any thread.
  public long refusedCount(LinkRefusal refusal) {
    return refusals.get(refusal);
  }
}
