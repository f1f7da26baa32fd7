package org.beaconrelay.app.options;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.beaconrelay.app.values.BadValueException;
import org.jspecify.annotations.Nullable;

/// The texts that were given for a command's options. A flag overrides the environment, and the
/// environment overrides the file of `--config`.
///
/// **Thread:** any. It never changes.
public final class OptionValues {
  final OptionSet options;

  /// The settings from flags and variables.
  final Map<Option<?>, Setting> given;

  /// The settings from the file, also if they are overridden.
  final Map<Option<?>, Setting> lines;

  private final Map<String, String> environment;

  private OptionValues(
      OptionSet options,
      Map<Option<?>, Setting> given,
      Map<Option<?>, Setting> lines,
      Map<String, String> environment) {
    this.options = options;
    this.given = Map.copyOf(given);
    this.lines = Map.copyOf(lines);
    this.environment = Map.copyOf(environment);
  }

  /// The values of the command line and the environment, still without a file.
  static OptionValues of(
      OptionSet options,
      Map<Option<?>, String> flags,
      Map<String, String> environment,
      Problems problems) {
    Map<Option<?>, Setting> given = Variables.read(options, environment, problems);
    flags.forEach(
        (option, text) -> given.put(option, new Setting(text, "flag", "flag " + option.flag())));
    return new OptionValues(options, given, Map.of(), environment);
  }

  /// A copy with these flags and variables, and the lines of this text.
  ///
  /// @param file only for messages
  OptionValues withFile(Path file, String text, Problems problems) {
    return withLines(PropertiesFile.parse(options, file, text, problems));
  }

  OptionValues withLines(Map<Option<?>, Setting> next) {
    return new OptionValues(options, given, next, environment);
  }

  @Nullable Setting setting(Option<?> option) {
    return given.getOrDefault(option, lines.get(option));
  }

  /// All variables of the environment, such as HTTPS_PROXY.
  public Map<String, String> environment() {
    return environment;
  }

  public boolean isGiven(Option<?> option) {
    return setting(option) != null;
  }

  /// Whether a flag or a variable gives the option, so that its line in the file has no effect.
  public boolean isOverridden(Option<?> option) {
    return given.containsKey(option);
  }

  /// The value as it was given, which can be a secret; empty if there is none.
  public String text(Option<?> option) {
    Setting setting = setting(option);
    return setting == null ? "" : setting.text();
  }

  /// Whether the value is from the command line, which every user of the host can read.
  public boolean isFlag(Option<?> option) {
    Setting setting = given.get(option);
    return setting != null && setting.origin().equals("flag");
  }

  /// The given value, for code that leaves its problems to an [OptionReader].
  ///
  /// @return null if there is none, or it is bad
  public <T> @Nullable T find(Option<T> option) {
    try {
      return isGiven(option) ? option.type().parse(text(option)) : null;
    } catch (BadValueException _) {
      return null;
    }
  }

  /// Like [#find], or else the fixed default.
  public <T> T get(Option<T> option) {
    return option.orDefault(find(option));
  }

  /// Like [#find], or else another default.
  public <T> T get(Option<T> option, T byDefault) {
    return Objects.requireNonNullElse(find(option), byDefault);
  }
}
