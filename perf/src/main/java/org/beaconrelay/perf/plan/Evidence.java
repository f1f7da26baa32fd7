package org.beaconrelay.perf.plan;

import static org.beaconrelay.perf.plan.Amounts.number;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.perf.pairs.Congestion;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.Section;
import org.beaconrelay.perf.results.Section.Block;
import org.beaconrelay.perf.results.TextTable;
import org.beaconrelay.server.HeapNeeds;

/// The measurements behind a plan.
///
/// @param own the user's own measurements, if any
record Evidence(List<Source> own, List<Source> published) {
  /// The facts of a file that the report names.
  private static final List<String> FACTS = List.of("cpu", "kernel", Congestion.FACT, "commit");

  Costs costs() {
    return Costs.of(own, published);
  }

  /// The costs that the plan needs.
  List<Cost> used(CapacityPlan plan) {
    Workload load = plan.question.workload();
    Set<Work> works = EnumSet.noneOf(Work.class);
    works.addAll(plan.steadyWork().parts().keySet());
    works.addAll(Recovery.handshakes(load).parts().keySet());
    if (load.hasFleet()) {
      works.add(Work.BRIDGE_TUNNELS);
    }
    return works.stream().map(plan.costs::of).toList();
  }

  /// The caveats about these measurements, for the reader of the answer.
  List<String> notes(CapacityPlan plan) {
    List<Cost> fromOthers = used(plan).stream().filter(Cost::isPublished).toList();
    if (fromOthers.isEmpty()) {
      return List.of();
    }
    List<String> notes = new ArrayList<>();
    notes.add(
        "%s not from your host: each is the highest of our %s.%s To see what your host needs, add --calibrate%s."
            .formatted(
                own.isEmpty() ? "The costs are" : "Some costs are",
                Amounts.count(published.size(), "calibration"),
                saving(plan),
                own.isEmpty() ? "" : " instead of the files"));
    List<String> unused =
        fromOthers.stream()
            .filter(cost -> Cost.of(cost.work(), own).isPresent())
            .map(cost -> cost.work().label())
            .toList();
    if (!unused.isEmpty()) {
      notes.add(
          "Your results have lower costs that do not count (%s). Their traffic is cheaper than that of a deployment, which has paced tunnels of %d or more brokers, and new connections."
              .formatted(String.join("; ", unused), TrafficKind.MANY_BROKERS));
    }
    return notes;
  }

  /// Of all relays, bridges and brokers together.
  private static double busyCores(CapacityPlan plan, Costs costs) {
    Workload load = plan.question.workload();
    double cores = costs.busyCores(load.total(plan.relays.replicas));
    return load.hasFleet()
        ? cores
            + costs.busyCores(load.ofEndpoints())
            + load.fleet().brokers() * costs.busyCores(BrokerNeeds.demand(load))
        : cores;
  }

  /// @return empty if no host saves anything
  private String saving(CapacityPlan plan) {
    Source fastest =
        published.stream()
            .min(Comparator.comparingDouble(host -> busyCores(plan, plan.costs.withHost(host))))
            .orElseThrow();
    Costs costs = plan.costs.withHost(fastest);
    long percent = Math.round(100 * (1 - busyCores(plan, costs) / busyCores(plan, plan.costs)));
    if (percent <= 0) {
      return "";
    }
    String change =
        Purchase.of(new Sizing(plan.question, costs).plan()).changeFrom(Purchase.of(plan));
    return " The fastest (%s) could save up to %d %% of the CPU time. %s."
        .formatted(
            fastest.name(),
            percent,
            change.isEmpty() ? "That does not change what to buy" : "On it, " + change);
  }

  Section section(CapacityPlan plan) {
    TextTable costs =
        new TextTable(List.of("load", "cost", "measured at", "traffic", "runs", "file"));
    List<Cost> used = used(plan);
    for (Cost cost : used) {
      costs.add(
          List.of(
              cost.work().label(),
              Amounts.each(cost),
              number(cost.load()),
              cost.traffic().text,
              String.valueOf(cost.runs()),
              cost.source().printedName()));
    }
    List<Block> blocks = new ArrayList<>();
    if (!used.isEmpty()) {
      blocks.add(
          Block.paragraph(
              "These costs are measured, and all ceilings are calculated from them. At a relay, a"
                  + " request counts as six messages."));
      blocks.add(Block.table(costs));
    }
    if (used.stream()
        .anyMatch(
            cost ->
                cost.traffic() != TrafficKind.PACED && cost.traffic() != TrafficKind.HANDSHAKES)) {
      blocks.add(
          Block.paragraph(
              "Some costs are not from paced tunnels, which can cost more on the same host."));
    }
    blocks.add(
        Block.paragraph(
            "A relay was measured with %s of memory. The plan adds full pipes, and %d KiB for each link."
                .formatted(
                    Amounts.mib(plan.costs.relayBytes()), HeapNeeds.MEMORY_PER_LINK_BYTES >> 10)));
    if (!own.isEmpty()) {
      blocks.add(Block.paragraph(measuredRelay()));
    }
    blocks.add(Block.list(sources(plan).stream().map(Evidence::describe).toList()));
    return new Section("What the estimate is based on", blocks);
  }

  /// The user's files, and the published ones unless the plan needs none of their costs.
  List<Source> sources(CapacityPlan plan) {
    return own.isEmpty() || used(plan).stream().anyMatch(Cost::isPublished)
        ? Stream.concat(own.stream(), published.stream()).toList()
        : own;
  }

  private static String describe(Source source) {
    Map<String, String> facts = source.results().facts();
    List<String> known =
        FACTS.stream()
            .filter(facts::containsKey)
            .map(name -> name + " " + Quoted.line(String.valueOf(facts.get(name))))
            .toList();
    return "%s (%s): %s."
        .formatted(
            source.printedName(),
            source.isPublished() ? "published" : "yours",
            known.isEmpty() ? "unknown host" : String.join(", ", known));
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
        ? "Your relay was measured with outer TLS and proofs."
        : "Your relay was measured without %s: with the defaults, a pairing costs much more CPU time."
            .formatted(String.join(" and ", missing));
  }

  private boolean isOn(String setting) {
    return own.stream()
        .flatMap(source -> source.runs().stream())
        .map(MeasuredRun::settings)
        .allMatch(settings -> "on".equals(settings.get(setting)));
  }
}
