package org.beaconrelay.perf.plan;

import static org.beaconrelay.perf.plan.Amounts.number;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.text.Quoted;
import org.beaconrelay.perf.load.HostTime;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.FigureSpread;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.beaconrelay.perf.results.Section;
import org.beaconrelay.perf.results.Section.Block;
import org.beaconrelay.perf.results.TextTable;
import org.beaconrelay.server.HeapNeeds;

/// The measurements behind a plan, and how far they can be trusted.
///
/// @param own those of the user; may have no runs
record Evidence(MeasuredRuns own, MeasuredRuns published) {
  private static final int DISTURBING_STEAL_PERCENT = 10;

  Costs costs() {
    return Costs.of(own.runs(), published.runs());
  }

  /// The costs that the plan needs.
  private static List<Cost> used(CapacityPlan plan) {
    Workload load = plan.question.workload();
    Set<Work> works = EnumSet.noneOf(Work.class);
    works.addAll(load.total(plan.relays.replicas).parts().keySet());
    works.addAll(Recovery.handshakes(load).parts().keySet());
    if (load.hasFleet()) {
      works.addAll(plan.bridges.demand(load).parts().keySet());
      works.add(Work.BRIDGE_TUNNELS);
      works.addAll(BrokerPlan.demand(load).parts().keySet());
    }
    return works.stream().map(plan.costs::of).toList();
  }

  /// What a reader of the answer has to know.
  List<String> warnings(CapacityPlan plan) {
    List<String> warnings = new ArrayList<>();
    if (own.runs().isEmpty() || used(plan).stream().anyMatch(Cost::isPublished)) {
      warnings.add(
          "%s from the published measurements, not from your host. A slower core can need three times the CPU time. To measure yours, add --calibrate%s."
              .formatted(
                  own.runs().isEmpty() ? "The costs are" : "Some costs are",
                  own.runs().isEmpty() ? "" : " instead of the files"));
    }
    double stolenPercent =
        own.runs().stream().mapToDouble(run -> run.figure(Figure.STOLEN)).max().orElse(0);
    if (stolenPercent >= DISTURBING_STEAL_PERCENT) {
      warnings.add(
          "Other virtual machines took up to %.0f %% of the time during the measurement: repeat it on a quiet host."
              .formatted(stolenPercent));
    }
    List<Double> others =
        own.runs().stream()
            .filter(run -> run.figures().containsKey(Figure.OTHER_CORES))
            .map(run -> run.figure(Figure.OTHER_CORES))
            .toList();
    if (!others.isEmpty() && FigureSpread.of(others).median() >= HostTime.NOTABLE_CORES) {
      warnings.add(
          "Other programs kept %s cores busy during the measurement: repeat it on a quiet host."
              .formatted(number(FigureSpread.of(others).median())));
    }
    return warnings;
  }

  Section section(CapacityPlan plan) {
    TextTable table =
        new TextTable(List.of("load", "cost", "measured", "up to", "busy cores", "runs"));
    List<Cost> used = used(plan);
    for (Cost cost : used) {
      table.add(
          List.of(
              cost.work().part() + ": " + cost.work().unit,
              Amounts.each(cost),
              cost.isPublished() ? "published" : "by you",
              number(cost.load()),
              "%.2f".formatted(cost.busyCores()),
              String.valueOf(cost.runs())));
    }
    List<Block> blocks = new ArrayList<>();
    blocks.add(
        Block.paragraph(
            "These costs are measured, each at the highest load that was reached. All ceilings are"
                + " calculated, and assume that further cores do as much as the first."));
    if (!used.isEmpty()) {
      blocks.add(Block.table(table));
    }
    blocks.add(
        Block.paragraph(
            "A relay was measured with %s of memory. The plan adds full pipes, and %d KiB for each link."
                .formatted(
                    Amounts.mib(plan.costs.relayBytes()), HeapNeeds.MEMORY_PER_LINK_BYTES >> 10)));
    if (!own.runs().isEmpty()) {
      blocks.add(
          Block.paragraph(measuredRelay() + " " + machine("Your measurements", own.facts())));
    }
    if (own.runs().isEmpty() || used.stream().anyMatch(Cost::isPublished)) {
      blocks.add(Block.paragraph(machine("The published measurements", published.facts())));
    }
    return new Section("What the estimate is based on", blocks);
  }

  private static String machine(String whose, Map<String, String> facts) {
    List<String> known =
        Stream.of("cpu", "kernel", "commit")
            .filter(facts::containsKey)
            .map(name -> name + " " + Quoted.line(String.valueOf(facts.get(name))))
            .toList();
    return "%s: %s.".formatted(whose, known.isEmpty() ? "unknown host" : String.join(", ", known));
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
    return own.runs().stream().allMatch(run -> "on".equals(run.settings().get(setting)));
  }
}
