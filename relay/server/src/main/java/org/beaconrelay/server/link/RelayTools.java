package org.beaconrelay.server.link;

import java.time.InstantSource;
import java.util.EnumSet;
import java.util.Set;
import org.beaconrelay.server.admission.Admission;
import org.beaconrelay.server.admission.LinkBudget;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.admission.SourceLimits;
import org.beaconrelay.server.proof.ProofVerifier;
import org.beaconrelay.server.rendezvous.KeyedHash;
import org.beaconrelay.server.replicas.Offers;
import org.beaconrelay.server.settings.AllowedHashes;
import org.beaconrelay.server.settings.DelaySettings;
import org.beaconrelay.server.settings.LimitSettings;
import org.beaconrelay.server.settings.RelaySettings;
import org.beaconrelay.server.teams.Teams;
import org.beaconrelay.server.time.Deadlines;
import org.beaconrelay.server.transport.CryptoThreads;
import org.jspecify.annotations.Nullable;

/// The objects that all shards of a relay share. A shard hands each to the classes that use it.
///
/// **Thread:** any.
///
/// @param settings the settings at the start
/// @param observer receives the records of closed links; if null, none are created
/// @param sourceHash hashes source addresses for `admission`
/// @param proofVerifier verifies what links have to prove; null if they have to prove nothing
/// @param offers tells other replicas of waiting links; null if there are none
public record RelayTools(
    RelaySettings settings,
    @Nullable LinkObserver observer,
    LinkBudget budget,
    Admission admission,
    AllowedSources sources,
    KeyedHash sourceHash,
    @Nullable ProofVerifier proofVerifier,
    CryptoThreads crypto,
    Teams teams,
    Surveys surveys,
    CaPseudonyms pseudonyms,
    @Nullable Offers offers) {

  public static RelayTools create(RelaySettings settings, @Nullable LinkObserver observer) {
    LimitSettings limits = settings.limits();
    Teams teams = new Teams(observer != null);
    teams.useRates(limits, Deadlines.clockNs());
    AllowedHashes hashes = settings.access().allowedHashes();
    if (hashes != null) {
      teams.useList(hashes.teams());
    }
    return new RelayTools(
        settings,
        observer,
        new LinkBudget(limits.maxLinks()),
        new Admission(limits.maxPending(), sourceLimits(limits)),
        new AllowedSources(settings.access(), settings.timeouts().removal()),
        KeyedHash.random(),
        settings.listen().requireProof() ? new ProofVerifier(InstantSource.system()) : null,
        new CryptoThreads(settings.engine().eventLoops()),
        teams,
        new Surveys(),
        new CaPseudonyms(),
        settings.hops() == null ? null : new Offers());
  }

  public static SourceLimits sourceLimits(LimitSettings limits) {
    return new SourceLimits(
        limits.maxPendingPerAddress(),
        limits.maxLinksPerAddress(),
        limits.announceRatePerAddress(),
        limits.delays().maxLinks(),
        delayedRefusals(limits.delays()));
  }

  private static Set<LinkRefusal> delayedRefusals(DelaySettings delays) {
    Set<LinkRefusal> refusals = EnumSet.noneOf(LinkRefusal.class);
    if (delays.overPending()) {
      refusals.add(LinkRefusal.MAX_PENDING_PER_ADDRESS);
    }
    if (delays.overRate()) {
      refusals.add(LinkRefusal.ANNOUNCE_RATE_PER_ADDRESS);
    }
    return refusals;
  }
}
