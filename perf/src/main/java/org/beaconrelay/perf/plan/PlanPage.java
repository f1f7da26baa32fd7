package org.beaconrelay.perf.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.TextTable;

/// The report as an HTML page with plots, which opens without a network.
record PlanPage(PlanText report) {
  /// @param further sections for its end
  /// @param facts the machine that was measured
  String toHtml(List<Section> further, Map<String, String> facts) {
    String machine =
        facts.entrySet().stream()
            .map(fact -> fact.getKey() + ": " + fact.getValue())
            .collect(Collectors.joining("; "));
    return """
    <!DOCTYPE html>
    <html lang="en">
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width">
    <title>Capacity of Beacon Relay</title>
    <style>
    body { font: 16px/1.5 sans-serif; max-width: 60rem; margin: 2rem auto; padding: 0 1rem; color: #222 }
    h2 { font-size: 1.15rem; margin: 2rem 0 .3rem }
    table { border-collapse: collapse; display: block; overflow-x: auto }
    td, th { text-align: left; padding: .2rem 1.2rem .2rem 0; white-space: nowrap; border-bottom: 1px solid #ddd }
    svg { font-size: 12px; width: 29rem; max-width: 100%%; margin: 1.5rem .5rem 0 0 }
    path, polyline { fill: none; stroke-width: 2 }
    .title { font-weight: bold; font-size: 14px } .middle { text-anchor: middle } .end { text-anchor: end }
    .grid { stroke: #ddd; stroke-width: 1 } .model { stroke: #06c } .planned { stroke: #080 }
    .limit { stroke: #c30; stroke-dasharray: 6 4 } .usable { stroke: #777; stroke-dasharray: 2 3 }
    footer { margin-top: 2rem; color: #666; font-size: 14px }
    </style>
    <h1>Capacity of Beacon Relay</h1>
    %s%s%s%s%s%s<footer>%s</footer>
    </html>
    """
        .formatted(
            report.question().toHtml(),
            report.answer().toHtml(),
            svg(wholeLoad()),
            html(report.details()),
            svg(measurements()),
            html(further),
            TextTable.escape(machine));
  }

  private static String html(List<Section> sections) {
    return sections.stream().map(Section::toHtml).collect(Collectors.joining());
  }

  private static String svg(List<Plot> plots) {
    return plots.stream().map(Plot::toSvg).collect(Collectors.joining());
  }

  /// What a replica needs if the whole load grows.
  private List<Plot> wholeLoad() {
    CapacityPlan plan = report.plan();
    int replicas = plan.replicas();
    String unit = "multiple of the planned load, on " + Amounts.count(replicas, "replica");
    return List.of(
        new Plot(
            "Busy cores of a replica",
            unit,
            factor -> plan.scaled(factor).busyCores(replicas),
            List.of(),
            1,
            plan.limit(),
            plan.node().usableCores()),
        new Plot(
            "Memory of a replica, MiB",
            unit,
            factor -> plan.scaled(factor).usedBytes(replicas) / Figure.BYTES_PER_MIB,
            List.of(),
            1,
            plan.limit(),
            plan.node().usableBytes() / Figure.BYTES_PER_MIB));
  }

  /// The model beside what it is based on.
  private List<Plot> measurements() {
    CapacityPlan plan = report.plan();
    List<Plot> plots = new ArrayList<>();
    plan.perReplica(plan.replicas())
        .parts()
        .forEach(
            (kind, load) ->
                plan.costs()
                    .of(kind)
                    .filter(cost -> !cost.isMemory())
                    .ifPresent(cost -> plots.add(alone(cost, load))));
    Latency.of(report.runs()).ifPresent(latency -> plots.add(latency(latency)));
    return plots;
  }

  private Plot alone(Cost cost, double planned) {
    return new Plot(
        "Busy cores for this load alone",
        Amounts.label(cost.kind()) + " at one replica",
        cost::of,
        cost.points().stream()
            .map(point -> new Plot.Point(point.load(), point.load() * point.each()))
            .toList(),
        planned,
        planned * report.plan().limit(),
        0);
  }

  private Plot latency(Latency latency) {
    CapacityPlan plan = report.plan();
    int replicas = plan.replicas();
    double percent = 100.0 / plan.node().cores();
    return new Plot(
        "Latency of messages, 99th percentile, ms",
        "busy share of the cores, %",
        busy -> latency.atUs(busy / 100) / 1e3,
        report.runs().stream()
            .filter(Latency::isMeasuredBy)
            .map(run -> new Plot.Point(100 * Latency.busyShare(run), Latency.measuredUs(run) / 1e3))
            .toList(),
        percent * plan.busyCores(replicas),
        percent * plan.scaled(plan.limit()).busyCores(replicas),
        0);
  }
}
