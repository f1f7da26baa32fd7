package org.beaconrelay.perf.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.beaconrelay.perf.OwnRelay;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.RelayConfiguration;
import org.beaconrelay.perf.load.LoadedRelay;
import org.beaconrelay.perf.load.Scenario;
import org.beaconrelay.perf.results.MeasuredRun;

/// Measures what each part of a load costs a relay on this host.
///
/// @param runs for the model
/// @param checks further loads, to compare the model with
record Calibration(List<MeasuredRun> runs, List<MeasuredRun> checks) {
  private static final int MAX_MESSAGES = 10_000;
  private static final int MAX_PAIRINGS = 100;
  private static final int MAX_MBIT = 1_000;
  private static final int MIN_MESSAGES = 500;
  private static final int LINKS = 2_000;

  /// The name of the random loads.
  private static final String CHECK = "check";

  /// Each load is measured so often, at different times, because the speed of a host varies.
  private static final int PASSES = 3;

  /// The rates of a scenario with `load=mixed`.
  private record Mix(int messages, int pairings, int mbit) {
    Scenario scenario(int warmupS, int durationS) throws IOException {
      return Scenario.read(
          Scenario.stock("mixed"),
          Map.of(
              "messages",
              String.valueOf(messages),
              "pairings",
              String.valueOf(pairings),
              "mbit",
              String.valueOf(mbit),
              "warmup",
              warmupS + "s",
              "duration",
              durationS + "s"));
    }
  }

  /// A relay that has just started costs more, until Java has compiled its code.
  private static final Mix WARMUP = new Mix(2_000, 150, 200);

  /// Each kind alone, and then mixtures, for the latency and for what the kinds share.
  private static final List<Mix> MIXES =
      List.of(
          new Mix(MIN_MESSAGES, 0, 0),
          new Mix(3_000, 0, 0),
          new Mix(MAX_MESSAGES, 0, 0),
          new Mix(0, 0, 100),
          new Mix(0, 0, MAX_MBIT),
          new Mix(0, 0, 4_000),
          new Mix(1_000, 10, 50),
          new Mix(1_500, 60, 700),
          new Mix(3_000, 90, 300),
          new Mix(6_000, 30, 900),
          new Mix(9_000, 80, 500),
          new Mix(0, 150, 0),
          new Mix(0, 50, 0),
          new Mix(0, 10, 0));

  /// @param checks the number of random loads
  static Calibration measure(RelayConfiguration config, int checks)
      throws IOException, InterruptedException {
    List<Scenario> loads = new ArrayList<>();
    for (Mix mix : MIXES) {
      loads.add(mix.scenario(1, 3));
    }
    loads.addAll(randomLoads(checks));
    List<MeasuredRun> runs = new ArrayList<>();
    try (OwnRelay own = OwnRelay.start(config.flags());
        LoadedRelay relay = LoadedRelay.of(own)) {
      run(relay, "warm-up", List.of(WARMUP.scenario(20, 60)));
      for (int pass = 1; pass <= PASSES; pass++) {
        Collections.shuffle(loads); // so that a slow minute of the host hits no kind of load alone
        runs.addAll(run(relay, "pass %d of %d, load".formatted(pass, PASSES), loads));
      }
      runs.addAll(run(relay, "memory", List.of(links("idle-pairs"), links("waiting-links"))));
    } finally {
      Progress.end();
    }
    return new Calibration(
        runs.stream().filter(run -> !run.scenario().equals(CHECK)).toList(),
        runs.stream().filter(run -> run.scenario().equals(CHECK)).toList());
  }

  private static Scenario links(String name) throws IOException {
    return Scenario.read(Scenario.stock(name), Map.of("links", String.valueOf(LINKS)));
  }

  private static List<Scenario> randomLoads(int count) throws IOException {
    RandomGenerator random = new SplittableRandom();
    List<Scenario> loads = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Mix mix =
          new Mix(
              random.nextInt(MIN_MESSAGES, MAX_MESSAGES),
              random.nextInt(1, MAX_PAIRINGS),
              random.nextInt(1, MAX_MBIT));
      loads.add(new Scenario(CHECK, Scenario.Kind.MIXED, mix.scenario(1, 3).settings()));
    }
    return loads;
  }

  /// @return without the runs whose load was too high for this host
  private static List<MeasuredRun> run(LoadedRelay relay, String step, List<Scenario> scenarios)
      throws IOException, InterruptedException {
    List<MeasuredRun> runs = new ArrayList<>();
    for (Scenario scenario : scenarios) {
      Demand load = Demand.ofMixed(scenario.settings());
      Progress.begin(
          "%s %d of %d, %s"
              .formatted(
                  step,
                  runs.size() + 1,
                  scenarios.size(),
                  load.parts().isEmpty() ? scenario.name() : Amounts.of(load)));
      runs.add(relay.run(scenario));
    }
    return runs.stream().filter(MeasuredRun::carriedAll).toList();
  }
}
