package org.beaconrelay.perf.load;

import java.io.IOException;
import java.util.List;
import org.beaconrelay.perf.results.MeasuredRuns;

/// For `bench/run`: prints the facts that each result begins with, and warns of a busy host.
public final class Heading {
  private Heading() {}

  /// @param command the words of the command that measures
  static void main(String[] command) throws IOException, InterruptedException {
    HostTime.warnIfBusy();
    System.out.println(
        new MeasuredRuns(MeasuredRuns.facts(String.join(" ", command)), List.of()).toText());
  }
}
