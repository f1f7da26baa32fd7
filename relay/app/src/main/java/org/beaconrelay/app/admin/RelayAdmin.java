package org.beaconrelay.app.admin;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.beaconrelay.app.admin.api.RelayTrafficJson;
import org.beaconrelay.app.admin.api.Selection;
import org.beaconrelay.app.admin.facts.BridgeCas;
import org.beaconrelay.app.admin.facts.CpuWaits;
import org.beaconrelay.app.admin.facts.RecentLoad;
import org.beaconrelay.app.admin.facts.RelayFacts;
import org.beaconrelay.app.admin.facts.SelfAudit;
import org.beaconrelay.app.admin.http.AdminPort;
import org.beaconrelay.app.admin.http.Response;
import org.beaconrelay.app.admin.metrics.Metric;
import org.beaconrelay.app.admin.metrics.RelayMetrics;
import org.beaconrelay.app.admin.metrics.TeamMetrics;
import org.beaconrelay.app.admin.metrics.TeamSeries;
import org.beaconrelay.app.admin.status.DisclosurePage;
import org.beaconrelay.app.admin.status.HeldRows;
import org.beaconrelay.app.admin.status.RecentFailures;
import org.beaconrelay.app.admin.status.RelayStatusPages;
import org.beaconrelay.app.admin.status.RelayTraffic;
import org.beaconrelay.app.admin.status.StatusPage;
import org.beaconrelay.app.admin.status.TrustModelPage;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.server.Census;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.metrics.Counter;

/// The admin port of a relay.
///
/// **Thread:** any.
public final class RelayAdmin extends ServiceAdmin {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Selection STATUS_ROWS =
      new Selection(Selection.Order.BYTES, Selection.DEFAULT_ROWS, "");

  private final Relay relay;
  private final RelayFacts facts;
  private final SelfAudit audit;
  private final RecentFailures failures;
  private final TeamSeries teams;
  private final StatusPage statusPage = new StatusPage();
  private final RecentLoad load = new RecentLoad(System::nanoTime);
  private final CpuWaits cpuWaits = new CpuWaits(Path.of("/proc/self/task"), "beacon-shard-");

  public RelayAdmin(Relay relay, RelayFacts facts) {
    super(facts.build(), facts.openFiles());
    this.relay = relay;
    this.facts = facts;
    this.audit = new SelfAudit(relay::census);
    this.failures = new RecentFailures(relay::closedCount, InstantSource.system());
    this.teams = new TeamSeries(relay::eachTeam);
    DisclosurePage disclosure = new DisclosurePage(relay::forEachLink, facts.log()::unwritten);
    HeldRows held = new HeldRows(relay, facts);
    add(
        "/disclose",
        request -> request.query().equals("all") ? disclosure.all(held) : disclosure.answer());
    add("/pseudonyms", _ -> disclosure.pseudonyms(relay::pseudonym));
    add("/traffic", List.of(Selection.Order.BYTES), this::trafficPage);
    add("/explain", _ -> new TrustModelPage(relay, facts).answer());
  }

  private Census counts() throws TimeoutException, InterruptedException {
    Census census = relay.counts(SelfAudit.TIMEOUT);
    load.add(
        census.loops(),
        cpuWaits.readNs(),
        relay.count(Counter.RATE_WAITS),
        relay.count(Counter.PIPE_WAITS));
    return census;
  }

  private void keepLoadRecent() throws InterruptedException {
    try {
      counts();
    } catch (TimeoutException _) {
      // The audit reports a loop that hangs.
    }
  }

  private Response trafficPage(Selection selection) throws TimeoutException, InterruptedException {
    int links = counts().links();
    RelayTraffic traffic = new RelayTraffic(relay, selection, selection.rows());
    return Response.json(
        RelayTrafficJson.of(
            traffic.casTable(),
            traffic.teamsTable(),
            load.strain(),
            links,
            facts.settings().limits().maxLinks()));
  }

  /// Starts to answer requests, and to audit the relay regularly.
  @Override
  void start(AdminPort port) {
    super.start(port);
    Thread.ofVirtual().name("beacon-admin-audit").start(Failures.retrying(this::auditRegularly));
  }

  private void auditRegularly() {
    try {
      while (true) {
        failures.lastHour();
        audit.run();
        if (!audit.isStuck()) {
          keepLoadRecent();
        }
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException _) {
      // Stop.
    }
  }

  @Override
  boolean isStuck() {
    return audit.isStuck();
  }

  @Override
  List<String> notReadyReasons(boolean isDraining) {
    List<String> reasons = new ArrayList<>();
    if (isDraining) {
      reasons.add("draining: the relay is stopping and rejects new links");
    }
    reasons.addAll(audit.problems());
    return reasons;
  }

  @Override
  Response home() {
    return statusPage.answer();
  }

  @Override
  Response metrics() throws InterruptedException {
    return answer(
        (census, traffic) ->
            process()
                .page(
                    Metric.read(
                        RelayMetrics.ALL,
                        new RelayMetrics(relay, census, traffic.cas(), facts, audit)),
                    Metric.read(TeamMetrics.ALL, teams.scrape())));
  }

  @Override
  Response json() throws InterruptedException {
    return answer((census, traffic) -> report(census, traffic).json(audit, failures, service()));
  }

  @Override
  Response text() throws InterruptedException {
    return answer((census, traffic) -> report(census, traffic).text(failures, service()));
  }

  private Response answer(BiFunction<Census, RelayTraffic, Response> page)
      throws InterruptedException {
    try {
      return page.apply(counts(), new RelayTraffic(relay, STATUS_ROWS, BridgeCas.LISTED_CAS));
    } catch (TimeoutException _) {
      return Response.text(503, SelfAudit.EVENT_LOOP_HANGS);
    }
  }

  private RelayStatusPages report(Census census, RelayTraffic traffic) {
    return new RelayStatusPages(
        relay, facts, census, traffic, load.loads(), load.strain(), notReadyReasons());
  }
}
