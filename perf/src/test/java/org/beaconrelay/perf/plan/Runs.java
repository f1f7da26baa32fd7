package org.beaconrelay.perf.plan;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;

/// Results with round figures, at loads that are near to any question.
final class Runs {
  private Runs() {}

  /// A whole calibration.
  static List<MeasuredRun> host() {
    return List.of(
        requests(MeasuredRun.RELAY, 1e6, 60),
        each(MeasuredRun.RELAY, "tunnels", 1e6, 6_000),
        bulk(MeasuredRun.RELAY, 0.945),
        of(MeasuredRun.RELAY, Map.of("load", "idle"), Map.of(Figure.MEMORY, 100.0)),
        each(MeasuredRun.BRIDGE, "tunnels", 1e6, 10_000),
        requests(MeasuredRun.BRIDGE, 1e6, 100),
        bulk(MeasuredRun.BRIDGE, 2),
        requests(MeasuredRun.BROKER, 1e6, 100),
        bulk(MeasuredRun.BROKER, 2));
  }

  static Source file(String name, boolean isPublished, List<MeasuredRun> runs) {
    return new Source(name, new MeasuredRuns(Map.of(), runs), isPublished);
  }

  static MeasuredRun of(String part, Map<String, String> settings, Map<Figure, Double> figures) {
    return new MeasuredRun("test", settings, part, figures);
  }

  static MeasuredRun each(String part, String load, double perSecond, double cpuUs) {
    return of(
        part, Map.of("load", load), Map.of(Figure.PER_SECOND, perSecond, Figure.CPU_EACH, cpuUs));
  }

  /// Paced, through many brokers.
  static MeasuredRun requests(String part, double perSecond, double cpuUs) {
    return with(
        each(part, "chain", perSecond, cpuUs),
        "brokers=100 requests=%d connections=new size=1 mbit=0".formatted((long) perSecond));
  }

  /// Paced, through many brokers.
  static MeasuredRun bulk(String part, double cpuS) {
    return with(
        of(part, Map.of(), Map.of(Figure.GIB_PER_SECOND, 10.0, Figure.CPU_PER_GIB, cpuS)),
        "load=chain brokers=100 requests=0 mbit=85900 streams=32");
  }

  /// @param settings as `key=value key=value`
  static MeasuredRun with(MeasuredRun run, String settings) {
    Map<String, String> all = new HashMap<>(run.settings());
    for (String setting : settings.split(" ", -1)) {
      all.put(setting.split("=", -1)[0], setting.split("=", -1)[1]);
    }
    return of(run.target(), all, run.figures());
  }

  static MeasuredRun with(MeasuredRun run, Figure figure, double value) {
    Map<Figure, Double> all = new EnumMap<>(Figure.class);
    all.putAll(run.figures());
    all.put(figure, value);
    return of(run.target(), run.settings(), all);
  }
}
