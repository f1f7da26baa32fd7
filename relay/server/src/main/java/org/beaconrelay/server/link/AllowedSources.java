package org.beaconrelay.server.link;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.linux.PackedAddress;
import org.beaconrelay.server.settings.AccessSettings;
import org.beaconrelay.server.settings.AddressRange;
import org.jspecify.annotations.Nullable;

/// The source addresses that may have links, by `--allow-from` and `--deny-from`. A denial applies
/// to pairs only when it has lasted: they may stay while any recent version of the lists allows
/// them.
///
/// **Thread:** any.
public final class AllowedSources {
  private record Lists(List<AddressRange> allowFrom, List<AddressRange> denyFrom) {
    static Lists of(AccessSettings access) {
      return new Lists(access.allowFrom(), access.denyFrom());
    }

    @Nullable LinkRefusal refusalOf(PackedAddress source) {
      if (AddressRange.anyContains(denyFrom, source)) {
        return LinkRefusal.DENY_FROM;
      }
      return allowFrom.isEmpty() || AddressRange.anyContains(allowFrom, source)
          ? null
          : LinkRefusal.ALLOW_FROM;
    }
  }

  /// @param replacedNs the earlier lists whose pairs may stay, and when they were replaced
  private record Versions(Lists latest, Map<Lists, Long> replacedNs) {}

  private final Duration delay;
  private volatile Versions versions;

  /// @param delay how long a source has to be denied before its pairs end
  public AllowedSources(AccessSettings access, Duration delay) {
    this.delay = delay;
    this.versions = new Versions(Lists.of(access), Map.of());
  }

  /// @return whether the lists have changed
  public synchronized boolean use(AccessSettings access, long nowNs) {
    Lists next = Lists.of(access);
    if (next.equals(versions.latest())) {
      return false;
    }
    Map<Lists, Long> replacedNs = new HashMap<>(versions.replacedNs());
    replacedNs.put(versions.latest(), nowNs);
    versions = new Versions(next, replacedNs);
    return true;
  }

  /// Forgets the lists that were replaced long enough ago.
  ///
  /// @return whether [#mayStay] may have become false for a source
  public synchronized boolean expire(long nowNs) {
    Map<Lists, Long> replacedNs = new HashMap<>(versions.replacedNs());
    boolean hasExpired = replacedNs.values().removeIf(ns -> nowNs - ns >= delay.toNanos());
    if (hasExpired) {
      versions = new Versions(versions.latest(), replacedNs);
    }
    return hasExpired;
  }

  /// Why a source gets no new link and no new pair, or null.
  @Nullable LinkRefusal refusalOf(PackedAddress source) {
    return versions.latest().refusalOf(source);
  }

  /// Whether the pairs of a source may stay open.
  boolean mayStay(PackedAddress source) {
    Versions now = versions;
    return now.latest().refusalOf(source) == null
        || now.replacedNs().keySet().stream().anyMatch(lists -> lists.refusalOf(source) == null);
  }
}
