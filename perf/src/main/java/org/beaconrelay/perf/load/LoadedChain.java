package org.beaconrelay.perf.load;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.OwnRelay;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.fleet.OwnEndpoints;
import org.beaconrelay.perf.fleet.StartedEndpoint;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;

/// A bridge and brokers at a relay of this tool, which scenarios with `load=chain` run against.
///
/// **Owns:** bridge and brokers. Brokers that share this process run until it ends.
public final class LoadedChain implements Closeable {
  /// The `load` of the runs in which brokers open their tunnels.
  public static final String TUNNELS = "tunnels";

  /// Up to so many brokers get a process each. More run in the tool's process.
  public static final int MAX_PROCESSES = 8;

  /// So many fit into the memory of the tool.
  public static final int MAX_BROKERS = 2_000;

  private final OwnRelay relay;
  private final OwnEndpoints endpoints;
  private final Map<String, String> ofRelay;

  private LoadedChain(OwnRelay relay, OwnEndpoints endpoints, Map<String, String> ofRelay) {
    this.relay = relay;
    this.endpoints = endpoints;
    this.ofRelay = ofRelay;
  }

  /// Returns when the bridge is ready. It runs on the cores of the relay.
  public static LoadedChain start(OwnRelay relay, List<String> bridgeFlags)
      throws IOException, InterruptedException {
    Map<String, String> ofRelay = new TreeMap<>();
    try (LoadedRelay probed = LoadedRelay.of(relay, 1)) { // only a link learns about proofs
      ofRelay.putAll(probed.pairs().settings());
    }
    ofRelay.put("relay-cores", String.valueOf(relay.process().cores().size()));
    return new LoadedChain(relay, OwnEndpoints.start(relay, bridgeFlags), ofRelay);
  }

  /// Starts the brokers that the scenario lacks, and keeps them for later runs.
  ///
  /// @return the runs of relay, bridge and brokers, and last the run of [MeasuredRun#CHAIN]
  /// @throws IOException if a connection has failed, or a byte was wrong
  public List<MeasuredRun> run(Scenario scenario) throws IOException, InterruptedException {
    return run(scenario, new Timeline(null));
  }

  List<MeasuredRun> run(Scenario scenario, Timeline timeline)
      throws IOException, InterruptedException {
    try {
      List<MeasuredRun> runs = runner(scenario).run(timeline);
      if (!runs.getLast().carriedAll()) {
        endpoints.problems().forEach(timeline::say);
      }
      return runs;
    } catch (IOException e) {
      endpoints.problems().forEach(timeline::say);
      throw e;
    }
  }

  private ChainRunner runner(Scenario scenario) throws IOException, InterruptedException {
    int count = ChainSettings.of(scenario).brokers();
    List<StartedEndpoint> own = isShared(scenario) ? List.of() : endpoints.brokerProcesses(count);
    List<InetSocketAddress> brokers =
        own.isEmpty()
            ? endpoints.sharedBrokers(count)
            : own.stream().map(StartedEndpoint::address).toList();
    return new ChainRunner(scenario, settings(scenario), brokers, processes(own));
  }

  static boolean isShared(Scenario scenario) {
    return ChainSettings.of(scenario).brokers() > MAX_PROCESSES;
  }

  private Map<String, List<MeasuredProcess>> processes(List<StartedEndpoint> brokers)
      throws IOException {
    Map<String, List<MeasuredProcess>> processes = new LinkedHashMap<>();
    processes.put(MeasuredRun.RELAY, List.of(relay.process()));
    processes.put(MeasuredRun.BRIDGE, List.of(endpoints.bridge()));
    processes.put(MeasuredRun.BROKER, brokers.stream().map(StartedEndpoint::measured).toList());
    return processes;
  }

  /// The scenario's settings, and the other settings that change the cost.
  Map<String, String> settings(Scenario scenario) {
    Map<String, String> settings = new TreeMap<>(scenario.settings());
    settings.putAll(ofRelay);
    settings.put("broker-processes", isShared(scenario) ? "shared" : "own");
    return settings;
  }

  /// Starts further brokers in this process, and measures what their tunnels cost.
  ///
  /// @return the runs of bridge and relay, which count brokers
  public List<MeasuredRun> measureTunnels(int brokers) throws IOException, InterruptedException {
    endpoints.prepareShared(brokers);
    ChainMeter meter = new ChainMeter(processes(List.of()));
    long startNs = System.nanoTime();
    try {
      endpoints.connectShared();
    } catch (IOException e) {
      endpoints.problems().forEach(Progress::say);
      throw e;
    }
    double perSecond = brokers * 1e9 / (System.nanoTime() - startNs);
    Map<String, Map<Figure, Double>> used = meter.read().figures();
    Map<String, String> settings = new TreeMap<>(ofRelay);
    settings.put("load", TUNNELS);
    List<MeasuredRun> runs = new ArrayList<>();
    for (String target : List.of(MeasuredRun.BRIDGE, MeasuredRun.RELAY)) {
      Map<Figure, Double> figures = Objects.requireNonNull(used.get(target));
      figures.remove(Figure.COMPILER_CORES); // after a restart, its time belongs to the cost
      figures.put(Figure.PER_SECOND, perSecond);
      figures.put(Figure.CPU_EACH, figures.getOrDefault(Figure.BUSY_CORES, 0.0) / perSecond * 1e6);
      runs.add(new MeasuredRun(TUNNELS, settings, target, figures));
    }
    return runs;
  }

  /// The next run with few brokers gets some that have just started.
  public void endBrokerProcesses() {
    endpoints.endBrokerProcesses();
  }

  @Override
  public void close() throws IOException {
    endpoints.close();
  }
}
