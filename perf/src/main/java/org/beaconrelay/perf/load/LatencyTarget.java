package org.beaconrelay.perf.load;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.Times;

/// The key `p99` of a scenario: a run fails unless 99 % of its latencies are at most that long.
///
/// @param p99Us empty if the scenario sets none
public record LatencyTarget(OptionalDouble p99Us) {
  public static final String KEY = "p99";

  /// Takes each time as the tables print it.
  private static final Pattern SYNTAX = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)\\s*(us|ms|s)");

  /// @throws IllegalArgumentException if the value is wrong, or the scenario cannot have one
  static LatencyTarget of(Scenario scenario) {
    if (!scenario.settings().containsKey(KEY)) {
      return new LatencyTarget(OptionalDouble.empty());
    }
    if (!scenario.measuresLatency()) {
      throw new IllegalArgumentException(
          "p99 needs a scenario that measures latency: pairing, messages or requests, or a chain or"
              + " mixed load with more than bulk data");
    }
    String text = scenario.text(KEY);
    Matcher time = SYNTAX.matcher(text.toLowerCase(Locale.ROOT).replaceAll("[\u00b5\u03bc]", "u"));
    if (!time.matches() || Double.parseDouble(time.group(1)) == 0) {
      throw new IllegalArgumentException(
          "p99=%s: write a time above 0, such as 500us, 50ms or 1.5s".formatted(text));
    }
    Times unit = Times.valueOf(time.group(2).toUpperCase(Locale.ROOT));
    return new LatencyTarget(OptionalDouble.of(unit.toUs(Double.parseDouble(time.group(1)))));
  }

  /// A run that has measured no latency has not shown that it meets a target.
  boolean isMissed(Histogram latenciesNs) {
    return p99Us.isPresent()
        && (latenciesNs.getTotalCount() == 0 || us(latenciesNs, 99) > p99Us.getAsDouble());
  }

  /// The same run with the target among its figures.
  MeasuredRun addTo(MeasuredRun run) {
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    figures.putAll(run.figures());
    p99Us.ifPresent(us -> figures.put(Figure.P99_TARGET, us));
    return new MeasuredRun(run.scenario(), run.settings(), run.target(), figures);
  }

  /// The closing message of a run that has carried its whole load.
  ///
  /// @param latenciesNs empty if it measures none
  String verdict(Histogram latenciesNs) {
    String passed = "The run has passed: nothing was lost, rejected or left out. ";
    if (latenciesNs.getTotalCount() == 0) {
      return p99Us.isEmpty()
          ? passed + "Latency was not judged."
          : "The run has failed: it has measured no latency for its target. Raise --set duration=.";
    }
    String median = Times.format(us(latenciesNs, 50));
    String p99 = Times.format(us(latenciesNs, 99));
    if (p99Us.isEmpty()) {
      return passed
          + "Latency was not judged: the median is %s, and p99 is %s. Set a target, such as --set p99=50ms."
              .formatted(median, p99);
    }
    String target = Times.format(p99Us.getAsDouble());
    return isMissed(latenciesNs)
        ? "The latency is too high: p99 is %s, above the target of %s. The median is %s. Nothing was lost, rejected or left out."
            .formatted(p99, target, median)
        : passed + "Latency p99 is %s, within the target of %s.".formatted(p99, target);
  }

  private static double us(Histogram timesNs, double percentile) {
    return timesNs.getValueAtPercentile(percentile) / 1e3;
  }
}
