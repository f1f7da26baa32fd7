package org.beaconrelay.app.admin.metrics;

import static org.beaconrelay.app.admin.metrics.Metric.counter;
import static org.beaconrelay.app.admin.metrics.Metric.gauge;

import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.metrics.Metric.Sample;
import org.beaconrelay.app.admin.metrics.TeamSeries.Scrape;
import org.beaconrelay.app.admin.metrics.TeamSeries.Series;

/// The metrics of a relay by named team. Their label is `name`: many setups give each target a
/// label `team`, and Prometheus would then rename ours to `exported_team`.
public final class TeamMetrics {
  public static final List<Metric<Scrape>> ALL =
      List.of(
          counter(
              "beacon_team_bytes_total",
              "name, direction",
              "Bytes delivered to the team's endpoints here. Sum over replicas for the total.",
              now -> now.series().stream().flatMap(TeamMetrics::bytes)),
          counter(
              "beacon_team_pairs_opened_total",
              "name",
              "Opened pairs. A pair across two replicas counts at both replicas.",
              byTeam(row -> row.counts().pairsOpened())),
          gauge("beacon_team_pairs", "name", "Open pairs.", byTeam(row -> row.levels().pairs())),
          gauge(
              "beacon_team_links",
              "name, state",
              "Open links, by state: waiting_bridge, waiting_broker or paired.",
              now -> now.series().stream().flatMap(TeamMetrics::links)),
          counter(
              "beacon_team_limited_links_total",
              "name",
              "Links rejected because the team had reached its max-links.",
              byTeam(row -> row.counts().refusedLinks())),
          gauge(
              "beacon_team_brokers_without_bridge",
              "name",
              "Broker links that wait while their team has no bridge.",
              now ->
                  now.stranded().entrySet().stream()
                      .map(team -> new Sample(team.getValue(), team.getKey()))),
          gauge(
              "beacon_teams_without_series",
              "Named teams that have no series of their own, and count under the name 'other'.",
              Scrape::teamsWithoutSeries));

  private TeamMetrics() {}

  private static Stream<Sample> bytes(Series row) {
    return Stream.of(
        new Sample(row.counts().toBridgeBytes(), row.team(), "to_bridge"),
        new Sample(row.counts().toBrokerBytes(), row.team(), "to_broker"));
  }

  private static Stream<Sample> links(Series row) {
    return Stream.of(
        new Sample(row.levels().waitingBridges(), row.team(), "waiting_bridge"),
        new Sample(row.levels().waitingBrokers(), row.team(), "waiting_broker"),
        new Sample(row.levels().pairedLinks(), row.team(), "paired"));
  }

  private static Function<Scrape, Stream<Sample>> byTeam(ToDoubleFunction<Series> value) {
    return now ->
        now.series().stream().map(row -> new Sample(value.applyAsDouble(row), row.team()));
  }
}
