package org.beaconrelay.perf.plan;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.Times;

/// Loads and costs as people read them.
final class Amounts {
  private static final MathContext DIGITS = new MathContext(3);

  private Amounts() {}

  /// With three significant digits: an estimate has no more.
  static String number(double value) {
    BigDecimal rounded = BigDecimal.valueOf(value).round(DIGITS).stripTrailingZeros();
    return String.format(Locale.ROOT, "%,." + Math.max(0, rounded.scale()) + "f", rounded);
  }

  static String count(double value, String thing) {
    String number = value == Math.rint(value) ? whole(value) : number(value);
    return "%s %s%s".formatted(number, thing, value == 1 ? "" : "s");
  }

  static String whole(double value) {
    return String.format(Locale.ROOT, "%,.0f", Math.ceil(value));
  }

  static String mib(double bytes) {
    return whole(bytes / Figure.BYTES_PER_MIB) + " MiB";
  }

  /// In MiB or GiB.
  static String memory(double bytes) {
    double gib = bytes / (1 << 30);
    return gib < 1 ? mib(bytes) : number(gib) + " GiB";
  }

  /// In Mbit/s or Gbit/s.
  static String bandwidth(double gbit) {
    return gbit < 1
        ? whole(Math.max(1, gbit * Demand.MBIT_PER_GBIT)) + " Mbit/s"
        : number(gbit) + " Gbit/s";
  }

  static String of(Demand load) {
    List<String> parts = new ArrayList<>();
    load.parts().forEach((work, amount) -> parts.add(number(amount) + " " + work.unit));
    if (load.waitingLinks() > 0) {
      parts.add(count(load.waitingLinks(), "waiting link"));
    }
    if (load.pairs() > 0) {
      parts.add(count(load.pairs(), "pair"));
    }
    return String.join(", ", parts);
  }

  /// The needed amount and the available amount, as text.
  static String of(Usage usage) {
    double needed = usage.needed();
    double available = usage.available();
    return switch (usage.unit()) {
      case COUNT ->
          whole(needed)
              + (available < Integer.MAX_VALUE ? " of " + whole(available) : ", no limit");
      case CORES -> number(needed) + " of " + count(available, "core");
      case BYTES -> {
        double mib = needed / Figure.BYTES_PER_MIB;
        yield (mib < 100 ? number(mib) : whole(mib)) + " of " + mib(available);
      }
      case GBIT -> "%s of %s Gbit/s".formatted(number(needed), number(available));
      case SECONDS -> "%s of %s s".formatted(number(needed), number(available));
    };
  }

  /// In the unit of its need.
  static String growth(Ceiling ceiling) {
    double growth = ceiling.growth();
    return switch (ceiling.usage().unit()) {
      case COUNT -> number(growth);
      case CORES -> number(growth) + (number(growth).equals("1") ? " core" : " cores");
      case BYTES -> number(growth / Figure.BYTES_PER_MIB) + " MiB";
      case GBIT -> number(growth) + " Gbit/s";
      case SECONDS -> number(growth) + " s";
    };
  }

  static String factor(Ceiling ceiling) {
    double factor = ceiling.factor();
    return ceiling.isRemote()
        ? "over " + number(factor)
        : number(factor < Ceiling.MIN_FACTOR ? 0 : factor);
  }

  static String each(Cost cost) {
    return switch (cost.work()) {
      case BULK, BRIDGE_BULK, BROKER_BULK -> number(cost.each()) + " cores for each";
      case PAIRINGS, BRIDGE_TUNNELS, MESSAGES, BRIDGE_REQUESTS, BROKER_REQUESTS ->
          Times.format(Times.S.toUs(cost.each())) + " of CPU each";
    };
  }
}
