package org.beaconrelay.server.admission;

import java.util.Set;

/// The limits of each source address. Each is at least 1; [Integer#MAX_VALUE] means unlimited.
///
/// @param maxPending links that have not announced yet
/// @param maxLinks open links
/// @param announcesPerSecond new links per second, with a burst of the same number
/// @param maxDelayed links of all sources together: see [Admission#delay]; can be 0
/// @param delaying the limits over which a link is delayed
public record SourceLimits(
    int maxPending,
    int maxLinks,
    int announcesPerSecond,
    int maxDelayed,
    Set<LinkRefusal> delaying) {
  PerSecondLimit announces() {
    return new PerSecondLimit(announcesPerSecond);
  }
}
