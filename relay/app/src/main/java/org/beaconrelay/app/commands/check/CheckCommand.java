package org.beaconrelay.app.commands.check;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.beaconrelay.app.commands.broker.CheckedBroker;
import org.beaconrelay.app.options.CheckOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionFlags;
import org.beaconrelay.app.options.OptionHelp;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Subcommand;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.version.BuildInfo;
import org.beaconrelay.endpoint.check.CheckReport;
import org.beaconrelay.endpoint.check.CheckReport.Reach;
import org.beaconrelay.endpoint.check.CheckReport.Section;
import org.beaconrelay.endpoint.check.CheckReport.TrustRoot;
import org.beaconrelay.endpoint.check.Line;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.endpoint.check.PathCheck;
import org.beaconrelay.endpoint.check.PathHop;
import org.beaconrelay.protocol.Role;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParseResult;

/// `beacon check`: tests each hop from a broker to the service, and prints the roots of trust.
public final class CheckCommand implements Subcommand {
  private final PackagedFiles packaged;

  public CheckCommand() {
    this(OptionSet.PACKAGED_FOLDER);
  }

  /// @param folder has the configuration files of the packages
  CheckCommand(Path folder) {
    this.packaged = new PackagedFiles(folder);
  }

  @Override
  public CommandSpec spec() {
    CommandSpec spec = CommandSpec.wrapWithoutInspection(this).name("check");
    OptionFlags.addTo(spec, CheckOptions.ALL);
    List<Option<?>> explained = new ArrayList<>(CheckOptions.OWN);
    explained.add(OptionSet.CONFIG);
    spec.usageMessage()
        .header("Test each hop from a broker to the service.")
        .description(
            "Takes the options, variables and file of 'beacon broker', and prints a line for",
            "each hop, with what to change if it fails. Then it prints the roots of trust. It",
            "listens nowhere, writes no file, and does not use up an invitation.",
            "With the options of 'beacon bridge', it tests the relays and the services.",
            "Without options, it reads broker.conf or else bridge.conf in /etc/beacon.")
        .footer(
            "  beacon check --config /etc/beacon/broker.conf",
            "  beacon check --identity /var/lib/beacon-broker --tls-name vault.example.com")
        .exitCodeList(
            UsageMessageSpec.keyValuesMap(
                "0:no line has failed",
                "64:wrong command line",
                "69:a hop has failed",
                "78:wrong configuration, or no valid certificate",
                "1:any other error"))
        .sectionMap()
        .put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, new OptionHelp(explained));
    return spec;
  }

  @Override
  public int run(ParseResult arguments, Terminal terminal) {
    OptionReader in = OptionFlags.read(CheckOptions.ALL, arguments, terminal.environment());
    List<Path> files = packaged.meantBy(in);
    if (!files.isEmpty()) {
      Map<String, String> environment = new HashMap<>(terminal.environment());
      environment.put(OptionSet.CONFIG.variable(), files.getFirst().toString());
      in = OptionFlags.read(CheckOptions.ALL, arguments, environment);
    }
    boolean isJson = in.get(CheckOptions.JSON);
    boolean hasNoEndpoint =
        files.isEmpty()
            && PackagedFiles.selectsNothing(in.values())
            && !in.isGiven(CheckOptions.AS)
            && in.problems().isEmpty();
    CheckConclusion conclusion =
        hasNoEndpoint ? new CheckConclusion(withoutEndpoint(), null, null) : check(in, files);
    if (isJson) {
      CheckOutput.printJson(conclusion, terminal);
    } else {
      CheckOutput.printText(conclusion, terminal);
    }
    return exitCodeOf(conclusion.report());
  }

  private static CheckReport withoutEndpoint() {
    Line line =
        new Line(
            PathHop.CONFIGURATION,
            "",
            Status.FAIL,
            0,
            "no option and no file of the package describes a broker or a bridge",
            "Run the check beside one, or give it --config, or options such as --invite or --relay."
                + " On a relay's host, run `beacon status` and `beacon doctor`");
    return new CheckReport(
        List.of(new Section("this host", List.of(line))), List.of(), Reach.UNKNOWN);
  }

  /// @param files see [PackagedFiles#meantBy]
  private static CheckConclusion check(OptionReader in, List<Path> files) {
    Duration timeout = in.get(CheckOptions.TIMEOUT);
    boolean isOnlyConfiguration = in.get(OptionSet.CHECK_CONFIG);
    // Without the file, every required option would be reported as missing.
    boolean isUnreadable = !files.isEmpty() && !Files.isReadable(files.getFirst());
    CheckConfig.Subject subject = isUnreadable ? null : CheckConfig.read(in);
    List<Section> sections = new ArrayList<>(List.of(configuration(in, files)));
    Role role = CheckConfig.isOfBridge(in) ? Role.BRIDGE : Role.BROKER;
    if (subject == null || !in.problems().isEmpty() || isOnlyConfiguration) {
      return new CheckConclusion(new CheckReport(sections, List.of(), Reach.UNKNOWN), role, null);
    }
    CompletableFuture<Section> store =
        subject.store() == null ? null : subject.store().start(timeout);
    CheckReport path = PathCheck.run(subject.path(), timeout);
    sections.addAll(path.sections());
    if (store != null) {
      sections.add(store.join());
    }
    ProcessCheck.Result process = null;
    if (subject.process() != null) {
      boolean hasFailed = !path.reach().hasAll() && path.lines(Status.FAIL).findAny().isPresent();
      process = hasFailed ? ProcessCheck.Result.NOT_TESTED : subject.process().run(timeout);
      List<Line> lines = new ArrayList<>(List.of(process.line()));
      if (process.status() != null && process.status().traffic() != null) {
        lines.addAll(subject.answers().run(process.status().traffic().services()));
      }
      sections.add(new Section("running " + subject.process().role(), lines));
    }
    List<TrustRoot> roots = new ArrayList<>(path.roots());
    BuildInfo build = BuildInfo.read();
    roots.add(
        new TrustRoot(
            CheckReport.Kind.PROGRAM,
            BuildInfo.sha256(),
            "on this host: version %s, commit %s".formatted(build.version(), build.commit())));
    return new CheckConclusion(
        new CheckReport(
            UntestedServices.addTo(sections, subject.askedForHealth()), roots, path.reach()),
        role,
        process);
  }

  private static Section configuration(OptionReader in, List<Path> files) {
    List<Line> lines = new ArrayList<>();
    in.problems().lines().forEach(problem -> lines.add(line(Status.FAIL, problem)));
    in.warnings().stream()
        .filter(
            warning ->
                !warning.equals(CheckedBroker.ONLY_IN_MEMORY)) // harmful advice if it was used
        .forEach(warning -> lines.add(line(Status.WARN, warning)));
    if (lines.isEmpty()) {
      lines.add(line(Status.OK, "valid"));
    }
    if (!files.isEmpty()) {
      lines.addFirst(packageLine(files));
    }
    return new Section(CheckConfig.isOfBridge(in) ? "bridge" : "broker", lines);
  }

  private static Line packageLine(List<Path> files) {
    String result = "the options are from " + files.getFirst();
    if (!Files.isReadable(files.getFirst())) {
      return new Line(
          PathHop.CONFIGURATION, "", Status.FAIL, 0, result, "Run it as root, or give it options");
    }
    return line(
        Status.OK,
        files.size() == 1 ? result : result + ". For " + files.getLast() + ", add --as bridge");
  }

  private static Line line(Status status, String result) {
    return new Line(PathHop.CONFIGURATION, "", status, 0, result, "");
  }

  private static int exitCodeOf(CheckReport report) {
    List<PathHop> failed = report.lines(Status.FAIL).map(Line::hop).toList();
    if (failed.contains(PathHop.CONFIGURATION) || failed.contains(PathHop.CERTIFICATE)) {
      return ExitCode.CONFIGURATION;
    }
    return failed.isEmpty() ? ExitCode.OK : ExitCode.UNAVAILABLE;
  }
}
