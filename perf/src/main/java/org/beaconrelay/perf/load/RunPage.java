package org.beaconrelay.perf.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.beaconrelay.perf.load.Timeline.Second;
import org.beaconrelay.perf.results.Baseline;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.LineChart;
import org.beaconrelay.perf.results.LineChart.Limit;
import org.beaconrelay.perf.results.LineChart.Line;
import org.beaconrelay.perf.results.LineChart.Point;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.beaconrelay.perf.results.Page;
import org.beaconrelay.perf.results.Section;
import org.beaconrelay.perf.results.Section.Block;
import org.beaconrelay.perf.results.Times;
import org.jspecify.annotations.Nullable;

/// A run as a page: its times by percentile, its rate and times over time, and all its figures.
record RunPage(
    Scenario scenario,
    LatencyTarget target,
    Timeline timeline,
    MeasuredRuns result,
    @Nullable Baseline baseline) {

  private static final double NS_PER_US = 1e3;
  private static final int NINES_OF_TARGET = 2;
  private static final String SECONDS = "seconds of the measurement";

  String toHtml() {
    List<Section> sections = new ArrayList<>();
    boolean hasTimes = timeline.total().getTotalCount() > 0;
    sections.add(verdict());
    if (hasTimes) {
      sections.add(new Section("By percentile", byPercentile()));
    }
    if (!timeline.seconds().isEmpty()) {
      List<Block> plots = new ArrayList<>(List.of(rate()));
      if (!timeline.bulkPerSecond().isEmpty()) {
        plots.add(bulk());
      }
      if (hasTimes) {
        plots.add(times());
      }
      sections.add(new Section("Over time", plots));
    }
    // The comparison has only the last run, and so lacks the roles of a chain.
    if (baseline == null || scenario.load() == Scenario.Kind.CHAIN) {
      sections.add(new Section("Figures", Block.table(result.table(scenario.name()))));
    }
    if (baseline != null) {
      sections.add(baseline.compare(result));
    }
    sections.add(
        new Section("Method", list(result.facts()), list(result.runs().getLast().settings())));
    return Page.of("beacon load " + scenario.name(), sections);
  }

  /// The verdict that the terminal shows too.
  private Section verdict() {
    List<String> findings = new ArrayList<>(timeline.verdict());
    String partial = result.facts().get(LoadCommand.PARTIAL);
    String title = "Verdict";
    if (partial != null) {
      title = "This result is partial";
      findings.addFirst(partial);
    } else if (!result.runs().getLast().carriedAll()) {
      title = "The load was too high";
      findings.add("The pictures show only the operations that were completed.");
    } else if (target.isMissed(timeline.total())) {
      title = "The target for latency was missed";
    }
    return new Section(title, findings.stream().map(Block::paragraph).toList());
  }

  private static Block list(Map<String, String> values) {
    return Block.list(
        values.entrySet().stream().map(each -> each.getKey() + ": " + each.getValue()).toList());
  }

  /// @param linesUs in microseconds. The chart has the unit of their highest point
  /// @param targetEndX how far the target for latency applies
  private LineChart timeChart(
      String xTitle, NavigableMap<Double, String> xTicks, List<Line> linesUs, double targetEndX) {
    OptionalDouble targetUs = target.p99Us();
    Times unit = Times.unitFor(Math.max(LineChart.highest(linesUs), targetUs.orElse(0)));
    List<Limit> limits =
        targetUs.stream()
            .mapToObj(
                us -> new Limit("target for p99: " + Times.format(us), unit.fromUs(us), targetEndX))
            .toList();
    String name = scenario.load() == Scenario.Kind.KEEPALIVE ? "time between probes" : "latency";
    return new LineChart(
        xTitle,
        xTicks,
        name + ", " + unit,
        linesUs.stream().map(line -> line.withY(unit::fromUs)).toList(),
        limits);
  }

  /// Each further nine gets the same width, which shows the tail.
  private Block byPercentile() {
    Histogram total = timeline.total();
    int nines = (int) Math.log10((double) total.getTotalCount()) + 1;
    NavigableMap<Double, String> ticks = new TreeMap<>(Map.of(0.0, "0", Math.log10(2), "50"));
    for (int i = 1; i <= nines; i++) {
      ticks.put(
          (double) i, String.format(Locale.ROOT, "%." + Math.max(0, i - 2) + "f", percentile(i)));
    }
    List<Line> lines =
        baseline == null
            ? List.of(curve("", result.percentiles(), nines))
            : List.of(
                curve("this run", result.percentiles(), nines),
                curve("baseline", baseline.percentiles(), nines));
    return timeChart("percentile", ticks, lines, Math.min(NINES_OF_TARGET, nines))
        .block(
            String.format(
                Locale.ROOT,
                "Of %,d measured times, the median is %s, and the 99th percentile %s.",
                total.getTotalCount(),
                Times.format(total.getValueAtPercentile(50) / NS_PER_US),
                Times.format(total.getValueAtPercentile(99) / NS_PER_US)));
  }

  private static Line curve(String name, SortedMap<Double, Double> percentiles, int nines) {
    return new Line(
        name,
        percentiles.entrySet().stream()
            .filter(each -> each.getKey() >= 0 && each.getKey() <= percentile(nines))
            .map(each -> new Point(Math.log10(100 / (100 - each.getKey())), each.getValue()))
            .toList());
  }

  private static double percentile(double nines) {
    return 100 - 100 / Math.pow(10, nines);
  }

  private Block rate() {
    double unit = scenario.countsBytes() ? LoadRunner.BYTES_PER_GIB : 1;
    String ofOperations =
        scenario.load() == Scenario.Kind.KEEPALIVE
            ? "probes per second"
            : Figure.PER_SECOND.label();
    return overTime(
            scenario.countsBytes() ? Figure.GIB_PER_SECOND.label() : ofOperations,
            line("", second -> second.perSecond() / unit))
        .block("The rate in each second.");
  }

  private Block bulk() {
    List<Second> seconds = timeline.seconds();
    List<Double> bytes = timeline.bulkPerSecond();
    List<Point> points =
        IntStream.range(0, bytes.size())
            .mapToObj(i -> new Point(seconds.get(i).endS(), bytes.get(i) / BulkLoad.BYTES_PER_MBIT))
            .toList();
    return overTime("Mbit/s", new Line("", points)).block("The bulk data in each second.");
  }

  private Block times() {
    List<Line> lines =
        List.of(
            timeLine("median", Second::p50Ns),
            timeLine("p99", Second::p99Ns),
            timeLine("max", Second::maxNs));
    return timeChart(SECONDS, seconds(), lines, seconds().lastKey())
        .block("Each point covers the samples of one second. A second without any leaves a gap.");
  }

  private LineChart overTime(String yTitle, Line line) {
    return new LineChart(SECONDS, seconds(), yTitle, List.of(line), List.of());
  }

  private NavigableMap<Double, String> seconds() {
    // A run ends a little after its duration, which should not add a tick.
    return LineChart.ticks(0.99 * timeline.seconds().getLast().endS());
  }

  private Line timeLine(String name, ToDoubleFunction<Second> ns) {
    return line(
        name, second -> second.count() == 0 ? Double.NaN : ns.applyAsDouble(second) / NS_PER_US);
  }

  private Line line(String name, ToDoubleFunction<Second> y) {
    return new Line(
        name,
        timeline.seconds().stream()
            .map(each -> new Point(each.endS(), y.applyAsDouble(each)))
            .toList());
  }
}
