package org.beaconrelay.perf.plan;

import static org.beaconrelay.perf.plan.Amounts.count;
import static org.beaconrelay.perf.plan.Amounts.mib;
import static org.beaconrelay.perf.plan.Amounts.number;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.beaconrelay.app.endpoints.MaxTunnels;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.endpoint.bridge.plan.TunnelLimit;
import org.beaconrelay.perf.RelayConfiguration;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.TextTable;

/// A [CapacityPlan] in words and tables: first the question, then the answer, then its reasons.
///
/// @param runs the measurements on which it is based
/// @param roundTrip between a bridge and a relay
record PlanText(
    CapacityPlan plan, List<MeasuredRun> runs, RelayConfiguration relay, Duration roundTrip) {
  private static final int DISTURBING_STEAL_PERCENT = 10;

  /// That of jvm.options.
  private static final long DEFAULT_HEAP_BYTES = 192 << 20;

  /// Less is not worth setting, and leaves a small bridge none for its own files.
  private static final int USUAL_OPEN_FILES = 1_024;

  Section question() {
    Workload workload = plan.workload();
    Fleet fleet = workload.fleet();
    List<String> parts = new ArrayList<>();
    if (fleet.brokers() > 0) {
      parts.add(
          "%s with %s each, %s, and %s requests per second of %s KiB"
              .formatted(
                  count(fleet.clusters(), "cluster"),
                  count(fleet.pods(), "broker"),
                  count(fleet.bridges(), "bridge"),
                  number(fleet.requestsPerSecond()),
                  number(fleet.requestBytes() / (1 << 10))));
    }
    if (!workload.given().parts().isEmpty()) {
      parts.add(Amounts.of(workload.given()));
    }
    return new Section(
        "Question",
        "How many replicas with %s and %s carry %s?"
            .formatted(
                count(plan.node().cores(), "core"),
                mib((double) plan.node().memoryBytes()),
                String.join(", and also ", parts)),
        null);
  }

  Section answer() {
    int needed = plan.replicas();
    double limit = plan.limit();
    return new Section(
        "Answer",
        "Deploy %d replicas: the load needs %d with %.0f %% headroom, and one may fail. %s Beyond, %s runs out."
                .formatted(
                    needed + 1,
                    needed,
                    100 * plan.node().headroom(),
                    number(limit).equals("1")
                        ? "That leaves no room to grow."
                        : "That holds up to %s times this load.".formatted(number(limit)),
                    plan.scaled(limit).hasCores(needed) ? "memory" : "CPU time")
            + disturbance(),
        replicas(needed));
  }

  private String disturbance() {
    double stolenPercent =
        runs.stream().mapToDouble(run -> run.figure(Figure.STOLEN)).max().orElse(0);
    return stolenPercent < DISTURBING_STEAL_PERCENT
        ? ""
        : " But other virtual machines took up to %.0f %% of the time during the measurement: repeat it on a quiet host."
            .formatted(stolenPercent);
  }

  private TextTable replicas(int needed) {
    TextTable table =
        new TextTable(
            List.of("replicas", "busy cores of each", "memory of each", "message p99", "enough"));
    for (int replicas : new TreeSet<>(List.of(Math.max(1, needed - 1), needed, needed + 1))) {
      table.add(
          List.of(
              String.valueOf(replicas),
              "%s of %d".formatted(number(plan.busyCores(replicas)), plan.node().cores()),
              "%s of %s"
                  .formatted(
                      mib(plan.usedBytes(replicas)), mib((double) plan.node().memoryBytes())),
              latency(replicas),
              replicas < needed ? "no" : replicas == needed ? "yes" : "yes, and one may fail"));
    }
    return table;
  }

  private String latency(int replicas) {
    Latency latency = Latency.of(runs).orElse(null);
    if (latency == null) {
      return "not measured";
    }
    double busyShare = plan.busyCores(replicas) / plan.node().cores();
    String most = busyShare > latency.measuredUpTo() ? "more than " : "";
    return most + number(latency.atUs(Math.min(busyShare, latency.measuredUpTo())) / 1e3) + " ms";
  }

  /// The sections after the answer.
  List<Section> details() {
    List<Section> sections = new ArrayList<>();
    Recovery.of(plan, relay.values().get(RelayOptions.ANNOUNCE_RATE_PER_ADDRESS), roundTrip)
        .map(PlanText::recovery)
        .ifPresent(sections::add);
    if (plan.workload().fleet().brokers() > 0) {
      sections.add(addressLimits());
    }
    sections.add(settings());
    if (plan.workload().fleet().brokers() > 0) {
      sections.add(bridgeSettings());
    }
    sections.add(basis());
    return sections;
  }

  private static Section recovery(Recovery recovery) {
    return new Section(
        "If a replica fails",
        "%s pairs end. Once their endpoints have noticed that, all are back after about %s. The limit is %s."
            .formatted(
                number(Math.ceil(recovery.pairs())),
                count(Math.ceil(recovery.seconds()), "second"),
                recovery.cause()),
        null);
  }

  private Section addressLimits() {
    Fleet fleet = plan.workload().fleet();
    TextTable table = new TextTable(List.of("option", "needed", "set", "enough"));
    table.add(limit(RelayOptions.MAX_LINKS_PER_ADDRESS, fleet.linksOfAddress(plan.replicas())));
    table.add(limit(RelayOptions.ANNOUNCE_RATE_PER_ADDRESS, fleet.announcesOfAddress()));
    return new Section(
        "Limits for one address",
        "With headroom, when a replica has failed. Each cluster and each bridge counts as one"
            + " address.",
        table);
  }

  private List<String> limit(Option<Integer> option, double used) {
    int needed = (int) Math.max(1, Math.ceil(used / (1 - plan.node().headroom())));
    int set = relay.values().get(option);
    return List.of(
        option.flag(),
        option.type().format(needed),
        option.type().format(set),
        needed <= set ? "yes" : "no: raise it");
  }

  private Section settings() {
    int needed = plan.replicas();
    TextTable table = new TextTable(List.of("setting", "at least"));
    table.add(List.of("LimitNOFILE, ulimit -n", String.valueOf(plan.openFiles(needed))));
    Integer maxLinks = relay.values().find(RelayOptions.MAX_LINKS);
    if (maxLinks != null && maxLinks < plan.maxLinks(needed)) {
      table.add(
          List.of("--max-links, which is only " + maxLinks, String.valueOf(plan.maxLinks(needed))));
    }
    if (plan.heapBytes(needed) > DEFAULT_HEAP_BYTES) {
      table.add(List.of("-Xmx in JAVA_OPTS_BEACON", mib((double) plan.heapBytes(needed))));
    }
    table.add(
        List.of(
            "memory limit of the container",
            mib(plan.usedBytes(needed) / (1 - plan.node().headroom()))));
    return new Section(
        "Settings of each replica",
        "Run beacon doctor on its node for those of the kernel.",
        table);
  }

  private Section bridgeSettings() {
    Fleet fleet = plan.workload().fleet();
    int tunnels = (int) Math.ceil(fleet.tunnelsOfBridge());
    TunnelLimit limit = TunnelLimit.holding(tunnels);
    String title = "Settings of each bridge";
    if (limit.max() > MaxTunnels.MAX) {
      return new Section(
          title,
          ("A bridge would need %s and a reserve, but --max-tunnels is at most %d. Divide the"
                  + " brokers among several bridge CAs.")
              .formatted(count(tunnels, "tunnel"), MaxTunnels.MAX),
          null);
    }
    int openFiles = (int) Math.max(USUAL_OPEN_FILES, MaxTunnels.openFilesFor(limit.max()));
    long memoryBytes = MaxTunnels.memoryBytesFor(limit.max());
    TextTable table = new TextTable(List.of("setting", "at least"));
    table.add(List.of("LimitNOFILE, ulimit -n", String.valueOf(openFiles)));
    table.add(List.of("memory limit of the container", mib((double) memoryBytes)));
    table.add(List.of("--max-tunnels, by default derived from these", String.valueOf(limit.max())));
    int ofCluster = Math.ceilDiv(tunnels, fleet.clusters());
    // A small bridge derives more than it needs. The default heap is never the limit.
    TunnelLimit derived = new TunnelLimit(MaxTunnels.derive(memoryBytes, memoryBytes, openFiles));
    if (ofCluster > derived.defaultPerBroker()) {
      table.add(
          List.of(
              "--max-tunnels-per-broker, if a cluster shares one invitation",
              String.valueOf(ofCluster)));
    }
    return new Section(
        title,
        ("A bridge holds up to %s, or half as many if brokers use only one replica. The settings"
                + " are for idle tunnels: add memory for buffers, and a file descriptor for each"
                + " connection.")
            .formatted(count(tunnels, "tunnel")),
        table);
  }

  private Section basis() {
    int needed = plan.replicas();
    double crossing = plan.workload().crossing(needed);
    TextTable table =
        new TextTable(List.of("load", "planned", "measured up to", "cost", "runs", "confidence"));
    plan.perReplica(needed)
        .parts()
        .forEach(
            (kind, load) -> {
              Cost cost = plan.costs().of(kind).orElseThrow();
              table.add(
                  List.of(
                      Amounts.label(kind),
                      number(load),
                      number(cost.measuredUpTo()),
                      Amounts.each(cost, load),
                      String.valueOf(cost.runs()),
                      Confidence.of(cost, load).name().toLowerCase(Locale.ROOT)));
            });
    return new Section(
        "What the estimate is based on",
        measuredRelay()
            + " The load is that of a replica when one has failed."
            + (crossing == 0
                ? ""
                : " Then %.0f %% of the pairs cross two replicas, and count at both."
                    .formatted(100 * crossing)),
        table);
  }

  private String measuredRelay() {
    List<String> missing = new ArrayList<>();
    if (!isOn("tls")) {
      missing.add("outer TLS");
    }
    if (!isOn("proof")) {
      missing.add("proofs");
    }
    return missing.isEmpty()
        ? "The relay was measured with outer TLS and proofs."
        : "The relay was measured without %s: with the defaults, a pairing costs much more CPU time."
            .formatted(String.join(" and ", missing));
  }

  private boolean isOn(String setting) {
    return runs.stream().allMatch(run -> "on".equals(run.settings().get(setting)));
  }
}
