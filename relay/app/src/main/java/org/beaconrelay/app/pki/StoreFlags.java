package org.beaconrelay.app.pki;

import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionFlags;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.terminal.Terminal;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Lets a command take the [StoreOptions] as a bridge does: from flags, variables and `--config`.
final class StoreFlags {
  static final String HELP =
      "For an identity in OpenBao or Vault, give --identity-store and the --store-…%n"
          + "options of 'beacon bridge', or its --config. Without a login there, the token%n"
          + "is that of BAO_TOKEN, VAULT_TOKEN or ~/.vault-token.";

  private StoreFlags() {}

  private static List<Option<?>> options() {
    return Stream.concat(StoreOptions.options().stream(), Stream.of(OptionSet.CONFIG)).toList();
  }

  /// The help of `beacon bridge` explains them.
  static CommandSpec addTo(CommandSpec spec) {
    for (Option<?> option : options()) {
      spec.addOption(
          OptionSpec.builder(option.flag())
              .paramLabel(option.type().label())
              .type(String.class)
              .arity("1")
              .hidden(true)
              .build());
    }
    spec.usageMessage()
        .description(
            Stream.concat(Stream.of(spec.usageMessage().description()), Stream.of("", HELP))
                .toArray(String[]::new));
    return spec;
  }

  static boolean isAnyGiven(ParseResult arguments) {
    return options().stream().anyMatch(option -> arguments.hasMatchedOption(option.flag()));
  }

  static OptionValues read(ParseResult arguments, Terminal terminal) {
    return OptionFlags.read(BridgeOptions.ALL, arguments, terminal.environment());
  }

  /// Prints warnings and problems.
  ///
  /// @return whether there were problems
  static boolean complain(OptionValues values, Terminal terminal) {
    values.warnings().forEach(terminal::warn);
    values.problems().lines().forEach(terminal::complain);
    return !values.problems().isEmpty();
  }
}
