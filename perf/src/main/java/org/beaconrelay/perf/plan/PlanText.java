package org.beaconrelay.perf.plan;

import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.beaconrelay.perf.Figure;
import org.beaconrelay.perf.TextTable;
import org.beaconrelay.perf.load.Scenario;
import org.jspecify.annotations.Nullable;

/// A [CapacityPlan] in words and tables.
///
/// @param latency null if it was not measured
/// @param needed the number of replicas
record PlanText(CapacityPlan plan, @Nullable Latency latency, int needed) {

  /// A part of the report.
  ///
  /// @param table null if the text says it all
  record Section(String text, @Nullable TextTable table) {
    @Override
    public String toString() {
      return table == null ? text + "\n" : text + "\n\n" + table;
    }
  }

  static List<Section> of(CapacityPlan plan, @Nullable Latency latency) {
    PlanText text = new PlanText(plan, latency, plan.replicas());
    return List.of(
        new Section(
            "Deploy %d replicas: the load needs %d with %.0f %% headroom, and one may fail."
                .formatted(text.needed + 1, text.needed, 100 * plan.headroom()),
            text.replicas()),
        new Section(text.asked(), null),
        new Section(
            "What the estimate is based on; the load is that of a replica when one has failed:",
            text.costs()),
        new Section(
            "Settings of each replica. Run beacon doctor on its node for those of the kernel.",
            text.settings()));
  }

  private String asked() {
    String load =
        plan.costs().all().stream()
            .map(cost -> decimal(plan.demand().of(cost.kind())) + " " + label(cost.kind()))
            .collect(Collectors.joining(", "));
    double cores = plan.busyCores(needed) / plan.cores();
    double memory = plan.usedBytes(needed) / plan.memoryBytes();
    return "Planned: %s. If the load grows, %s runs out first."
        .formatted(load, cores > memory ? "CPU time" : "memory");
  }

  private TextTable replicas() {
    TextTable table =
        new TextTable(
            List.of("replicas", "busy cores of each", "memory of each", "message p99", "enough"));
    for (int replicas : new TreeSet<>(List.of(Math.max(1, needed - 1), needed, needed + 1))) {
      table.add(
          List.of(
              String.valueOf(replicas),
              "%s of %d".formatted(decimal(plan.busyCores(replicas)), plan.cores()),
              "%s of %s".formatted(mib(plan.usedBytes(replicas)), mib((double) plan.memoryBytes())),
              latency(replicas),
              replicas < needed ? "no" : replicas == needed ? "yes" : "yes, and one may fail"));
    }
    return table;
  }

  private String latency(int replicas) {
    double busyShare = plan.busyCores(replicas) / plan.cores();
    if (latency == null) {
      return "not measured";
    }
    String most = busyShare > latency.measuredUpTo() ? "more than " : "";
    double share = Math.min(busyShare, latency.measuredUpTo());
    return most + decimal(latency.atUs(share) / 1e3) + " ms";
  }

  private TextTable costs() {
    TextTable table =
        new TextTable(
            List.of("load", "planned", "measured up to", "cost each", "runs", "confidence"));
    Demand share = plan.demand().perReplica(needed);
    for (Cost cost : plan.costs().all()) {
      double load = share.of(cost.kind());
      table.add(
          List.of(
              label(cost.kind()),
              decimal(load),
              decimal(cost.measuredUpTo()),
              cost.isMemory()
                  ? "%.0f bytes".formatted(cost.each(load))
                  : decimal(cost.each(load) * 1e6) + " us of CPU",
              String.valueOf(cost.runs()),
              Confidence.of(cost, load).name().toLowerCase(Locale.ROOT)));
    }
    return table;
  }

  private TextTable settings() {
    TextTable table = new TextTable(List.of("setting", "at least"));
    table.add(List.of("LimitNOFILE, ulimit -n", String.valueOf(plan.openFiles(needed))));
    table.add(List.of("-Xmx in native-config/jvm.options", mib((double) plan.heapBytes(needed))));
    table.add(
        List.of(
            "memory limit of the container", mib(plan.usedBytes(needed) / (1 - plan.headroom()))));
    return table;
  }

  static String label(Scenario.Kind kind) {
    return switch (kind) {
      case IDLE -> "pairs";
      case WAITING -> "waiting links";
      case PAIRING -> "pairings per second";
      case MESSAGES -> "messages per second";
      case BULK -> "Gbit/s";
      case MIXED, REQUESTS, TRANSFERS, BUSY, ACCOUNTING ->
          throw new IllegalArgumentException("not planned: " + kind);
    };
  }

  private static String decimal(double number) {
    return String.format(Locale.ROOT, number < 100 ? "%.2f" : "%,.0f", number);
  }

  private static String mib(double bytes) {
    return String.format(Locale.ROOT, "%,.0f MiB", Math.ceil(bytes / Figure.BYTES_PER_MIB));
  }
}
