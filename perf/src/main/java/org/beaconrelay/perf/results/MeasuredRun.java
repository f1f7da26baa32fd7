package org.beaconrelay.perf.results;

import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// The results of one run of a scenario.
///
/// @param scenario its name
/// @param settings the scenario's settings, and whether links had outer `tls` and gave a `proof`
/// @param target the relay, a bridge, or `direct` for sockets without a relay
public record MeasuredRun(
    String scenario, Map<String, String> settings, String target, Map<Figure, Double> figures) {
  public static final String RELAY = "relay";

  /// The target of a bridge's figures.
  public static final String BRIDGE = "bridge";

  /// The target of a broker's figures.
  public static final String BROKER = "broker";

  /// The target of the figures that the callers of a chain see, and of the generator's figures.
  public static final String CHAIN = "chain";

  /// Stands for sockets that are connected without a relay.
  public static final String DIRECT = "direct";

  /// Refuses a null, which a file can have.
  public MeasuredRun {
    Objects.requireNonNull(scenario);
    Objects.requireNonNull(target);
    settings.values().forEach(Objects::requireNonNull);
    figures.values().forEach(Objects::requireNonNull);
  }

  /// [#BRIDGE], [#BROKER], or else [#RELAY]: a comparison gives its relays other names.
  public String part() {
    return target.equals(BRIDGE) || target.equals(BROKER) ? target : RELAY;
  }

  /// Whether the whole load has reached the relay, until the end of the run.
  public boolean carriedAll() {
    return Stream.of(Figure.REJECTED, Figure.MISSED, Figure.ENDED_EARLY)
        .noneMatch(figures::containsKey);
  }

  /// @return 0 if it was not measured
  public double figure(Figure figure) {
    return figures.getOrDefault(figure, 0.0);
  }
}
