package org.beaconrelay.app.admin.status;

import static java.util.Comparator.comparing;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.beaconrelay.app.admin.api.FirstRows;
import org.beaconrelay.app.admin.api.RelayTrafficJson.Rest;
import org.beaconrelay.app.admin.api.RelayTrafficJson.Row;
import org.beaconrelay.app.admin.api.RelayTrafficJson.Table;
import org.beaconrelay.app.admin.api.Selection;
import org.beaconrelay.app.admin.facts.BridgeCas;
import org.beaconrelay.app.admin.facts.BridgeCas.Rates;
import org.beaconrelay.app.admin.facts.SelfAudit;
import org.beaconrelay.app.admin.facts.TeamFacts;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.CaRanking;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.link.CaPseudonyms;
import org.beaconrelay.server.link.CaTraffic;
import org.beaconrelay.server.teams.Bytes;
import org.beaconrelay.server.teams.TeamStatus;
import org.jspecify.annotations.Nullable;

/// One reading of a relay's traffic, by bridge CA and by team. A bridge CA without a name is a team
/// of its own. Nothing stays between readings, so any number of readers can ask at any interval.
public final class RelayTraffic {
  /// A named team, or a bridge CA without a name.
  private static final class Candidate {
    final String name;
    final @Nullable TeamStatus status;
    final @Nullable TeamFacts facts;
    CaTraffic sum = CaTraffic.NONE;
    CaTraffic busiest = CaTraffic.NONE;

    Candidate(String name, @Nullable TeamStatus status) {
      this.name = name;
      this.status = status;
      this.facts = status == null ? null : TeamFacts.of(status);
    }

    void add(CaTraffic ca) {
      sum = sum.plus(ca);
      busiest = ca.bytesPerSecond() >= busiest.bytesPerSecond() ? ca : busiest;
    }
  }

  /// Teams in trouble, and then the busiest. Equal rows keep their order, so that they do not jump.
  private static final Comparator<Candidate> ORDER =
      comparing(
              (Candidate row) ->
                  row.facts == null || row.facts.bridge() != TeamFacts.Bridge.MISSING)
          .thenComparing(row -> row.facts == null || !row.facts.isFull())
          .thenComparingDouble(row -> -row.sum.bytesPerSecond())
          .thenComparingInt(row -> -row.sum.pairs())
          .thenComparingInt(row -> row.facts == null ? 0 : -row.facts.links())
          .thenComparing(row -> row.name);

  private final Relay relay;
  private final String wanted;
  private final FirstRows<Candidate> first;
  private final FirstRows<Candidate> firstUnnamed;

  /// The named teams that can have traffic.
  private final List<Candidate> used = new ArrayList<>();

  private final Map<Long, Candidate> usedByPseudonym = new HashMap<>();
  private final CaRanking ranking;
  private int teams;

  /// @param selection of the teams
  /// @param casLimit the most bridge CAs in their own ranking, and among the teams the most without
  ///   a name
  /// @throws TimeoutException if an event loop does not respond
  public RelayTraffic(Relay relay, Selection selection, int casLimit)
      throws TimeoutException, InterruptedException {
    this.relay = relay;
    this.wanted = Normalizer.normalize(selection.name(), Normalizer.Form.NFC); // as in the list
    // Otherwise the names that contain a short one could hide it.
    Comparator<Candidate> order =
        comparing((Candidate row) -> !row.name.equals(wanted)).thenComparing(ORDER);
    this.first = new FirstRows<>(selection.rows(), order);
    this.firstUnnamed = new FirstRows<>(casLimit, order);
    relay.eachTeam().forEach(this::addTeam);
    this.ranking = relay.busiestCas(casLimit, SelfAudit.TIMEOUT, this::addCa);
    used.forEach(team -> offer(team, first));
    firstUnnamed.toList().forEach(first::offer);
  }

  private void addTeam(TeamStatus status) {
    Candidate team = new Candidate(status.name(), status);
    if (status.links() == 0 && status.pairs() == 0 && status.delivered().equals(Bytes.NONE)) {
      offer(team, first);
      return;
    }
    used.add(team);
    for (InfoHash hash : status.hashes()) {
      usedByPseudonym.put(relay.pseudonym(hash), team);
    }
  }

  private void addCa(CaTraffic ca) {
    Candidate team = usedByPseudonym.get(ca.pseudonym());
    if (team != null) {
      team.add(ca);
      return;
    }
    Candidate unnamed = new Candidate(CaPseudonyms.format(ca.pseudonym()), null);
    unnamed.add(ca);
    offer(unnamed, firstUnnamed);
  }

  private void offer(Candidate team, FirstRows<Candidate> rows) {
    teams++;
    if (team.name.contains(wanted)) {
      rows.offer(team);
    }
  }

  /// The busiest bridge CAs, whatever the selection.
  public BridgeCas cas() {
    return new BridgeCas(
        ranking.busiest().stream().map(this::withName).toList(),
        new BridgeCas.Other(ranking.restCas(), new Rates(ranking.rest())));
  }

  private BridgeCas.Ca withName(CaTraffic ca) {
    Candidate team = usedByPseudonym.get(ca.pseudonym());
    return new BridgeCas.Ca(
        CaPseudonyms.format(ca.pseudonym()), team == null ? null : team.name, new Rates(ca));
  }

  /// The rows of [#cas] that have the selected name.
  public Table casTable() {
    List<Row> rows = new ArrayList<>();
    CaTraffic shown = CaTraffic.NONE;
    for (CaTraffic traffic : ranking.busiest()) {
      BridgeCas.Ca ca = withName(traffic);
      if (ca.title().contains(wanted)) {
        rows.add(new Row(ca.title(), ca.pseudonym(), ca.rates(), Optional.empty()));
        shown = shown.plus(traffic);
      }
    }
    return table(rows, shown, ranking.busiest().size() + ranking.restCas());
  }

  public Table teamsTable() {
    List<Candidate> shown = first.toList();
    return table(
        shown.stream().map(this::row).toList(),
        shown.stream().map(team -> team.sum).reduce(CaTraffic.NONE, CaTraffic::plus),
        teams);
  }

  private Row row(Candidate team) {
    long pseudonym =
        team.status != null && team.busiest.pseudonym() == CaTraffic.SEVERAL
            ? relay.pseudonym(team.status.hashes().getFirst())
            : team.busiest.pseudonym();
    return new Row(
        team.name,
        CaPseudonyms.format(pseudonym),
        new Rates(team.sum),
        Optional.ofNullable(team.facts));
  }

  /// @param shown the sum of the rows
  /// @param count of all rows, shown or not
  private Table table(List<Row> rows, CaTraffic shown, int count) {
    CaTraffic total = ranking.total();
    Rates left =
        new Rates(
            total.pairs() - shown.pairs(),
            Math.round(total.toBrokerPerSecond() - shown.toBrokerPerSecond()),
            Math.round(total.toBridgePerSecond() - shown.toBridgePerSecond()));
    boolean hasRest = count > rows.size() || !left.equals(new Rates(CaTraffic.NONE));
    return new Table(rows, hasRest ? new Rest(count - rows.size(), left) : null);
  }
}
