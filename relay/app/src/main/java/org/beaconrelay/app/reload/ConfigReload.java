package org.beaconrelay.app.reload;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.beaconrelay.app.options.ConfigFile;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.RoleConfig;
import org.beaconrelay.app.reload.Reloadable.Preparation;
import org.beaconrelay.app.supervisor.Reloader;
import org.beaconrelay.app.terminal.KeyValueLine;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.base.threads.Change;
import org.jspecify.annotations.Nullable;

/// The reload of `--config`. It parses the file as a start does, prepares all parts that differ,
/// and then commits all. So a mistake anywhere in the file changes nothing.
///
/// Each user of the host can read the status. So a refusal names options, and only the log quotes
/// their values.
///
/// **Thread:** confined to one, except for [#config] and [#values].
public final class ConfigReload<C extends RoleConfig> implements Reloader.Options {
  /// A file that was not applied.
  private record Refusal(ConfigFile file, BadValueException why) {}

  private record InUse<C>(ConfigFile file, C config) {}

  private final String role;
  private final Reloadable<C> process;
  private final Change.FollowUp onApplied;
  private final Terminal terminal;

  private volatile InUse<C> inUse;

  /// The last one, so that the status keeps its cause until the file changes.
  private @Nullable Refusal refusal;

  /// @param config the configuration of the start, from `file`
  /// @param onApplied runs first after each commit, and at a reload that changes nothing
  public ConfigReload(
      String role,
      ConfigFile file,
      C config,
      Reloadable<C> process,
      Change.FollowUp onApplied,
      Terminal terminal) {
    this.role = role;
    this.inUse = new InUse<>(file, config);
    this.process = process;
    this.onApplied = onApplied;
    this.terminal = terminal;
  }

  /// The configuration that the process runs with.
  public C config() {
    return inUse.config;
  }

  /// The texts of [#config].
  public OptionValues values() {
    return inUse.file.values();
  }

  @Override
  public Path file() {
    return inUse.file.path();
  }

  @Override
  public void requireApplied() throws BadValueException {
    ConfigFile next = inUse.file.with(read().values());
    List<Option<?>> changed = changes(next);
    if (changed.isEmpty()) {
      requireNotOverridden(next);
      return;
    }
    if (refusal != null && refusal.file().differences(next).isEmpty()) {
      throw refusal.why();
    }
    throw notApplied("it changes %s. Reload the %s".formatted(quoted(changed), role));
  }

  @Override
  public List<String> apply(Predicate<Runnable> gate) throws BadValueException {
    OptionReader in = read();
    ConfigFile file = inUse.file.with(in.values());
    List<Option<?>> changed = changes(file);
    refusal = null;
    try (Change change = new Change()) {
      change.afterCommit(onApplied);
      if (changed.isEmpty()) {
        inUse = new InUse<>(file, config()); // an overridden line may have changed
        return change.followUp(); // work that the last reload has left undone must not pass now
      }
      C next = process.parse(in);
      List<Preparation> steps = process.check(config(), next, in);
      requireNoProblems(in, changed);
      prepare(steps, change);
      change.onCommit(() -> terminal.logLevel().set(next.logLevel()));
      change.onCommit(() -> inUse = new InUse<>(file, next));
      if (!gate.test(change::commit)) {
        throw notApplied("this process stops, or another one takes over");
      }
      in.warnings().forEach(terminal::warn);
      List<String> undone = change.followUp();
      String names = changed.stream().map(Option::key).collect(Collectors.joining(","));
      terminal.announce(new KeyValueLine("reload").add("changed", names));
      return undone;
    } catch (BadValueException e) {
      refusal = new Refusal(file, e);
      throw e;
    }
  }

  @Override
  public void requireNotOverridden() throws BadValueException {
    requireNotOverridden(inUse.file);
  }

  private void requireNotOverridden(ConfigFile file) throws BadValueException {
    String changes =
        file.overriddenChanges().entrySet().stream()
            .map(
                each ->
                    "\"%s\", which %s overrides".formatted(each.getKey().key(), each.getValue()))
            .collect(Collectors.joining(", and "));
    if (!changes.isEmpty()) {
      throw new BadValueException(
          Quoted.line(
              ("%s is not applied in full: it changes %s. The override also counts after a"
                      + " restart. To change the value, change the override, and restart the %s")
                  .formatted(file(), changes, role)));
    }
  }

  private OptionReader read() throws BadValueException {
    try {
      OptionReader next = inUse.file.read();
      process.requireWhole(values(), next.values());
      return next;
    } catch (BadValueException e) {
      throw notApplied(e.advice());
    }
  }

  /// @throws BadValueException if one of them needs a restart
  private List<Option<?>> changes(ConfigFile next) throws BadValueException {
    List<Option<?>> changed = inUse.file.differences(next);
    List<Option<?>> fixed = new ArrayList<>(changed);
    fixed.removeAll(OptionReader.reloadableBy(process::parse));
    if (!fixed.isEmpty()) {
      throw notApplied(
          "it changes %s, which a reload cannot do. Restart the %s".formatted(quoted(fixed), role));
    }
    return changed;
  }

  private void requireNoProblems(Findings findings, List<Option<?>> changed)
      throws BadValueException {
    if (!findings.problems().isEmpty()) {
      findings.problems().lines().forEach(terminal::complain);
      List<Option<?>> faulty = findings.faulty().isEmpty() ? changed : findings.faulty();
      throw notApplied(
          "it has errors in %s, which the log and --check-config show".formatted(quoted(faulty)));
    }
  }

  private void prepare(List<Preparation> steps, Change change) throws BadValueException {
    try {
      for (Preparation step : steps) {
        step.prepare(change);
      }
    } catch (IOException e) {
      throw notApplied(String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw notApplied("the reload was interrupted");
    }
  }

  private static String quoted(List<Option<?>> options) {
    return options.stream()
        .map(option -> '"' + option.key() + '"')
        .collect(Collectors.joining(", "));
  }

  private BadValueException notApplied(String why) {
    return new BadValueException(Quoted.line(file() + " is not applied: " + why));
  }
}
