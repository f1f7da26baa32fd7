package org.beaconrelay.app.admin.status;

import static org.beaconrelay.base.text.Enums.word;
import static org.beaconrelay.base.text.JsonText.object;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.facts.ProcessStats;
import org.beaconrelay.app.admin.facts.RecentLoad.Load;
import org.beaconrelay.app.admin.facts.RecentLoad.Strain;
import org.beaconrelay.app.admin.facts.RelayFacts;
import org.beaconrelay.app.admin.facts.SelfAudit;
import org.beaconrelay.app.admin.http.Response;
import org.beaconrelay.app.supervisor.ExpiryWarnings;
import org.beaconrelay.app.supervisor.ServiceState;
import org.beaconrelay.base.text.JsonText;
import org.beaconrelay.protocol.RejectReason;
import org.beaconrelay.server.Addresses;
import org.beaconrelay.server.Census;
import org.beaconrelay.server.LoopStatus;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.link.CloseReason;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Histogram;
import org.beaconrelay.server.metrics.ShardTiming;
import org.beaconrelay.server.settings.EngineSettings;
import org.jspecify.annotations.Nullable;

/// The status of a relay, for programs and for people. It has no links.
///
/// @param loads one for each event loop; empty if they are not measured yet
/// @param strain null in the first 5 s
/// @param reasons why it is not ready; empty if it is
public record RelayStatusPages(
    Relay relay,
    RelayFacts facts,
    Census census,
    RelayTraffic traffic,
    List<Load> loads,
    @Nullable Strain strain,
    List<String> reasons) {
  private static final int LOOPS_PER_LINE = 8;

  // ---- for programs

  /// `/status`: the data of the status page. The format may change with the page. For stable names,
  /// use the metrics.
  public Response json(SelfAudit audit, RecentFailures failures, ServiceState service) {
    EngineSettings engine = facts.settings().engine();
    ProcessStats process = ProcessStats.read();
    SequencedMap<String, Object> report =
        object(
            "at",
            System.currentTimeMillis(),
            "relay",
            relay(engine),
            "links",
            links(),
            "pairs",
            pairs(),
            "bridge_cas",
            traffic.cas(),
            "teams",
            traffic.teamsTable(),
            "strain",
            strain,
            "busiest_source",
            object("links", relay.mostLinksOfOneSource(), "limit", facts.maxLinksPerSource()),
            "loops",
            IntStream.range(0, census.loops().size()).mapToObj(this::loop).toList(),
            "replicas",
            members(),
            "absent_replicas",
            facts.absentMembers().stream()
                .map(member -> object("address", member.place(), "problem", member.problem()))
                .toList(),
            "bytes",
            bytes(),
            "pipes",
            pipes(engine),
            "descriptors",
            object("open", process.openFds(), "limit", facts.openFiles()),
            "memory",
            memory(process),
            "cpu_ns",
            process.cpu().toNanos(),
            "accept_pauses",
            relay.count(Counter.ACCEPT_PAUSES),
            "bugs",
            relay.count(Counter.BUGS),
            "closed",
            each(CloseReason.values(), relay::closedCount),
            "refusal_reasons",
            List.of(RejectReason.values()),
            "failures",
            failures.lastHour(),
            "timings",
            each(ShardTiming.values(), timing -> json(relay.timing(timing))),
            "restart_pending",
            service.isRestartPending(),
            "not_applied",
            service.notApplied(),
            "dns_problem",
            service.dnsProblem(),
            "audit",
            object("ok", audit.isOk(), "runs", audit.audits(), "failures", audit.failures()));
    report.putAll(trust());
    return Response.of(200, "application/json", JsonText.compact(report));
  }

  private Map<String, Object> links() {
    return object(
        "open", census.links(),
        "pending", census.pendingLinks(),
        "waiting", census.waitingLinks(),
        "waiting_brokers", census.waitingBrokers(),
        "refused", census.refusedLinks(),
        "limit", facts.settings().limits().maxLinks(),
        "opened", relay.count(Counter.LINKS_OPENED));
  }

  private Map<String, Object> pairs() {
    return object(
        "open", census.pairs(),
        "opened", relay.count(Counter.PAIRS_OPENED),
        "closed", relay.count(Counter.PAIRS_CLOSED),
        "moves", relay.count(Counter.PAIRS_MOVED));
  }

  private Map<String, Object> loop(int number) {
    LoopStatus loop = census.loops().get(number);
    Load load = loads.isEmpty() ? null : loads.get(number);
    return object(
        "links",
        loop.links(),
        "pairs",
        loop.pairs(),
        "cpu_percent",
        load == null ? null : load.cpuPercent(),
        "bytes_per_second",
        load == null ? null : load.bytesPerSecond());
  }

  private List<SequencedMap<String, Object>> members() {
    return facts.members().stream()
        .map(
            member ->
                object(
                    "address", Addresses.format(member.address()),
                    "responds", member.responds(),
                    "waiting_bridges", member.waitingBridges()))
        .toList();
  }

  private Map<String, Object> bytes() {
    return object(
        "to_broker", relay.count(Counter.BYTES_TO_BROKER),
        "to_bridge", relay.count(Counter.BYTES_TO_BRIDGE),
        "copied", relay.count(Counter.BYTES_COPIED));
  }

  private Map<String, Object> pipes(EngineSettings engine) {
    return object(
        "open", census.held().pipes(),
        "leased", census.held().leasedPipes(),
        "limit", engine.maxPipes(),
        "capacity_bytes", census.held().pipeCapacityBytes(),
        "budget_bytes", engine.pipeBudgetBytes(),
        "waits", relay.count(Counter.PIPE_WAITS));
  }

  private static Map<String, Object> memory(ProcessStats process) {
    return object(
        "resident_bytes", process.residentBytes(),
        "heap_used_bytes", process.heapUsedBytes(),
        "heap_limit_bytes", process.heapLimitBytes());
  }

  private Map<String, Object> relay(EngineSettings engine) {
    SequencedMap<String, Object> about =
        object(
            "version", facts.build().version(),
            "commit", facts.build().commit(),
            "started", ProcessStats.started().toEpochMilli(),
            "listen", relay.addresses().stream().map(Addresses::format).toList(),
            "tls", facts.tls(),
            "certificate_sha256", facts.certificateSha256().get());
    X509Certificate certificate = facts.certificate().get();
    if (certificate != null) {
      about.put("certificate_expires", certificate.getNotAfter().toInstant().toEpochMilli());
      about.put("certificate_expires_soon", ExpiryWarnings.isDue(certificate, Instant.now()));
    }
    about.putAll(
        object(
            "transport", engine.transport().label(),
            "data_path", engine.dataPath(),
            "event_loops", engine.eventLoops(),
            "reasons_against", reasons));
    return about;
  }

  private static Map<String, Object> json(Histogram histogram) {
    int buckets = histogram.buckets();
    return object(
        "count", histogram.count(),
        "sum_ns", histogram.sumNs(),
        "bounds_ns", IntStream.range(0, buckets).mapToObj(histogram::boundNs).toList(),
        "counts", IntStream.rangeClosed(0, buckets).mapToObj(histogram::count).toList());
  }

  private static <E extends Enum<E>> Map<String, Object> each(
      E[] constants, Function<E, Object> value) {
    Map<String, Object> values = new LinkedHashMap<>();
    for (E constant : constants) {
      values.put(word(constant), value.apply(constant));
    }
    return values;
  }

  private Map<String, Object> trust() {
    TrustModelPage trust = new TrustModelPage(relay, facts);
    return object(
        "log",
            object(
                "destination", facts.log().destination(),
                "text", trust.logText(),
                "written", facts.log().written(),
                "dropped", facts.log().dropped()),
        "visible",
            Stream.concat(
                    Arrays.stream(VisibleData.values())
                        .map(
                            data ->
                                seen(data.text(), TrustModelPage.kept(data), trust.logged(data))),
                    Arrays.stream(HeldData.values())
                        .map(data -> seen(data.text(), data.kept(), trust.logged(data))))
                .toList());
  }

  private static Map<String, Object> seen(String text, String kept, String logged) {
    return object("text", text, "kept", kept, "logged", logged);
  }

  // ---- for people

  public Response text(RecentFailures failures, ServiceState service) {
    StatusText text = new StatusText("relay", facts.build().version(), reasons, service);
    facts
        .absentMembers()
        .forEach(
            member ->
                text.add(
                    "problem",
                    "no connection to replica %s: %s".formatted(member.place(), member.problem())));
    facts.members().stream()
        .filter(member -> !member.responds())
        .forEach(
            member ->
                text.add(
                    "problem",
                    "replica %s does not respond".formatted(Addresses.format(member.address()))));
    int alone = census.waitingBrokers();
    if (alone > 0) {
      text.add(
          "brokers",
          alone == 1
              ? "1 link waits, because no bridge with its info_hash is here"
              : alone + " links wait, because their bridge is not here");
    }
    for (RecentFailures.Failure failure : failures.lastHour()) {
      text.add(
          "failed links",
          "%s: %d in the last hour, the last at %s"
              .formatted(
                  word(failure.reason()),
                  failure.lastHour(),
                  StatusText.time(Instant.ofEpochMilli(failure.last()))));
    }
    text.add(
            "listens on",
            relay.addresses().stream().map(Addresses::format).collect(Collectors.joining(", ")))
        .add("pairs", "%d open".formatted(census.pairs()));
    TeamsText.addTo(text, traffic.teamsTable());
    text.add(
            "links",
            "%d waiting, %d open of at most %d"
                .formatted(
                    census.waitingLinks(), census.links(), facts.settings().limits().maxLinks()))
        .add("busiest source", busiestSource())
        .add("replicas", replicas());
    String pin = facts.certificateSha256().get();
    if (pin != null) {
      text.add("certificate", "sha256 " + pin);
    }
    addLoops(text);
    if (strain != null) {
      text.add(
          "pairs wait",
          "%d times per second for a byte rate limit, %d for a pipe"
              .formatted(strain.rateWaitsPerSecond(), strain.pipeWaitsPerSecond()));
      if (strain.cpuWaitPercent() != null) {
        text.add(
            "loops wait", "up to %d%% of their time for a CPU".formatted(strain.cpuWaitPercent()));
      }
    }
    return text.answer();
  }

  private String busiestSource() {
    int links = relay.mostLinksOfOneSource();
    Integer limit = facts.maxLinksPerSource();
    return "%d %s%s"
        .formatted(
            links,
            links == 1 ? "link" : "links",
            limit == null ? ", no limit" : " of at most " + limit);
  }

  private void addLoops(StatusText text) {
    text.add(
        "event loops",
        "%d; moves of busy pairs since the start: %d"
            .formatted(census.loops().size(), relay.count(Counter.PAIRS_MOVED)));
    if (loads.isEmpty()) {
      text.add("loop CPU", "not measured yet");
    }
    for (int first = 0; first < loads.size(); first += LOOPS_PER_LINE) {
      int end = Math.min(first + LOOPS_PER_LINE, loads.size());
      text.add(
          end - first == 1 ? "loop " + first : "loops %d-%d".formatted(first, end - 1),
          loads.subList(first, end).stream()
              .map(load -> "%4d%%".formatted(load.cpuPercent()))
              .collect(Collectors.joining(" ", "CPU", "")));
    }
  }

  private String replicas() {
    return facts.members().isEmpty()
        ? facts.absentMembers().isEmpty() ? "no others" : "connected to none"
        : facts.members().stream()
            .map(member -> Addresses.format(member.address()))
            .collect(Collectors.joining(", ", "connected to ", ""));
  }
}
