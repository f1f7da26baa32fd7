package org.beaconrelay.perf.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;

/// Runs a scenario with `load=chain` against brokers that lead to a test service.
///
/// @param settings for the results
/// @param processes see [ChainMeter]; empty if the chain is deployed
record ChainRunner(
    Scenario scenario,
    Map<String, String> settings,
    List<InetSocketAddress> brokers,
    Map<String, List<MeasuredProcess>> processes) {

  /// @return a run for each role that is measured, and last the run of [MeasuredRun#CHAIN]
  /// @throws IOException if a connection has failed, or a byte was wrong
  List<MeasuredRun> run(Timeline timeline) throws IOException, InterruptedException {
    ChainSettings asked = ChainSettings.of(scenario);
    try (LoadParts loads = new LoadParts(timeline)) {
      try {
        if (asked.requests() != 0) {
          loads.add(new ChainRequests(brokers, asked));
        }
        if (asked.mbit() != 0) {
          loads.add(new ChainStreams(brokers, asked));
        }
        return measure(asked, loads, timeline);
      } catch (IOException | InterruptedException e) {
        loads.keepLosses();
        throw e;
      }
    }
  }

  private List<MeasuredRun> measure(ChainSettings asked, LoadParts loads, Timeline timeline)
      throws IOException, InterruptedException {
    loads.warmUp(asked.warmup());
    ChainMeter meter = new ChainMeter(processes);
    LoadParts.Reached reached = loads.measure(asked.duration());
    ChainMeter.Result used = meter.read();
    Map<Figure, Double> ofAll = new EnumMap<>(Figure.class);
    if (asked.requests() != 0) {
      ofAll.put(Figure.PER_SECOND, reached.perSecond().getFirst());
    }
    if (asked.mbit() != 0) {
      ofAll.put(Figure.GIB_PER_SECOND, reached.perSecond().getLast() / LoadRunner.BYTES_PER_GIB);
    }
    loads.putShortfalls(ofAll, reached, scenario, used.cores().limit());
    if (asked.requests() == ChainSettings.MAX || asked.mbit() == ChainSettings.MAX) {
      timeline.say(used.cores().limit() + ".");
    }
    if (!processes.isEmpty() && used.cores().others() >= HostTime.NOTABLE_CORES) {
      timeline.say(
          "Other programs were busy on this host, which distorts CPU times and latencies.");
    }
    loads.finish();
    List<MeasuredRun> runs = new ArrayList<>();
    used.figures()
        .forEach(
            (target, figures) -> {
              figures.putAll(ofAll);
              putCost(figures, asked);
              runs.add(new MeasuredRun(scenario.name(), settings, target, figures));
            });
    timeline.putLatencies(runs.getLast().figures());
    Timeline.putPercentile(
        runs.getLast().figures(), Figure.GENERATOR_DELAY, loads.first().delays(), 99);
    return runs;
  }

  /// If a load has both parts, the CPU time cannot be divided between them.
  private static void putCost(Map<Figure, Double> figures, ChainSettings asked) {
    Double busy = figures.get(Figure.BUSY_CORES);
    double requests = figures.getOrDefault(Figure.PER_SECOND, 0.0);
    double gib = figures.getOrDefault(Figure.GIB_PER_SECOND, 0.0);
    if (busy != null && asked.mbit() == 0 && requests > 0) {
      figures.put(Figure.CPU_EACH, busy / requests * 1e6);
    } else if (busy != null && asked.requests() == 0 && gib > 0) {
      figures.put(Figure.CPU_PER_GIB, busy / gib);
    }
  }
}
