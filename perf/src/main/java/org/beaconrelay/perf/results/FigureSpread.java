package org.beaconrelay.perf.results;

import java.util.List;
import java.util.function.DoubleFunction;

/// The median and range of a figure over several runs.
public record FigureSpread(double median, double min, double max, int count) {
  /// @param figures at least one
  public static FigureSpread of(List<Double> figures) {
    List<Double> sorted = figures.stream().sorted().toList();
    double lowerMiddle = sorted.get((sorted.size() - 1) / 2);
    double upperMiddle = sorted.get(sorted.size() / 2);
    return new FigureSpread(
        (lowerMiddle + upperMiddle) / 2, sorted.getFirst(), sorted.getLast(), sorted.size());
  }

  /// `median (min-max)`, or only the figure if there is one.
  public String format(DoubleFunction<String> number) {
    return count == 1
        ? number.apply(median)
        : "%s (%s-%s)".formatted(number.apply(median), number.apply(min), number.apply(max));
  }
}
