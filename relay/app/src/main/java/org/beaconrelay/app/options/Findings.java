package org.beaconrelay.app.options;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.KeyValueLine;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.base.pki.PkiException;
import org.jspecify.annotations.Nullable;

/// The notes of one pass over a configuration: its problems, its warnings, and its `config` line. A
/// message about an option says where its value was given.
public sealed class Findings permits OptionReader {
  /// Converts a value, such as a file name to the content of the file.
  public interface Reader<T, R> {
    R read(T value) throws BadValueException, PkiException;
  }

  private final OptionValues values;
  private final Problems problems;
  private final Set<Option<?>> faulty = new HashSet<>();
  private final Map<Option<?>, Setting> adopted = new HashMap<>();
  private final Map<Option<?>, Supplier<String>> shown = new HashMap<>();
  private final Set<Option<?>> derived = new HashSet<>();

  public Findings(OptionValues values) {
    this(values, new Problems());
  }

  Findings(OptionValues values, Problems problems) {
    this.values = values;
    this.problems = problems;
  }

  public OptionValues values() {
    return values;
  }

  public Problems problems() {
    return problems;
  }

  @Nullable Setting setting(Option<?> option) {
    return adopted.getOrDefault(option, values.setting(option));
  }

  public boolean isGiven(Option<?> option) {
    return setting(option) != null;
  }

  /// Takes the value of an option that was not given from elsewhere, such as from an invitation.
  ///
  /// @return null if the option was given, or the text is null or bad
  public <T> @Nullable T adopt(Option<T> option, @Nullable String text, String origin) {
    if (text == null || isGiven(option)) {
      return null;
    }
    Setting setting = new Setting(text, origin, origin + " " + option.key());
    adopted.put(option, setting);
    return parse(option, setting.text());
  }

  /// @return null if the text is null or bad
  <T> @Nullable T parse(Option<T> option, @Nullable String text) {
    T value = read(option, text, option.type()::parse);
    if (value != null) {
      shown.put(option, () -> option.type().format(value));
    }
    return value;
  }

  // ---- problems

  /// Converts the value of an option. A failure is a problem of that option.
  ///
  /// @return null if the value is null, or there is a problem with it
  public <T, R> @Nullable R read(Option<?> option, @Nullable T value, Reader<T, R> reader) {
    return read(option, setting(option), value, reader);
  }

  /// Like [#read], for one of several files of an option.
  public <R> @Nullable R readFile(Option<?> option, @Nullable Path file, Reader<Path, R> reader) {
    Setting setting = setting(option);
    return read(option, setting == null ? null : setting.with(String.valueOf(file)), file, reader);
  }

  private <T, R> @Nullable R read(
      Option<?> option, @Nullable Setting setting, @Nullable T value, Reader<T, R> reader) {
    try {
      return value == null ? null : reader.read(value);
    } catch (BadValueException | PkiException e) {
      add(
          option,
          new Setting.Label(option, Objects.requireNonNull(setting, option.key())),
          String.valueOf(e.getMessage()),
          ExitCode.CONFIGURATION);
      return null;
    }
  }

  /// Adds a problem with a value, if it was given.
  public void refuse(Option<?> option, String advice) {
    refuse(option, advice, ExitCode.CONFIGURATION);
  }

  /// Like [#refuse], for a valid value that needs something that this host does not have.
  public void refuseUnavailable(Option<?> option, String advice) {
    refuse(option, advice, ExitCode.UNAVAILABLE);
  }

  private void refuse(Option<?> option, String advice, int exitCode) {
    Setting setting = setting(option);
    if (setting != null) {
      add(option, new Setting.Label(option, setting), advice, exitCode);
    }
  }

  private void add(Option<?> option, Object place, String advice, int exitCode) {
    faulty.add(option);
    problems.add(values.options.position(option), place, advice, exitCode);
  }

  /// Adds a problem with an option that is not given.
  public void miss(Option<?> option, String place, String advice) {
    add(option, place, advice, ExitCode.CONFIGURATION);
  }

  /// Adds a problem if an option is not given.
  public void require(Option<?> option) {
    if (!isGiven(option)) {
      miss(option, option.flag() + " is missing", "add " + option.usage());
    }
  }

  /// Adds a problem if one of two options is given without the other.
  public void requireTogether(Option<?> one, Option<?> other) {
    if (isGiven(one) != isGiven(other)) {
      Option<?> missing = isGiven(one) ? other : one;
      refuse(isGiven(one) ? one : other, "needs %s too".formatted(missing.usage()));
    }
  }

  /// The options that the [#problems] are about.
  public List<Option<?>> faulty() {
    return values.options.all().stream().filter(faulty::contains).toList();
  }

  public void warn(String warning) {
    problems.warn(warning);
  }

  public List<String> warnings() {
    return problems.warnings();
  }

  // ---- the config line

  /// The given value, or else a default that depends on the host.
  public <T> T orDerived(Option<T> option, @Nullable T given, T derivedDefault) {
    if (given != null) {
      return given;
    }
    derived.add(option);
    shown.put(option, () -> option.type().format(derivedDefault));
    return derivedDefault;
  }

  /// Sets the text of an option in the [#line], if that differs from its value.
  public void show(Option<?> option, String text) {
    shown.put(option, () -> text);
  }

  /// The `config` line: every value in effect, with its origin unless it is a fixed default.
  public String line() {
    KeyValueLine line = new KeyValueLine("config");
    for (Option<?> option : values.options.own()) {
      Supplier<String> text =
          shown.getOrDefault(option, () -> option.defaultText().replace("`", ""));
      line.add(option.key(), text.get(), origin(option));
    }
    if (isGiven(OptionSet.CONFIG)) {
      line.add(OptionSet.CONFIG.key(), values.text(OptionSet.CONFIG), origin(OptionSet.CONFIG));
    }
    return line.toString();
  }

  private String origin(Option<?> option) {
    Setting setting = setting(option);
    if (setting != null) {
      return "(" + setting.origin() + ")";
    }
    return derived.contains(option) ? "(derived)" : "";
  }
}
