package org.beaconrelay.perf.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.perf.OwnRelay;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.RelayConfiguration;
import org.beaconrelay.perf.load.HostTime;
import org.beaconrelay.perf.load.LoadedChain;
import org.beaconrelay.perf.load.LoadedRelay;
import org.beaconrelay.perf.load.Scenario;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;

/// Measures on this host what each kind of [Work] costs in real tunnels: at a relay with one event
/// loop, at a bridge with a fleet, and at brokers that have just started.
///
/// The traffic is paced. At full speed it would cost less, but a relay's tunnels are not at full
/// speed even when the relay is.
final class Calibration {
  /// Each load is measured so often, at different times, because the speed of a host varies.
  private static final int PASSES = 3;

  /// The brokers of each pass, and of the warm-up.
  private static final int BROKERS = 250;

  /// The brokers with traffic, each with a download. The same bytes cost half as much again as
  /// through 32. More brokers would ask for the bridges too often, which the plan counts
  /// separately.
  private static final int FLEET = 128;

  /// The brokers that find the full speed of bulk data. More are slower together.
  private static final int FAST_FLEET = 32;

  private static final int STREAMS_OF_BROKER = 4;

  /// Of a request and of its answer: together the default of `--request-kib`.
  private static final int SIZE_BYTES = 4 << 10;

  /// Java compiles the code of relay and bridge meanwhile.
  private static final int REQUESTS_WARM_UP_S = 45;

  private static final int WARM_UP_S = 15;
  private static final int MEASURED_S = 4;

  /// The pace, as a share of what the chain carries at full speed.
  private static final double PACE = 0.5;

  /// A load that a busy host has not carried is halved, and tried again.
  private static final int ATTEMPTS = 4;

  /// Four warm-ups, and the start of the bridge.
  private static final int OTHER_STEPS = 5;

  final List<MeasuredRun> runs = new ArrayList<>();

  /// Further loads, to compare the costs with.
  final List<MeasuredRun> checks = new ArrayList<>();

  private final int steps;
  private int step;

  private Calibration(int randomLoads) {
    steps = OTHER_STEPS + PASSES * (4 + randomLoads);
  }

  /// Call it once in a process: its brokers run until that ends.
  static Calibration measure(RelayConfiguration config, int randomLoads)
      throws IOException, InterruptedException {
    HostTime.warnIfBusy();
    List<String> flags = new ArrayList<>(config.flags());
    flags.removeIf(flag -> flag.startsWith(RelayOptions.EVENT_LOOPS.flag() + "="));
    flags.add(RelayOptions.EVENT_LOOPS.flag() + "=1");
    Calibration calibration = new Calibration(randomLoads);
    try (OwnRelay relay = OwnRelay.start(flags)) {
      calibration.warmUp(relay);
      calibration.begin("start of a bridge");
      try (LoadedChain chain = LoadedChain.start(relay, List.of())) {
        calibration.measureTunnels(chain);
        calibration.measureTraffic(chain, randomLoads);
      }
    } finally {
      Progress.end();
    }
    return calibration;
  }

  private void begin(String what) {
    Progress.begin("step %d of %d, %s".formatted(++step, steps, what));
  }

  /// @param more further keys, each followed by its value
  private static Scenario scenario(String name, int warmupS, int durationS, Object... more)
      throws IOException {
    Map<String, String> changes = new TreeMap<>();
    changes.put("warmup", warmupS + "s");
    changes.put("duration", durationS + "s");
    for (int i = 0; i < more.length; i += 2) {
      changes.put(more[i].toString(), more[i + 1].toString());
    }
    return Scenario.read(Scenario.stock(name), changes);
  }

  private static Scenario traffic(int brokers, int warmupS, Object requests, Object mbit)
      throws IOException {
    return scenario("chain", warmupS, MEASURED_S, "requests", requests, "mbit", mbit)
        .with(
            Map.of(
                "brokers", String.valueOf(brokers),
                "streams", String.valueOf(streamsOf(brokers)),
                "size", String.valueOf(SIZE_BYTES),
                "connections", "new"));
  }

  private static int streamsOf(int brokers) {
    return Math.max(STREAMS_OF_BROKER, brokers);
  }

  /// The plan counts the start of a relay separately. Brokers would take far longer for as many
  /// handshakes.
  private void warmUp(OwnRelay own) throws IOException, InterruptedException {
    begin("warm-up of the relay");
    try (LoadedRelay relay = LoadedRelay.of(own)) {
      relay.run(scenario("connections", WARM_UP_S, 1, "callers", 16));
    }
  }

  private void measureTunnels(LoadedChain chain) throws IOException, InterruptedException {
    begin("warm-up of its handshakes");
    chain.measureTunnels(BROKERS);
    for (int pass = 0; pass < PASSES; pass++) {
      begin("tunnels of %d brokers".formatted(BROKERS));
      runs.addAll(chain.measureTunnels(BROKERS));
    }
  }

  private void measureTraffic(LoadedChain chain, int randomLoads)
      throws IOException, InterruptedException {
    // First, because Java compiles parts of the code for requests again when bulk data comes.
    begin("warm-up of bulk data");
    double gib =
        chain.run(traffic(FAST_FLEET, WARM_UP_S, 0, "max")).getLast().figure(Figure.GIB_PER_SECOND);
    double mbit = PACE * gib * Demand.GBIT_PER_GIB * Demand.MBIT_PER_GBIT;
    begin("warm-up of requests");
    double requests =
        PACE
            * chain
                .run(traffic(FLEET, REQUESTS_WARM_UP_S, "max", 0))
                .getLast()
                .figure(Figure.PER_SECOND);
    for (int pass = 0; pass < PASSES; pass++) {
      begin("requests");
      runs.addAll(paced(chain, FLEET, requests, 0));
      begin("bulk data");
      runs.addAll(paced(chain, FLEET, 0, mbit));
      // Without a warm-up, which most brokers never get.
      begin("a new broker");
      runs.addAll(paced(chain, 1, requests, 0));
      runs.addAll(paced(chain, 1, 0, mbit));
      chain.endBrokerProcesses();
    }
    check(chain, randomLoads, requests, mbit);
  }

  /// @return the run of a single broker, or else the runs of relay and bridge
  private static List<MeasuredRun> paced(
      LoadedChain chain, int brokers, double requests, double mbit)
      throws IOException, InterruptedException {
    List<String> roles =
        brokers == 1 ? List.of(MeasuredRun.BROKER) : List.of(MeasuredRun.RELAY, MeasuredRun.BRIDGE);
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      List<MeasuredRun> all = chain.run(halved(attempt, brokers, requests, mbit));
      if (all.stream().allMatch(MeasuredRun::carriedAll)) {
        return all.stream().filter(run -> roles.contains(run.target())).toList();
      }
    }
    throw new IOException(
        "this host no longer carries a small part of its earlier load: end other programs, and"
            + " calibrate again");
  }

  /// Halves the downloads too. Each sends 20 packets a second however slow it is, and the packets
  /// of a whole fleet alone can be too much for a busy host.
  static Scenario halved(int times, int brokers, double requests, double mbit) throws IOException {
    double share = Math.pow(0.5, times);
    return traffic(brokers, 1, (int) Math.ceil(share * requests), (int) Math.ceil(share * mbit))
        .with(Map.of("streams", String.valueOf(Math.ceilDiv(streamsOf(brokers), 1 << times))));
  }

  /// Each random load takes up to as much time as a measured one.
  private void check(LoadedChain chain, int count, double requests, double mbit)
      throws IOException, InterruptedException {
    long seed = new SplittableRandom().nextLong();
    for (int pass = 0; pass < PASSES; pass++) {
      RandomGenerator random = new SplittableRandom(seed);
      for (int i = 1; i <= count; i++) {
        begin("random load %d".formatted(i));
        double size = random.nextDouble(0.5, 1);
        double share = random.nextDouble(0.1, 0.9);
        checks.addAll(paced(chain, FLEET, size * share * requests, size * (1 - share) * mbit));
      }
    }
  }
}
