package org.beaconrelay.app.admin.api;

import java.util.List;
import java.util.Optional;
import org.beaconrelay.app.admin.facts.BridgeCas.Rates;
import org.beaconrelay.app.admin.facts.RecentLoad.Strain;
import org.beaconrelay.app.admin.facts.TeamFacts;
import org.jspecify.annotations.Nullable;

/// `/traffic` of a relay, which `beacon top` shows. The relay itself keeps the rates. A part is
/// null only if a process of another version has sent none.
///
/// @param bridgeCas the busiest
/// @param teams the same traffic by team, and the named teams that have none
public record RelayTrafficJson(
    String role, @Nullable Load load, @Nullable Table bridgeCas, @Nullable Table teams) {
  public static final String ROLE = "relay";

  /// The relay's load. A figure is null until [Strain] has measured it.
  public record Load(
      @Nullable Integer busiestLoopPercent,
      @Nullable Integer cpuWaitPercent,
      int links,
      int linkLimit,
      @Nullable Long rateWaitsPerSecond,
      @Nullable Long pipeWaitsPerSecond) {}

  /// @param rest null if the rows have everything
  public record Table(List<Row> rows, @Nullable Rest rest) {}

  /// @param name the pseudonym if the bridge CA has no name
  /// @param pseudonym of a team: the pseudonym of its busiest bridge CA
  /// @param team only in the row of a named team
  public record Row(String name, String pseudonym, Rates rates, Optional<TeamFacts> team) {}

  /// The sum of the rows that are not shown.
  public record Rest(int count, Rates rates) {}

  public static RelayTrafficJson of(
      Table bridgeCas, Table teams, @Nullable Strain strain, int links, int linkLimit) {
    Load load =
        strain == null
            ? new Load(null, null, links, linkLimit, null, null)
            : new Load(
                strain.busiestLoopCpuPercent(),
                strain.cpuWaitPercent(),
                links,
                linkLimit,
                strain.rateWaitsPerSecond(),
                strain.pipeWaitsPerSecond());
    return new RelayTrafficJson(ROLE, load, bridgeCas, teams);
  }
}
