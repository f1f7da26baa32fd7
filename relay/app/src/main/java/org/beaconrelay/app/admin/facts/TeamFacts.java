package org.beaconrelay.app.admin.facts;

import org.beaconrelay.server.settings.TeamSettings;
import org.beaconrelay.server.teams.TeamStatus;
import org.jspecify.annotations.Nullable;

/// The state and the limits of a named team at this replica, as in `/status` and `/traffic`.
///
/// @param bridge null if a later version has sent a state that this one does not know
/// @param links waiting and paired
/// @param linkLimit its `max-links`, or null
/// @param refusedLinks at that limit, since its name has entered the list
/// @param bytesPerSecondLimit its `byte-rate`, or null
public record TeamFacts(
    @Nullable Bridge bridge,
    int waitingBridges,
    int waitingBrokers,
    int links,
    @Nullable Integer linkLimit,
    long refusedLinks,
    @Nullable Long bytesPerSecondLimit) {

  /// The state of a team's bridges, as this replica sees it.
  public enum Bridge {
    /// A bridge link waits here.
    WAITING,
    /// None waits, but the team has pairs. Its bridge is busy, or at another replica.
    PAIRED,
    /// Neither, and no broker waits.
    NONE,
    /// Neither, although a broker waits.
    MISSING;

    public static Bridge of(TeamStatus team) {
      if (team.waitingBridges() > 0) {
        return WAITING;
      } else if (team.pairs() > 0) {
        return PAIRED;
      }
      return team.waitingBrokers() > 0 ? MISSING : NONE;
    }
  }

  public static TeamFacts of(TeamStatus team) {
    TeamSettings limits = team.settings();
    return new TeamFacts(
        Bridge.of(team),
        team.waitingBridges(),
        team.waitingBrokers(),
        team.links(),
        limits.maxLinks() == 0 ? null : limits.maxLinks(),
        team.refusedLinks(),
        limits.bytesPerSecond() == 0 ? null : limits.bytesPerSecond());
  }

  /// Whether it is at its `max-links`.
  public boolean isFull() {
    return linkLimit != null && links >= linkLimit;
  }
}
