package org.beaconrelay.perf.plan;

import static org.beaconrelay.perf.plan.QuestionOptions.require;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.perf.RelayConfiguration;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.beaconrelay.perf.results.Page;
import org.beaconrelay.perf.results.Section;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `beacon plan`: prints a deployment for a load, and its ceilings.
@Command(
    name = "beacon plan",
    description = {
      "Says which relays and bridges a load needs, up to which ceiling, and with which settings.",
      "",
      "The plan counts brokers, not pods. The chart installs two brokers in each cluster, and all"
          + " pods share them: 20 clusters of any size are 40 brokers. If each pod has a broker as"
          + " its sidecar, set --brokers to the pods of one cluster.",
      ""
    },
    sortOptions = false,
    abbreviateSynopsis = true,
    footer = {
      "",
      "Examples:",
      "  beacon plan --clusters 20 --requests-per-second 2000 --port-reuse --gbit-per-second 2",
      "  beacon plan --clusters 20 --brokers 250 --requests-per-second 500    # sidecars",
      "  beacon plan --calibrate --clusters 200 --requests-per-second 2000 --html plan.html"
    })
public final class PlanCommand extends ToolCommand {
  @Spec private @Nullable CommandSpec command;

  @Mixin private QuestionOptions asked = new QuestionOptions();

  @Parameters(
      paramLabel = "RESULT",
      description =
          "Files written by --out, or by beacon load --out. Default: the highest of the published"
              + " costs")
  private List<Path> files = List.of();

  @Option(
      names = "--calibrate",
      description =
          "Instead of RESULT: measures relay, bridge and broker on this host, for three minutes.")
  private boolean calibrate;

  @Option(
      names = "--check",
      paramLabel = "RESULT",
      description =
          "A result of beacon load chain or mixed that the estimate is not based on. Repeatable."
              + " The report says how far the prediction was off.")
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
      description = "Writes the report to this file, too, as a page.")
  private @Nullable Path page;

  @Option(names = "--json", description = "Prints the report as JSON.")
  private boolean json;

  static void main(String[] arguments) {
    System.exit(ToolCommand.run(new PlanCommand(), arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    RelayConfiguration relay = RelayConfiguration.read(asked.config);
    OptionValues bridge = RelayConfiguration.read(BridgeOptions.ALL, asked.bridgeConfig);
    asked.check();
    checkSources();
    List<MeasuredRun> others = new ArrayList<>();
    for (Path file : checks) {
      others.addAll(Source.read(file).runs());
    }
    List<Source> published = Source.published();
    Function<QuestionOptions, CapacityPlan.Question> questions =
        options -> options.question(relay.values(), bridge);
    List<Source> own = new ArrayList<>();
    if (calibrate) {
      // It refuses some questions, which must not cost a measurement.
      CapacityPlan.of(questions.apply(asked), Costs.of(own, published));
      own.add(calibrate(relay, others));
    }
    for (Path file : files) {
      own.add(Source.read(file));
    }
    print(
        PlanReport.of(
            commandLine(),
            LocalDate.now(ZoneOffset.UTC),
            asked,
            questions,
            new Evidence(own, published),
            others));
    return 0;
  }

  /// Finds mistakes before the measurement, and not after it.
  private void checkSources() {
    require(
        !calibrate || files.isEmpty(),
        "either add --calibrate, or name results of beacon load --out");
    require(
        randomChecks >= 0 && (calibrate || (randomChecks == 0 && out == null)),
        "--checks is 0 or more. It needs --calibrate, and so does --out");
    requireOutputs(out, page);
  }

  /// @param others gets the random loads
  private Source calibrate(RelayConfiguration relay, List<MeasuredRun> others)
      throws IOException, InterruptedException {
    Map<String, String> facts = MeasuredRuns.facts(commandLine());
    Calibration calibration = Calibration.measure(relay, randomChecks);
    others.addAll(calibration.checks);
    MeasuredRuns results = new MeasuredRuns(facts, calibration.runs);
    if (out != null) {
      results.write(out);
    }
    return new Source(
        out == null ? "--calibrate" : String.valueOf(out.getFileName()), results, false);
  }

  private void print(PlanReport report) throws IOException {
    List<Section> sections = report.sections();
    PrintWriter printed = Objects.requireNonNull(command).commandLine().getOut();
    printed.print(
        json
            ? PlanJson.of(report)
            : sections.stream().map(Section::toString).collect(Collectors.joining("\n")));
    printed.flush();
    if (page != null) {
      Files.writeString(page, Page.of("Capacity of Beacon Relay", sections));
    }
  }
}
