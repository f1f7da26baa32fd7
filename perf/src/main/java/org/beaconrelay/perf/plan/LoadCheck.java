package org.beaconrelay.perf.plan;

import static org.beaconrelay.perf.plan.Amounts.count;
import static org.beaconrelay.perf.results.Section.Block.paragraph;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.load.LatencyTarget;
import org.beaconrelay.perf.load.LoadedChain;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.Section;
import org.beaconrelay.perf.results.Section.Block;
import org.beaconrelay.perf.results.Times;
import org.jspecify.annotations.Nullable;

/// The commands of `beacon load` that check an answer.
record LoadCheck(CapacityPlan plan, QuestionOptions asked) {
  // The limits of the scenarios.
  private static final int MAX_STREAMS = 1_000;
  private static final int MAX_RATE = 1_000_000;
  private static final int MAX_SIZE_BYTES = 16 << 20;
  private static final int MAX_LINKS = 100_000;

  /// The only load of a relay alone that has a latency.
  private static final String PAIRING = "pairing";

  /// Few users have a larger host to spare.
  private static final int MAX_HOST_CORES = 64;

  /// One connection uses only one core.
  private static final int MIN_STREAMS = 4;

  /// A part of the planned traffic, in the terms of `beacon load chain`.
  ///
  /// @param sizeBytes of a request, and also of its answer
  private record Chain(long brokers, long requests, long sizeBytes, long mbit) {
    static Chain of(Workload load, double brokers, double share) {
      Demand all = load.ofEndpoints();
      double requests = all.of(Work.BRIDGE_REQUESTS);
      Fleet fleet = load.fleet();
      double sizeBytes =
          requests == 0 ? 0 : fleet.requestBytes() / 2 * (fleet.requestsPerSecond() / requests);
      // Bytes that do not fit into a request become bulk data.
      double excessGbit = requests * Math.max(0, sizeBytes - MAX_SIZE_BYTES) * 2 * Byte.SIZE / 1e9;
      return new Chain(
          up(brokers),
          up(share * requests),
          Math.clamp(Math.round(sizeBytes), 1, MAX_SIZE_BYTES),
          up(share * (load.given().of(Work.BULK) + excessGbit) * Demand.MBIT_PER_GBIT));
    }

    boolean isIdle() {
      return requests == 0 && mbit == 0;
    }

    boolean isWithinLimits() {
      return Math.max(requests, mbit) <= MAX_RATE;
    }

    double busyCores(Costs costs, String part) {
      double gbit = mbit / Demand.MBIT_PER_GBIT + 2.0 * requests * sizeBytes * Byte.SIZE / 1e9;
      return costs.busyCores(Demand.ofTraffic(part, (double) requests, gbit));
    }

    boolean measuresLatency() {
      return requests > 0 || isIdle();
    }

    /// Idle brokers get one request a second, because a chain needs some load.
    List<String> keys() {
      List<String> keys = new ArrayList<>(List.of("requests=" + (isIdle() ? 1 : requests)));
      if (requests > 0) {
        keys.addAll(List.of("size=" + sizeBytes, "connections=new"));
      }
      keys.add("mbit=" + mbit);
      if (mbit > 0) {
        keys.add("streams=" + Math.clamp(brokers, MIN_STREAMS, MAX_STREAMS));
      }
      return keys;
    }
  }

  /// Rounds up, except for the error of a division.
  private static long up(double amount) {
    return (long) Math.ceil(amount * (1 - 1e-9));
  }

  private Workload load() {
    return plan.question.workload();
  }

  /// The load of one bridge, or of one replica if there are no bridges.
  private Chain share() {
    Workload load = load();
    Fleet fleet = load.fleet();
    if (load.hasFleet()) {
      return Chain.of(load, fleet.brokers() * fleet.shareOfBridge(), 1 / fleet.busyBridges());
    }
    int left = plan.relays.replicas.left();
    double pairs = load.perReplica(plan.relays.replicas).pairs();
    return Chain.of(
        load,
        pairs > 0 ? Math.min(pairs, MAX_STREAMS) : TrafficKind.MANY_BROKERS,
        (1 + load.crossing(left)) / left);
  }

  private boolean hasChain() {
    return load().hasFleet() || !share().isIdle();
  }

  /// Relay and bridge get half of a host, and brokers, callers and test service the other half.
  /// Callers and service take about as much as the brokers.
  long hostCores() {
    Chain chain = share();
    double half =
        Math.max(
            chain.busyCores(plan.costs, MeasuredRun.RELAY)
                + chain.busyCores(plan.costs, MeasuredRun.BRIDGE),
            2 * chain.busyCores(plan.costs, MeasuredRun.BROKER));
    return 2 * Math.max(1, up(half));
  }

  private boolean fitsOneHost() {
    return share().isWithinLimits() && hostCores() <= MAX_HOST_CORES;
  }

  private List<String> keys(Chain chain) {
    List<String> keys = new ArrayList<>(chain.keys());
    if (chain.measuresLatency()) {
      keys.addAll(target());
    }
    return keys;
  }

  /// The key for `--p99-ms`, if it is given.
  private List<String> target() {
    Double ms = asked.p99Ms;
    return ms == null
        ? List.of()
        : List.of(
            "%s=%sms"
                .formatted(
                    LatencyTarget.KEY,
                    BigDecimal.valueOf(ms)
                        .setScale(4, RoundingMode.HALF_UP)
                        .stripTrailingZeros()
                        .toPlainString()));
  }

  /// The commands that start all processes themselves.
  List<String> onOneHost() {
    List<String> commands = new ArrayList<>();
    if (hasChain() && fitsOneHost()) {
      List<String> keys =
          new ArrayList<>(
              List.of("brokers=" + Math.min(LoadedChain.MAX_BROKERS, share().brokers())));
      keys.addAll(keys(share()));
      List<String> files = new ArrayList<>(file("--config", asked.config));
      files.addAll(file("--bridge-config", asked.bridgeConfig));
      commands.add(command("chain", keys, files));
    }
    int left = plan.relays.replicas.left();
    addRelay(commands, PAIRING, "rate", load().given().of(Work.PAIRINGS) / left, MAX_RATE);
    addRelay(commands, "idle-pairs", "links", load().given().pairs() / left, MAX_LINKS);
    addRelay(commands, "waiting-links", "links", load().given().waitingLinks(), MAX_LINKS);
    return commands;
  }

  private void addRelay(List<String> commands, String name, String key, double amount, int max) {
    if (amount > 0) {
      String note = up(amount) > max ? "   # its limit, of " + Amounts.whole(amount) : "";
      List<String> keys = new ArrayList<>(List.of(key + "=" + Math.min(max, up(amount))));
      if (name.equals(PAIRING)) {
        keys.addAll(target());
      }
      commands.add(command(name, keys, file("--config", asked.config)) + note);
    }
  }

  /// The test service, and the load of one cluster. Empty if the question has no traffic.
  List<String> inDeployment() {
    int clusters = Math.max(1, load().fleet().clusters());
    double brokers = load().hasFleet() ? load().fleet().pods() : TrafficKind.MANY_BROKERS;
    Chain chain = Chain.of(load(), brokers, 1.0 / clusters);
    return hasChain() && chain.isWithinLimits()
        ? List.of(
            "beacon load --serve SERVICE_HOST:PORT",
            command("chain", keys(chain), List.of("--broker", "BROKER_HOST:PORT")))
        : List.of();
  }

  /// A pipe cannot be read again.
  private static List<String> file(String option, @Nullable Path file) {
    return file != null && Files.isRegularFile(file) ? List.of(option + "=" + file) : List.of();
  }

  private static String command(String scenario, List<String> keys, List<String> options) {
    List<String> words = new ArrayList<>(List.of("beacon", "load", scenario));
    keys.forEach(key -> words.addAll(List.of("--set", key)));
    words.addAll(options);
    return ToolCommand.forShell(words);
  }

  Section section() {
    List<Block> blocks = new ArrayList<>();
    if (!onOneHost().isEmpty()) {
      blocks.add(paragraph(describeOneHost()));
      blocks.add(Block.code("sh", onOneHost()));
      blocks.add(
          paragraph(
              "The exit code is 0 if the whole load has passed. One host shows nothing about your"
                  + " network, open connections or a recovery."));
    }
    if (hasChain()) {
      String intro = fitsOneHost() ? "" : "One host cannot run this traffic. ";
      if (inDeployment().isEmpty()) {
        blocks.add(paragraph(intro + "Divide it among more clusters, and ask again."));
      } else {
        blocks.add(
            paragraph(
                intro
                    + "To check a deployment, let its bridges serve the test service of the first"
                    + " command. Then run the second in each cluster at the same time, with one"
                    + " --broker for each broker."));
        blocks.add(Block.code("sh", inDeployment()));
      }
    }
    blocks.add(paragraph(describeTarget()));
    return new Section("Check this answer", blocks);
  }

  private String describeTarget() {
    boolean hasLatency =
        (hasChain() && share().measuresLatency()) || load().given().of(Work.PAIRINGS) > 0;
    if (!hasLatency) {
      return "This load has no requests, so its check does not judge latency.";
    }
    Double ms = asked.p99Ms;
    return "The plan does not predict latency. "
        + (ms == null
            ? "To let the check judge it, add a target such as --p99-ms 50."
            : "The check fails unless 99 %% of its latencies are at most %s."
                .formatted(Times.format(Times.MS.toUs(ms))));
  }

  private String describeOneHost() {
    if (!hasChain() || !fitsOneHost()) {
      return "Run this on a node like the planned ones. It sends the share of one replica.";
    }
    return "Run this on a host like the planned nodes, with %s or more. It starts a relay, a bridge and brokers, and sends %s.%s"
        .formatted(
            count((double) hostCores(), "core"),
            !load().hasFleet()
                ? "the share of one replica"
                : load().fleet().busyBridges() > 1 ? "the share of one bridge" : "the whole load",
            share().brokers() > LoadedChain.MAX_BROKERS
                ? " It can start only %s of the %s."
                    .formatted(
                        Amounts.whole(LoadedChain.MAX_BROKERS),
                        count((double) share().brokers(), "broker"))
                : "");
  }
}
