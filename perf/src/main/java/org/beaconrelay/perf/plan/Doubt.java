package org.beaconrelay.perf.plan;

import static org.beaconrelay.perf.plan.Amounts.number;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.beaconrelay.perf.load.HostTime;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.FigureSpread;

/// Why the measurements do not prove an answer.
///
/// @param reason for the headline
/// @param detail the figures, and what to do
record Doubt(String reason, String detail) {
  private static final int DISTURBING_STEAL_PERCENT = 10;

  /// A calibration fills about a third of a core. A load that is so much higher needs several, and
  /// nothing has shown that they add up.
  private static final int FAR_BELOW = 10;

  /// @param used the costs that the plan is based on
  static List<Doubt> of(CapacityPlan plan, List<Cost> used) {
    List<Doubt> doubts = new ArrayList<>();
    used.stream().map(Cost::source).distinct().forEach(source -> doubts.addAll(of(source)));
    Demand asked = plan.steadyWork();
    for (Cost cost : used) {
      Work work = cost.work();
      if (asked.of(work) > FAR_BELOW * cost.load()) {
        doubts.add(
            new Doubt(
                "the measured load is far below the question",
                "One %s has to carry %s %s, but its cost was measured at %s. Run the check below before you buy."
                    .formatted(
                        work.part(), number(asked.of(work)), work.unit, number(cost.load()))));
      }
    }
    return doubts;
  }

  static List<Doubt> of(Source source) {
    List<Doubt> doubts = new ArrayList<>();
    double stolenPercent =
        source.runs().stream().mapToDouble(run -> run.figure(Figure.STOLEN)).max().orElse(0);
    if (stolenPercent >= DISTURBING_STEAL_PERCENT) {
      doubts.add(
          disturbed(
              source,
              "Other virtual machines took up to %s %% of the time"
                  .formatted(Amounts.whole(stolenPercent))));
    }
    double others = otherCores(source);
    if (others >= HostTime.NOTABLE_CORES) {
      doubts.add(disturbed(source, "Other programs kept %s cores busy".formatted(number(others))));
    }
    return doubts;
  }

  /// During the load that has suffered most. Like its cost, that is the median of its runs.
  private static double otherCores(Source source) {
    return source.runs().stream()
        .filter(run -> run.figures().containsKey(Figure.OTHER_CORES))
        .collect(
            Collectors.groupingBy(
                run -> List.of(run.settings(), run.target()),
                Collectors.mapping(run -> run.figure(Figure.OTHER_CORES), Collectors.toList())))
        .values()
        .stream()
        .mapToDouble(runs -> FigureSpread.of(runs).median())
        .max()
        .orElse(0);
  }

  private static Doubt disturbed(Source source, String how) {
    return new Doubt(
        "the measurement was disturbed",
        "%s during the measurement (%s). Repeat it on a quiet host."
            .formatted(how, source.printedName()));
  }
}
