package org.beaconrelay.app.admin.metrics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.facts.TeamFacts.Bridge;
import org.beaconrelay.server.teams.TeamStatus;

/// The named teams as series of metrics, of which there is a bounded number.
///
/// A team keeps its series while it is in the list, and all others count as [#OTHER]. Each scrape
/// adds to a series only what is new since the last one. So no counter goes back or jumps when a
/// team gets its series late, leaves the list, or returns.
///
/// **Thread:** any.
public final class TeamSeries {
  /// The list refuses this as a name.
  static final String OTHER = "other";

  /// So many teams get series whether they are used or not.
  static final int FREE_SERIES = 1_000;

  /// The further ones are for teams that have had a link, which unused ones must not crowd out.
  static final int MAX_SERIES = 2_000;

  /// The most teams that are named because their bridge is missing, with or without series.
  static final int MAX_STRANDED = 1_000;

  /// The counters of a series.
  public record Counts(
      long toBrokerBytes, long toBridgeBytes, long pairsOpened, long refusedLinks) {
    static final Counts ZERO = new Counts(0, 0, 0, 0);

    static Counts of(TeamStatus team) {
      return new Counts(
          team.delivered().toBrokers(),
          team.delivered().toBridges(),
          team.pairsOpened(),
          team.refusedLinks());
    }

    Counts plus(Counts more) {
      return new Counts(
          toBrokerBytes + more.toBrokerBytes,
          toBridgeBytes + more.toBridgeBytes,
          pairsOpened + more.pairsOpened,
          refusedLinks + more.refusedLinks);
    }

    /// A team that has left the list and returned counts from 0 again.
    Counts since(Counts earlier) {
      Counts added =
          new Counts(
              toBrokerBytes - earlier.toBrokerBytes,
              toBridgeBytes - earlier.toBridgeBytes,
              pairsOpened - earlier.pairsOpened,
              refusedLinks - earlier.refusedLinks);
      long least =
          Math.min(
              Math.min(added.toBrokerBytes, added.toBridgeBytes),
              Math.min(added.pairsOpened, added.refusedLinks));
      return least < 0 ? this : added;
    }
  }

  /// The gauges of a series.
  public record Levels(int pairs, int waitingBridges, int waitingBrokers, int pairedLinks) {
    static final Levels ZERO = new Levels(0, 0, 0, 0);

    Levels plus(TeamStatus team) {
      return new Levels(
          pairs + team.pairs(),
          waitingBridges + team.waitingBridges(),
          waitingBrokers + team.waitingBrokers(),
          pairedLinks + team.links() - team.waitingBridges() - team.waitingBrokers());
    }
  }

  /// The series of one team, or of [#OTHER].
  public record Series(String team, Counts counts, Levels levels) {}

  /// @param series the series of [#OTHER] come last
  /// @param stranded the broker links that wait without a bridge, by team
  public record Scrape(
      List<Series> series, Map<String, Integer> stranded, int teamsWithoutSeries) {}

  /// A team that has series, or has counted anything.
  private static final class Account {
    Counts read = Counts.ZERO;
    Counts own = Counts.ZERO;
    boolean hasSeries;
    long lastScrape;
  }

  private final Supplier<Stream<TeamStatus>> teams;
  private final Map<String, Account> accounts = new HashMap<>();
  private Counts other = Counts.ZERO;
  private long scrapes;

  /// @param teams reads them anew for each scrape
  public TeamSeries(Supplier<Stream<TeamStatus>> teams) {
    this.teams = teams;
  }

  public synchronized Scrape scrape() {
    scrapes++;
    Reading reading = new Reading();
    teams.get().forEach(reading::add);
    Scrape scrape = reading.finish();
    accounts.values().removeIf(account -> account.lastScrape != scrapes);
    return scrape;
  }

  /// One pass over the list. Only its end shows how many series are free.
  private final class Reading {
    private final List<Series> series = new ArrayList<>();
    private final List<TeamStatus> used = new ArrayList<>();
    private final List<TeamStatus> unused = new ArrayList<>();
    private final Map<String, Integer> stranded = new HashMap<>(Map.of(OTHER, 0));
    private Levels otherLevels = Levels.ZERO;
    private int teamsWithoutSeries;

    void add(TeamStatus team) {
      if (Bridge.of(team) == Bridge.MISSING) {
        String name = stranded.size() <= MAX_STRANDED ? team.name() : OTHER;
        stranded.merge(name, team.waitingBrokers(), Integer::sum);
      }
      Account account = accounts.get(team.name());
      boolean isUsed = team.links() > 0 || !Counts.of(team).equals(Counts.ZERO);
      List<TeamStatus> applicants = isUsed ? used : unused;
      if (account != null && account.hasSeries) {
        addToOwn(team, false);
      } else if (applicants.size() < MAX_SERIES) {
        applicants.add(team);
      } else {
        addToOther(team);
      }
    }

    Scrape finish() {
      used.forEach(team -> admit(team, MAX_SERIES));
      unused.forEach(team -> admit(team, FREE_SERIES));
      series.add(new Series(OTHER, other, otherLevels));
      return new Scrape(series, stranded, teamsWithoutSeries);
    }

    private void admit(TeamStatus team, int limit) {
      if (series.size() < limit) {
        addToOwn(team, scrapes > 1);
      } else {
        addToOther(team);
      }
    }

    /// @param beginsAtZero Prometheus counts nothing of the first sample of a series
    private void addToOwn(TeamStatus team, boolean beginsAtZero) {
      Account account = accountOf(team);
      account.hasSeries = true;
      account.own = account.own.plus(take(account, team));
      series.add(
          new Series(
              team.name(), beginsAtZero ? Counts.ZERO : account.own, Levels.ZERO.plus(team)));
    }

    private void addToOther(TeamStatus team) {
      teamsWithoutSeries++;
      otherLevels = otherLevels.plus(team);
      if (!Counts.of(team).equals(Counts.ZERO)) {
        other = other.plus(take(accountOf(team), team));
      }
    }

    private Account accountOf(TeamStatus team) {
      Account account = accounts.computeIfAbsent(team.name(), _ -> new Account());
      account.lastScrape = scrapes;
      return account;
    }

    /// The growth of a team's counters since the last scrape.
    private static Counts take(Account account, TeamStatus team) {
      Counts earlier = account.read;
      account.read = Counts.of(team);
      return account.read.since(earlier);
    }
  }
}
