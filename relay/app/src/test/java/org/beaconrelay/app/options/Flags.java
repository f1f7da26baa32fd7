package org.beaconrelay.app.options;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Option values for tests.
public final class Flags {
  private Flags() {}

  /// @param flags names and values, alternating: `--max-wait`, `5m`
  public static OptionReader values(OptionSet options, String... flags) {
    Map<Option<?>, String> given = new HashMap<>();
    for (int i = 0; i < flags.length; i += 2) {
      given.put(
          Objects.requireNonNull(options.find(Option::flag, flags[i]), flags[i]), flags[i + 1]);
    }
    return OptionReader.load(options, given, Map.of());
  }
}
