package org.beaconrelay.perf.plan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.beaconrelay.app.doctor.Host;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.RelayConfiguration;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.load.Scenario;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `beacon plan`: prints how many replicas a load needs.
@Command(
    name = "beacon plan",
    description = "Prints how many replicas a load needs, from measurements on such a node.",
    sortOptions = false,
    footer = {
      "",
      "Example:",
      "  beacon plan --calibrate --clusters 200 --requests-per-second 2000 --html plan.html"
    })
public final class PlanCommand extends ToolCommand {
  private static final double MIN_AMOUNT = 1e-4;
  private static final double MAX_AMOUNT = 1e8;

  @Parameters(paramLabel = "RESULT", description = "Files written by beacon load --out.")
  private List<Path> files = List.of();

  @Option(
      names = "--calibrate",
      description = "Instead of RESULT: measures a relay on this host, for six minutes.")
  private boolean calibrate;

  @Option(names = "--config", paramLabel = "FILE", description = "The configuration of your relay.")
  private @Nullable Path config;

  @Option(names = "--clusters", paramLabel = "N", description = "Clusters with brokers.")
  private int clusters;

  @Option(
      names = "--pods",
      paramLabel = "N",
      description = "Pods with a broker in each cluster. Default: 2")
  private int pods = 2;

  @Option(
      names = "--bridges",
      paramLabel = "N",
      description = "Bridges that the brokers use. Default: 2")
  private int bridges = 2;

  @Option(
      names = "--requests-per-second",
      paramLabel = "N",
      description = "Requests of all clusters together.")
  private double requests;

  @Option(
      names = "--request-kib",
      paramLabel = "N",
      description = "Size of a request with its answer. Default: 8")
  private double requestKib = 8;

  @Option(
      names = "--round-trip-ms",
      paramLabel = "N",
      description = "Round trip between a bridge and a relay. Default: 20")
  private double roundTripMs = 20;

  @Option(
      names = "--crossing",
      paramLabel = "PERCENT",
      description =
          "Share of pairs whose ends are at different replicas: 0 if bridges dial each replica."
              + " Default: as behind a load balancer")
  private @Nullable Double crossing;

  @Option(names = "--pairs", paramLabel = "N", description = "Pairs that are open at once.")
  private double pairs;

  @Option(
      names = "--waiting",
      paramLabel = "N",
      description = "Links that wait for a counterpart. A bridge waits at each replica.")
  private double waiting;

  @Option(names = "--pairings-per-second", paramLabel = "N", description = "New pairs.")
  private double pairings;

  @Option(
      names = "--messages-per-second",
      paramLabel = "N",
      description = "Small messages of all pairs.")
  private double messages;

  @Option(
      names = "--gbit-per-second",
      paramLabel = "N",
      description = "Bulk data of all pairs, both directions together.")
  private double gbit;

  @Option(
      names = "--cores",
      paramLabel = "N",
      description = "Cores of a node. Default: those of this host")
  private int cores = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--memory-mib",
      paramLabel = "N",
      description = "Memory of a node. Default: that of this host")
  private @Nullable Long memoryMib;

  @Option(
      names = "--headroom",
      paramLabel = "PERCENT",
      defaultValue = "30",
      description = "Share of cores and memory that stays free. Default: 30")
  private int headroom;

  @Option(
      names = "--check",
      paramLabel = "RESULT",
      description =
          "A result with load=mixed that the estimate is not based on. Repeatable. The"
              + " report says how far the prediction was off.")
  private List<Path> checks = List.of();

  @Option(
      names = "--checks",
      paramLabel = "N",
      description = "With --calibrate: also measures so many random loads, and compares.")
  private int randomChecks;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description =
          "With --calibrate: writes the measurements to this file, as a RESULT for other"
              + " questions.")
  private @Nullable Path out;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "Writes the report to this file, too, as a page with plots.")
  private @Nullable Path page;

  static void main(String[] arguments) {
    System.exit(ToolCommand.run(new PlanCommand(), arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Workload workload = workload();
    RelayConfiguration relay = RelayConfiguration.read(config);
    CapacityPlan.Node node = node(relay);
    checkSources();
    List<MeasuredRun> others = read(checks);
    MeasuredRuns basis;
    if (calibrate) {
      Map<String, String> facts = MeasuredRuns.facts(commandLine());
      Calibration calibration = Calibration.measure(relay, randomChecks);
      basis = new MeasuredRuns(facts, calibration.runs());
      others.addAll(calibration.checks());
      if (out != null) {
        basis.write(out);
      }
    } else {
      basis = new MeasuredRuns(MeasuredRuns.read(files.getFirst()).facts(), read(files));
    }
    Duration roundTrip = Duration.ofNanos((long) (roundTripMs * 1e6));
    report(
        new PlanText(plan(workload, node, basis.runs()), basis.runs(), relay, roundTrip),
        others,
        basis.facts());
    return 0;
  }

  private Workload workload() {
    if (DoubleStream.of(
            pairs, waiting, pairings, messages, gbit, clusters, requests, requestKib, roundTripMs)
        .anyMatch(amount -> amount != 0 && !(amount >= MIN_AMOUNT && amount <= MAX_AMOUNT))) {
      throw new IllegalArgumentException(
          "each part of the load is 0, or a number from 0.0001 to 100 million");
    }
    if (pods < 1 || bridges < 1 || (crossing != null && !(crossing >= 0 && crossing <= 100))) {
      throw new IllegalArgumentException(
          "--pods and --bridges are 1 or more, and --crossing 0 to 100 percent");
    }
    if (requests > 0 && clusters == 0) {
      throw new IllegalArgumentException("--requests-per-second needs --clusters");
    }
    Workload workload =
        new Workload(
            new Demand(
                Map.of(
                    Scenario.Kind.IDLE, pairs,
                    Scenario.Kind.WAITING, waiting,
                    Scenario.Kind.PAIRING, pairings,
                    Scenario.Kind.MESSAGES, messages,
                    Scenario.Kind.BULK, gbit)),
            clusters == 0
                ? Fleet.NONE
                : new Fleet(clusters, pods, bridges, requests, requestKib * (1 << 10)),
            crossing == null ? OptionalDouble.empty() : OptionalDouble.of(crossing / 100));
    if (workload.total(1).parts().isEmpty()) {
      throw new IllegalArgumentException(
          "name the load to plan for, such as --clusters 50 --requests-per-second 1000");
    }
    return workload;
  }

  private CapacityPlan.Node node(RelayConfiguration relay) {
    if (headroom < 0 || headroom > 90 || cores < 1 || (memoryMib != null && memoryMib < 1)) {
      throw new IllegalArgumentException(
          "--headroom is 0 to 90 percent, and --cores and --memory-mib 1 or more");
    }
    long bytes =
        memoryMib == null
            ? Host.read().limits().memoryBytes()
            : (long) (memoryMib * Figure.BYTES_PER_MIB);
    return CapacityPlan.Node.of(cores, bytes, headroom / 100.0, relay.values());
  }

  /// Finds mistakes before the measurement, and not after it.
  private void checkSources() {
    if (calibrate != files.isEmpty()) {
      throw new IllegalArgumentException(
          "either add --calibrate, or name results of beacon load --out");
    }
    if (randomChecks < 0 || (!calibrate && (randomChecks > 0 || out != null))) {
      throw new IllegalArgumentException(
          "--checks is 0 or more. It needs --calibrate, and so does --out");
    }
    Stream.of(out, page).filter(Objects::nonNull).forEach(ToolCommand::requireWritable);
  }

  private static List<MeasuredRun> read(List<Path> files) throws IOException {
    List<MeasuredRun> runs = new ArrayList<>();
    for (Path file : files) {
      for (MeasuredRun run : MeasuredRuns.read(file).runs()) {
        if (run.carriedAll()) {
          runs.add(run);
        } else {
          Progress.say(
              "%s: a run does not count, because part of its load was rejected or left out."
                  .formatted(file));
        }
      }
    }
    return runs;
  }

  private static CapacityPlan plan(
      Workload workload, CapacityPlan.Node node, List<MeasuredRun> runs) {
    Costs costs = Costs.of(runs);
    for (Scenario.Kind kind : workload.total(1).parts().keySet()) {
      if (costs.of(kind).isEmpty()) {
        throw new IllegalArgumentException(
            "%s: not measured. Run beacon load with a scenario that has load=%s"
                .formatted(Amounts.label(kind), kind));
      }
    }
    double processMib = runs.stream().mapToDouble(run -> run.figure(Figure.MEMORY)).max().orElse(0);
    return new CapacityPlan(workload, 1, costs, processMib * Figure.BYTES_PER_MIB, node);
  }

  private void report(PlanText text, List<MeasuredRun> others, Map<String, String> facts)
      throws IOException {
    List<MeasuredRun> mixed = others.stream().filter(Checks::isMixed).toList();
    List<Section> further =
        Latency.of(text.runs())
            .filter(_ -> !mixed.isEmpty())
            .map(latency -> new Checks(mixed, text.plan().costs(), latency).section())
            .stream()
            .toList();
    List<Section> all = new ArrayList<>(List.of(text.question(), text.answer()));
    all.addAll(text.details());
    all.addAll(further);
    System.out.print(all.stream().map(Section::toString).collect(Collectors.joining("\n")));
    if (page != null) {
      Files.writeString(page, new PlanPage(text).toHtml(further, facts));
    }
  }
}
