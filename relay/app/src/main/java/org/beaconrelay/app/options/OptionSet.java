package org.beaconrelay.app.options;

import static org.beaconrelay.app.options.Option.Data.ADDS_DATA;
import static org.beaconrelay.app.options.Option.Data.NOT_FOR_RELAYS;
import static org.beaconrelay.app.options.Option.Data.NO_DATA;
import static org.beaconrelay.app.options.OptionGroup.CONFIGURATION;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.beaconrelay.app.terminal.LogLevel;
import org.beaconrelay.app.values.ValueType;
import org.jspecify.annotations.Nullable;

/// The options of a command, in the order in which they are listed. It is complete when the class
/// that declares the options is initialized.
public final class OptionSet {
  /// An option that still lacks its help.
  record Declaration<T>(
      OptionSet set,
      OptionGroup group,
      String key,
      ValueType<T> type,
      @Nullable T defaultValue,
      String defaultText,
      Option.Data data) {

    /// Each option of a relay needs this.
    Declaration<T> data(Option.Data kind) {
      return new Declaration<>(set, group, key, type, defaultValue, defaultText, kind);
    }

    /// Adds the option to its set.
    ///
    /// @param sentences backticks enclose what users type
    Option<T> help(String sentences) {
      Option<T> option = new Option<>(group, key, type, defaultValue, defaultText, data, sentences);
      set.own.add(option);
      return option;
    }
  }

  private static final OptionSet OF_ALL_SERVICES = new OptionSet();

  public static final Option<LogLevel> LOG_LEVEL =
      OF_ALL_SERVICES
          .add(
              CONFIGURATION,
              "log-level",
              ValueType.oneOf(List.of(LogLevel.values())),
              LogLevel.INFO)
          .data(NO_DATA)
          .help("Least severe level to write to standard error.");

  /// Where the packages keep the files for [#CONFIG].
  public static final Path PACKAGED_FOLDER = Path.of("/etc/beacon");

  public static final Option<Path> CONFIG =
      OF_ALL_SERVICES
          .add(CONFIGURATION, "config", ValueType.FILE)
          .data(ADDS_DATA)
          .help("Properties file (UTF-8) with options, such as `drain-timeout=1m`.");

  public static final Option<Boolean> CHECK_CONFIG =
      OF_ALL_SERVICES
          .add(CONFIGURATION, "check-config", ValueType.SWITCH, false)
          .data(NO_DATA)
          .help("Check the configuration, print the result, and exit.");

  private final List<Option<?>> own = new ArrayList<>();

  OptionSet(OptionSet... included) {
    for (OptionSet set : included) {
      include(set);
    }
  }

  final void include(OptionSet set) {
    set.own.stream().filter(option -> !own.contains(option)).forEach(own::add);
  }

  <T> Declaration<T> add(OptionGroup group, String key, ValueType<T> type, T defaultValue) {
    String defaultText = "`" + type.format(defaultValue) + "`";
    return new Declaration<>(this, group, key, type, defaultValue, defaultText, NOT_FOR_RELAYS);
  }

  /// Adds an option without a default.
  <T> Declaration<T> add(OptionGroup group, String key, ValueType<T> type) {
    return addDerived(group, key, type, "none");
  }

  /// Adds an option whose default depends on something else.
  <T> Declaration<T> addDerived(
      OptionGroup group, String key, ValueType<T> type, String defaultText) {
    return new Declaration<>(this, group, key, type, null, defaultText, NOT_FOR_RELAYS);
  }

  <T> Declaration<T> addRequired(OptionGroup group, String key, ValueType<T> type) {
    return addDerived(group, key, type, Option.REQUIRED);
  }

  /// All options except `--config` and `--check-config`.
  public List<Option<?>> own() {
    List<Option<?>> values = new ArrayList<>(own);
    values.add(LOG_LEVEL);
    return values;
  }

  /// All options, including `--config` and `--check-config`.
  public List<Option<?>> all() {
    List<Option<?>> all = new ArrayList<>(own);
    all.addAll(OF_ALL_SERVICES.own);
    return all;
  }

  /// The index in [#all], or -1 for the options of all services.
  int position(Option<?> option) {
    return own.indexOf(option);
  }

  /// Finds an option by one of its names.
  @Nullable Option<?> find(Function<Option<?>, String> nameOf, String name) {
    for (Option<?> option : all()) {
      if (nameOf.apply(option).equals(name)) {
        return option;
      }
    }
    return null;
  }
}
