package org.beaconrelay.perf;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.RelayOptions;
import org.jspecify.annotations.Nullable;

/// The configuration file of an operator's relay, as `beacon relay` reads it.
public record RelayConfiguration(OptionValues values) {
  /// The options that change the cost of a relay. Its addresses, access lists and files for output
  /// must not apply to one that is only measured.
  private static final List<Option<?>> COSTLY =
      List.of(
          RelayOptions.TLS,
          RelayOptions.TLS_CERT,
          RelayOptions.TLS_KEY,
          RelayOptions.REQUIRE_PROOF,
          RelayOptions.TRANSPORT,
          RelayOptions.DATA_PATH,
          RelayOptions.EVENT_LOOPS,
          RelayOptions.PIPE_SIZE,
          RelayOptions.PIPE_BUDGET,
          RelayOptions.MAX_LINKS,
          RelayOptions.KEEPALIVE,
          RelayOptions.USER_TIMEOUT);

  /// @param file null for the defaults
  /// @throws IllegalArgumentException if it has errors
  public static RelayConfiguration read(@Nullable Path file) {
    return new RelayConfiguration(read(RelayOptions.ALL, file));
  }

  /// The same for another command.
  public static OptionValues read(OptionSet options, @Nullable Path file) {
    Map<Option<?>, String> flags =
        file == null ? Map.of() : Map.of(OptionSet.CONFIG, file.toString());
    OptionReader in = OptionReader.load(options, flags, Map.of());
    options.own().stream().filter(in::isGiven).forEach(in::find); // collects their problems
    if (!in.problems().isEmpty()) {
      throw new IllegalArgumentException(String.join("\n", in.problems().lines()));
    }
    return in.values();
  }

  /// The options for a relay that costs the same.
  public List<String> flags() {
    return flags(values, COSTLY);
  }

  /// The flags for the given options among `options`.
  static List<String> flags(OptionValues values, List<Option<?>> options) {
    return options.stream().filter(values::isGiven).map(option -> flag(values, option)).toList();
  }

  private static <T> String flag(OptionValues values, Option<T> option) {
    return option.flag() + "=" + option.type().format(values.get(option));
  }
}
