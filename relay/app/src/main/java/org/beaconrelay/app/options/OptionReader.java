package org.beaconrelay.app.options;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The input of a function that parses a [RoleConfig]. A bad value counts as not given, and becomes
/// a problem. So one pass finds all problems.
public final class OptionReader extends Findings {
  private final Set<Option<?>> reloadable = new HashSet<>();
  private boolean isAtReload;

  OptionReader(OptionValues values, Problems problems) {
    super(values, problems);
  }

  /// A reader of the command line, the environment and the file of `--config`, which it loads.
  public static OptionReader load(
      OptionSet options, Map<Option<?>, String> flags, Map<String, String> environment) {
    Problems problems = new Problems();
    OptionValues given = OptionValues.of(options, flags, environment, problems);
    return new OptionReader(ConfigText.addTo(given, problems), problems);
  }

  /// The options that a parser reads [#atReload].
  public static Set<Option<?>> reloadableBy(Consumer<OptionReader> parser) {
    Problems ignored = new Problems();
    OptionReader empty =
        new OptionReader(OptionValues.of(new OptionSet(), Map.of(), Map.of(), ignored), ignored);
    parser.accept(empty);
    return empty.reloadable;
  }

  /// Parses a part of the record that a reload applies. All other options need a restart.
  ///
  /// @param part must read each of its options, even if none is given
  public <P> P atReload(Function<OptionReader, P> part) {
    isAtReload = true;
    P parsed = part.apply(this);
    isAtReload = false;
    return parsed;
  }

  private @Nullable String take(Option<?> option) {
    if (isAtReload) {
      reloadable.add(option);
    }
    if (option.isRequired()) {
      require(option);
    }
    Setting setting = setting(option);
    return setting == null ? null : setting.text();
  }

  /// @return null if no value was given, or a bad one
  public <T> @Nullable T find(Option<T> option) {
    return parse(option, take(option));
  }

  /// The value that was given, or the fixed default.
  public <T> T get(Option<T> option) {
    return option.orDefault(find(option));
  }

  /// @return empty if no values were given, or bad ones
  public <T> List<T> list(Option<List<T>> option) {
    return Objects.requireNonNullElse(find(option), List.of());
  }

  /// Leaves the meaning of a value to the check of the host.
  public <T> OnHost<T> onHost(Option<T> option) {
    return new OnHost<>(option, take(option));
  }
}
