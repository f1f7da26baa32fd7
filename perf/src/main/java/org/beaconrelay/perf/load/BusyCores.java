package org.beaconrelay.perf.load;

import java.util.Collections;
import java.util.List;
import java.util.Locale;

/// How many cores generator and relay have kept busy during a measurement.
///
/// @param relay NaN if its process cannot be seen
/// @param others how many of these cores other programs have kept busy
/// @param stolenShare of their time: see [HostTime]
record BusyCores(
    double generator,
    List<Integer> ofGenerator,
    double relay,
    List<Integer> ofRelay,
    double others,
    double stolenShare) {
  /// From this share of its cores on, a process cannot keep up with peaks.
  private static final double SATURATED = 0.8;

  static final double NOTABLE_STEAL = 0.05;

  /// Why a load has not reached its rate.
  String limit() {
    return "The limit was %s: %s".formatted(culprit(), describe());
  }

  String describe() {
    String text = "the generator kept %s busy".formatted(share(generator, ofGenerator));
    if (!Double.isNaN(relay)) {
      text += ", the relay " + share(relay, ofRelay);
    }
    return text + describeHost(others, stolenShare);
  }

  /// Continues a list of busy cores. Empty on a quiet host.
  static String describeHost(double others, double stolenShare) {
    String text = "";
    if (others >= HostTime.NOTABLE_CORES) {
      text += String.format(Locale.ROOT, ", other programs %.2f", others);
    }
    if (stolenShare >= NOTABLE_STEAL) {
      text += ". Other virtual machines took %.0f %% of the time".formatted(100 * stolenShare);
    }
    return text;
  }

  private String culprit() {
    if (Double.isNaN(relay)) {
      return fills(generator, ofGenerator.size())
          ? "the generator"
          : fills(generator + others, ofGenerator.size())
              ? "a busy host"
              : "the relay or the network";
    }
    if (fillSharedCores()) {
      return (generator > relay ? "the generator" : "the relay") + ", on cores that both share";
    }
    // One thread of the generator can be its limit.
    if (fills(generator, 1) && generator / ofGenerator.size() >= relay / ofRelay.size()) {
      return "the generator";
    }
    if (fills(relay, 1)) { // one event loop can be its limit
      return "the relay";
    }
    return others >= HostTime.NOTABLE_CORES
        ? "a busy host"
        : "not the CPU time of generator or relay";
  }

  boolean fillSharedCores() {
    return !Collections.disjoint(ofGenerator, ofRelay) && fills(generator + relay, ofRelay.size());
  }

  boolean fills(double busy, int cores) {
    return fills(busy, cores, stolenShare);
  }

  static boolean fills(double busy, int cores, double stolenShare) {
    return busy >= SATURATED * cores * (1 - stolenShare);
  }

  private static String share(double busy, List<Integer> cores) {
    return String.format(Locale.ROOT, "%.2f of %d cores", busy, cores.size());
  }
}
