package org.beaconrelay.perf.plan;

import java.util.Map;
import org.beaconrelay.perf.load.LoadedChain;
import org.beaconrelay.perf.results.MeasuredRun;

/// The kind of traffic that a run has sent. The same bytes cost several times as much in paced
/// tunnels as in streams at full speed, because a process then wakes up for fewer of them.
enum TrafficKind {
  /// As in a deployment: new connections at a set rate, and many brokers.
  PACED("paced tunnels", true),
  /// Brokers that open their tunnels.
  HANDSHAKES("new tunnels", true),
  /// At an endpoint, in a stored calibration of an earlier release.
  SATURATED("tunnels at full speed", true),
  /// A chain at full speed, with few brokers, or on kept connections.
  EASY("cheaper tunnels", false),
  /// The generator's own links.
  SYNTHETIC("no tunnels", false);

  /// With fewer, relay and bridge find more bytes in a tunnel each time that they wake up.
  static final int MANY_BROKERS = 16;

  final String text;

  /// Otherwise it can only raise a cost.
  final boolean canLowerCost;

  TrafficKind(String text, boolean canLowerCost) {
    this.text = text;
    this.canLowerCost = canLowerCost;
  }

  static TrafficKind of(MeasuredRun run) {
    return switch (run.settings().getOrDefault("load", "")) {
      case LoadedChain.TUNNELS -> HANDSHAKES;
      case "chain" -> isLikeDeployment(run) ? PACED : EASY;
      default -> run.part().equals(MeasuredRun.RELAY) ? SYNTHETIC : SATURATED;
    };
  }

  private static boolean isLikeDeployment(MeasuredRun run) {
    Map<String, String> settings = run.settings();
    boolean hasRequests = number(settings, "requests") > 0;
    boolean isPaced = hasRequests || number(settings, "mbit") > 0;
    double tunnels =
        Math.min(
            number(settings, "brokers"), hasRequests ? MANY_BROKERS : number(settings, "streams"));
    return isPaced
        && (!hasRequests || "new".equals(settings.get("connections")))
        && (tunnels >= MANY_BROKERS || run.part().equals(MeasuredRun.BROKER));
  }

  /// @return 0 if the value is no number, such as `max`
  static double number(Map<String, String> settings, String key) {
    String value = settings.getOrDefault(key, "");
    return value.matches("\\d{1,9}") ? Integer.parseInt(value) : 0;
  }

  /// Brokers inside the generator have other options of Java, so they cost something else.
  static boolean isOfSimulatedBrokers(MeasuredRun run) {
    return run.part().equals(MeasuredRun.BROKER)
        && "shared".equals(run.settings().get("broker-processes"));
  }
}
