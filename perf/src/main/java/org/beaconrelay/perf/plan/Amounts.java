package org.beaconrelay.perf.plan;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;
import java.util.stream.Collectors;
import org.beaconrelay.perf.load.Scenario;
import org.beaconrelay.perf.results.Figure;

/// Loads and costs as people read them.
final class Amounts {
  private static final MathContext DIGITS = new MathContext(3);

  private Amounts() {}

  static String label(Scenario.Kind kind) {
    return switch (kind) {
      case IDLE -> "pairs";
      case WAITING -> "waiting links";
      case PAIRING -> "pairings per second";
      case MESSAGES -> "messages per second";
      case BULK -> "Gbit/s";
      case SATURATION, MIXED, REQUESTS, TRANSFERS, BUSY, ACCOUNTING ->
          throw new IllegalArgumentException("not planned: " + kind);
    };
  }

  /// With three significant digits: an estimate has no more.
  static String number(double value) {
    BigDecimal rounded = BigDecimal.valueOf(value).round(DIGITS).stripTrailingZeros();
    return String.format(Locale.ROOT, "%,." + Math.max(0, rounded.scale()) + "f", rounded);
  }

  static String count(double value, String thing) {
    return String.format(Locale.ROOT, "%,.0f %s%s", value, thing, value == 1 ? "" : "s");
  }

  static String mib(double bytes) {
    return String.format(Locale.ROOT, "%,.0f MiB", Math.ceil(bytes / Figure.BYTES_PER_MIB));
  }

  static String of(Demand load) {
    return load.parts().entrySet().stream()
        .map(part -> number(part.getValue()) + " " + label(part.getKey()))
        .collect(Collectors.joining(", "));
  }

  /// What one unit costs at this load.
  static String each(Cost cost, double load) {
    double each = cost.each(load);
    return switch (cost.kind()) {
      case IDLE, WAITING -> number(each / (1 << 10)) + " KiB each";
      case BULK -> number(each) + " cores for each";
      case PAIRING -> number(each * 1e3) + " ms of CPU each";
      default -> number(each * 1e6) + " us of CPU each";
    };
  }
}
