package org.beaconrelay.perf.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.perf.BridgeConfiguration;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.fleet.Brokers;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/// The options of `beacon load` that only `load=chain` has.
final class ChainOptions {
  private static final String BROKER = "--broker";
  private static final String BRIDGE_CONFIG = "--bridge-config";

  @Option(
      names = BRIDGE_CONFIG,
      paramLabel = "FILE",
      description = "For the bridge that chain starts: takes its limits from this file.")
  private @Nullable Path bridgeConfig;

  @Option(
      names = BROKER,
      paramLabel = "HOST:PORT",
      description =
          "For chain: the port of a deployed broker that leads to the service of --serve."
              + " Repeatable. Without it, relay, bridge and brokers are started on this host.")
  private List<String> brokers = List.of();

  /// @param changed the keys of `--set`
  /// @throws IllegalArgumentException if options and scenario do not fit together
  static void check(Scenario scenario, ParseResult given, Set<String> changed) {
    if (scenario.load() != Scenario.Kind.CHAIN) {
      if (hasAny(given, BROKER, BRIDGE_CONFIG)) {
        throw new IllegalArgumentException(
            "--broker and --bridge-config need a scenario with load=chain");
      }
      return;
    }
    if (hasAny(given, "--relay", "--bridge-cas")) {
      throw new IllegalArgumentException(
          "load=chain takes neither --relay nor --bridge-cas. To load a deployed chain, name its"
              + " brokers with --broker");
    }
    if (hasAny(given, BROKER)
        && (hasAny(given, "--config", BRIDGE_CONFIG) || changed.contains("brokers"))) {
      throw new IllegalArgumentException(
          "--broker starts nothing, so it excludes --config, --bridge-config and --set brokers=");
    }
    ChainSettings _ = ChainSettings.of(scenario);
  }

  private static boolean hasAny(ParseResult given, String... options) {
    return Stream.of(options).anyMatch(given::hasMatchedOption);
  }

  boolean isDeployed() {
    return !brokers.isEmpty();
  }

  List<String> bridgeFlags() {
    return BridgeConfiguration.flags(bridgeConfig);
  }

  /// @throws IOException unless each broker leads to a test service
  ChainRunner atBrokers(Scenario scenario, Timeline timeline)
      throws IOException, InterruptedException {
    Progress.begin(scenario.name() + ", looking for the test service");
    List<InetSocketAddress> addresses = new ArrayList<>();
    for (String broker : brokers) {
      try {
        addresses.add(LoadCommand.address(BROKER, broker));
        Brokers.requireTestService(addresses.getLast(), Brokers.ANSWER_TIMEOUT);
      } catch (IOException e) {
        throw new IOException("--broker %s: %s".formatted(broker, e.getMessage()), e);
      }
    }
    timeline.say("The CPU time of a deployed chain is not measured here. Its metrics have it.");
    Progress.begin(scenario.name());
    Map<String, String> settings =
        scenario.with(Map.of("brokers", String.valueOf(brokers.size()))).settings();
    return new ChainRunner(scenario, settings, addresses, Map.of());
  }
}
