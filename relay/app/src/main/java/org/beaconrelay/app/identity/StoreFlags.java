package org.beaconrelay.app.identity;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionFlags;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.terminal.Terminal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// The [StoreOptions] of a command, which takes them as a bridge does: from flags, variables and
/// `--config`.
public final class StoreFlags {
  static final String HELP =
      "For an identity in OpenBao or Vault, give --identity-store and the --store-…%n"
          + "options of 'beacon bridge', or its --config. Without a login there, the token%n"
          + "is that of BAO_TOKEN, VAULT_TOKEN or ~/.vault-token. If no option names an%n"
          + "identity, the store in /etc/beacon/bridge.conf is used, if there is one.";

  private static final Path PACKAGED_CONFIG = OptionSet.PACKAGED_FOLDER.resolve("bridge.conf");

  /// Each of these says which identity is meant.
  private static final List<Option<?>> SELECTING =
      List.of(EndpointOptions.KEPT_IDENTITY, StoreOptions.ADDRESS, OptionSet.CONFIG);

  private StoreFlags() {}

  private static List<Option<?>> options() {
    return Stream.concat(StoreOptions.options().stream(), Stream.of(OptionSet.CONFIG)).toList();
  }

  /// Adds the options as hidden ones. The help of `beacon bridge` explains them.
  public static CommandSpec addWithoutHelp(CommandSpec spec) {
    for (Option<?> option : options()) {
      spec.addOption(
          OptionSpec.builder(option.flag())
              .paramLabel(option.type().label())
              .type(String.class)
              .arity("1")
              .hidden(true)
              .build());
    }
    return spec;
  }

  public static CommandSpec addTo(CommandSpec spec) {
    addWithoutHelp(spec)
        .usageMessage()
        .description(
            Stream.concat(Stream.of(spec.usageMessage().description()), Stream.of("", HELP))
                .toArray(String[]::new));
    return spec;
  }

  static boolean isAnyGiven(ParseResult arguments) {
    return options().stream().anyMatch(option -> arguments.hasMatchedOption(option.flag()));
  }

  public static OptionReader read(ParseResult arguments, Terminal terminal) {
    return OptionFlags.read(BridgeOptions.ALL, arguments, terminal.environment());
  }

  /// Falls back to the bridge of the packages if that uses a store. Its state directory then has no
  /// identity, or an old one in which a revocation would have no effect.
  public static OptionReader readOrPackaged(ParseResult arguments, Terminal terminal) {
    return readOr(PACKAGED_CONFIG, arguments, terminal);
  }

  static OptionReader readOr(Path packaged, ParseResult arguments, Terminal terminal) {
    OptionReader given = read(arguments, terminal);
    OptionReader configured = readPackaged(packaged, given, arguments, terminal);
    if (configured == null) {
      return given;
    }
    if (!configured.isGiven(StoreOptions.ADDRESS)) {
      // An error can hide the line for the store, so the command has to show it.
      boolean isUnclear =
          !configured.isGiven(EndpointOptions.KEPT_IDENTITY) && !configured.problems().isEmpty();
      return isUnclear ? configured : given;
    }
    terminal.inform("using the store in " + packaged);
    return configured;
  }

  /// The options of the bridge that owns the selected identity, as far as they are known.
  public static OptionReader readBridge(ParseResult arguments, Terminal terminal) {
    OptionReader given = read(arguments, terminal);
    return Objects.requireNonNullElse(
        readPackaged(PACKAGED_CONFIG, given, arguments, terminal), given);
  }

  /// @return null if there is no such file, or another identity is meant
  private static @Nullable OptionReader readPackaged(
      Path packaged, OptionReader given, ParseResult arguments, Terminal terminal) {
    if (SELECTING.stream().anyMatch(given::isGiven) || !Files.isReadable(packaged)) {
      return null;
    }
    Map<String, String> withFile = new HashMap<>(terminal.environment());
    withFile.put(OptionSet.CONFIG.variable(), packaged.toString());
    return OptionFlags.read(BridgeOptions.ALL, arguments, withFile);
  }

  /// Prints warnings and problems.
  ///
  /// @return whether there were problems
  public static boolean complain(Findings findings, Terminal terminal) {
    findings.warnings().forEach(terminal::warn);
    findings.problems().lines().forEach(terminal::complain);
    return !findings.problems().isEmpty();
  }
}
