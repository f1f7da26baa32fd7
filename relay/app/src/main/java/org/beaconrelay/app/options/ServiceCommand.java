package org.beaconrelay.app.options;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Subcommand;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.net.HostNames;
import org.beaconrelay.server.TaskLimit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParseResult;

/// A command that runs until SIGTERM or SIGINT, and takes its options from the command line, the
/// environment and a file. It has no annotations, because reflection would slow down its start.
public abstract class ServiceCommand<C extends RoleConfig> implements Subcommand {
  private static final List<String> SOURCES =
      List.of(
          "",
          "Each option can also be an environment variable (BEACON_DRAIN_TIMEOUT=1m) or a",
          "line in the file of --config (drain-timeout=1m). Flags override the environment,",
          "and the environment overrides the file.",
          "Times: 500ms 10s 5m 1h 7d. Sizes: 64KiB 1.5GiB 20MB 100Mbit.");

  private static final String[] EXIT_CODES = {
    "0:stopped as requested",
    "64:wrong command line",
    "69:something is unavailable, such as a port in use, or splice",
    "78:wrong configuration; all errors are reported together",
    "1:any other error"
  };

  /// The properties that set the number of Netty's event loops and of carrier threads.
  private static final List<String> CORE_PROPERTIES =
      List.of("io.netty.availableProcessors", "jdk.virtualThreadScheduler.parallelism");

  private final String name;
  private final OptionSet options;

  protected ServiceCommand(String name, OptionSet options) {
    this.name = name;
    this.options = options;
  }

  /// Sets header and description of the help.
  ///
  /// @return examples
  protected abstract List<String> describe(UsageMessageSpec usage);

  /// See [RoleConfig].
  public abstract C parse(OptionReader in);

  /// Checks the host, and reads the files that the options name.
  ///
  /// @return null or not usable if `findings` has problems afterwards
  protected abstract @Nullable CheckedRole check(C config, Purpose purpose, Findings findings);

  /// The number of event loops, unless the limit on tasks is too low for it.
  protected int wantedEventLoops(C config) {
    return Runtime.getRuntime().availableProcessors();
  }

  /// Fits the thread pools to the limit on tasks. Call it before the first virtual thread or event
  /// loop is created.
  private void fitThreads(C config, Findings findings) {
    TaskLimit limit = TaskLimit.read();
    int cores = Runtime.getRuntime().availableProcessors();
    int usable = limit.usableOf(cores);
    if (usable < cores) {
      for (String property : CORE_PROPERTIES) {
        System.getProperties().putIfAbsent(property, String.valueOf(usable));
      }
    }
    int wanted = wantedEventLoops(config);
    if (limit.maxTasks() < TaskLimit.neededFor(wanted)) {
      findings.warn(
          "the limit of %d tasks (pids.max, TasksMax or ulimit -u) is too low for %d event loops, so the default is %d. Raise it to %d"
              .formatted(limit.maxTasks(), wanted, usable, TaskLimit.neededFor(wanted)));
    }
  }

  @Override
  public CommandSpec spec() {
    CommandSpec spec = CommandSpec.wrapWithoutInspection(this).name(name);
    OptionFlags.addTo(spec, options);
    UsageMessageSpec usage = spec.usageMessage();
    List<String> footer = new ArrayList<>(describe(usage));
    footer.addAll(SOURCES);
    usage
        .footer(footer.toArray(String[]::new))
        .exitCodeList(UsageMessageSpec.keyValuesMap(EXIT_CODES))
        .sectionMap()
        .put(
            UsageMessageSpec.SECTION_KEY_OPTION_LIST,
            new OptionHelp(options.all(), this::reloadable));
    return spec;
  }

  /// The options that a reload applies.
  public Set<Option<?>> reloadable() {
    return OptionReader.reloadableBy(this::parse);
  }

  @Override
  public int run(ParseResult arguments, Terminal terminal) {
    OptionReader in = OptionFlags.read(options, arguments, terminal.environment());
    ConfigFile file = ConfigFile.of(in.values());
    boolean checkOnly = in.get(OptionSet.CHECK_CONFIG);
    warnOfOverriddenLines(in.values(), in);
    C config = parse(in);

    Terminal log = checkOnly ? terminal : terminal.ofService(config.logLevel());
    fitThreads(config, in);
    HostNames.prepare(log);
    CheckedRole role = check(config, checkOnly ? Purpose.CHECK_CONFIG : Purpose.START, in);
    if (role == null || !in.problems().isEmpty()) {
      in.problems().lines().forEach(log::complain);
      return in.problems().exitCode();
    }
    in.warnings().forEach(log::warn);
    if (checkOnly) {
      log.announce(in.line());
      return ExitCode.OK;
    }
    return role.run(in, file, log);
  }

  private void warnOfOverriddenLines(OptionValues values, Findings findings) {
    for (Option<?> option : options.all()) {
      Setting given = values.given.get(option);
      if (given != null && values.lines.containsKey(option)) {
        findings.warn(
            "file %s key %s has no effect: %s overrides it"
                .formatted(values.text(OptionSet.CONFIG), option.key(), given.place()));
      }
    }
  }
}
