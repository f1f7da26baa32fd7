package org.beaconrelay.app.options;

import java.util.Locale;
import java.util.Objects;
import org.beaconrelay.app.values.ValueType;
import org.jspecify.annotations.Nullable;

/// An option of a command that runs as a service: a flag, an environment variable, or a line of the
/// file in `--config`. Its place in a [RoleConfig] says when a new value takes effect.
///
/// @param key its name in the file: `max-wait`
/// @param defaultValue null if the option has no fixed default
/// @param defaultText the default in the help and in docs/reference.md; backticks enclose a value
/// @param help a sentence; backticks enclose what users type
public record Option<T>(
    OptionGroup group,
    String key,
    ValueType<T> type,
    @Nullable T defaultValue,
    String defaultText,
    Data data,
    String help) {
  /// Whether the option gives a relay data that `beacon disclose` has to name. The content of a
  /// file also needs a row in `HeldData`.
  public enum Data {
    /// It chooses one of a few fixed values.
    NO_DATA,
    /// A name, an address, a file or a limit. The disclosure prints the value.
    ADDS_DATA,
    /// A private key. The disclosure says that the relay has one, and prints nothing of it.
    ADDS_KEY,
    /// Only bridges and brokers take it.
    NOT_FOR_RELAYS
  }

  static final String VARIABLE_PREFIX = "BEACON_";
  static final String REQUIRED = "required";

  public boolean isRequired() {
    return defaultText.equals(REQUIRED);
  }

  /// @param given null for the fixed default
  public T orDefault(@Nullable T given) {
    return given == null ? Objects.requireNonNull(defaultValue, key) : given;
  }

  /// The name on the command line: `--max-wait`.
  public String flag() {
    return "--" + key;
  }

  /// The name in the environment: `BEACON_MAX_WAIT`.
  public String variable() {
    return VARIABLE_PREFIX + key.replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /// The flag with its value: `--max-wait TIME`.
  public String usage() {
    return (flag() + " " + type.label()).strip();
  }

  /// A key stands for one setting. So `beacon check` can read a value as a bridge or as a broker
  /// would, although each declares the option in its own way.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Option<?> option && key.equals(option.key);
  }

  /// Options are keys of maps, which `beacon plan` reads in its inner loop.
  @Override
  public int hashCode() {
    return key.hashCode();
  }
}
