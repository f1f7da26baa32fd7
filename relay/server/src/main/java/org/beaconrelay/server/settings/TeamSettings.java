package org.beaconrelay.server.settings;

import org.jspecify.annotations.Nullable;

/// The fields of a team in the list of info_hashes. Entries with the same name are one team, and an
/// entry without a name is a team of its own.
///
/// @param bytesPerSecond of all its pairs together, in each direction; 0 = unlimited
/// @param maxLinks its waiting and paired links; 0 = unlimited
public record TeamSettings(@Nullable String name, long bytesPerSecond, int maxLinks) {
  public static final TeamSettings NONE = new TeamSettings(null, 0, 0);
}
