package org.beaconrelay.perf.load;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.fleet.OwnEndpoints;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;

/// Measures the CPU time of each role of a chain, from its creation on.
final class ChainMeter {
  /// The CPU time of a role so far.
  ///
  /// @param atNs when it was read. Reading all roles can take a tenth of a second
  /// @param compilers by thread
  private record Times(Duration all, long atNs, Map<String, Duration> compilers) {}

  /// @param figures by the target of a [MeasuredRun]. The figures of [MeasuredRun#CHAIN] come last
  record Result(ChainCores cores, Map<String, Map<Figure, Double>> figures) {}

  private final Map<String, List<MeasuredProcess>> processes;
  private final List<Integer> ownCores = MeasuredProcess.coresOf(ProcessHandle.current());
  private final List<Integer> allCores = new ArrayList<>(ownCores);
  private final Map<String, Times> before = new HashMap<>();
  private final Times ownBefore;
  private final Map<String, Duration> sharedBefore;
  private final HostTime hostBefore;
  private final long startNs;

  /// @param processes by the target of a [MeasuredRun]. An empty list stands for the brokers in
  ///   this process
  ChainMeter(Map<String, List<MeasuredProcess>> processes) throws IOException {
    this.processes = processes;
    for (Map.Entry<String, List<MeasuredProcess>> role : processes.entrySet()) {
      before.put(role.getKey(), timesOf(role.getValue()));
      allCores.addAll(coresOf(role.getValue()));
    }
    ownBefore = ownTimes();
    sharedBefore = sharedTimes();
    hostBefore = HostTime.read(allCores);
    startNs = System.nanoTime();
  }

  private static Times timesOf(List<MeasuredProcess> role) throws IOException {
    Duration all = Duration.ZERO;
    for (MeasuredProcess process : role) {
      all = all.plus(process.cpuTime());
    }
    long atNs = System.nanoTime();
    Map<String, Duration> compilers = new HashMap<>();
    for (MeasuredProcess process : role) {
      compilers.putAll(process.compilerTimes());
    }
    return new Times(all, atNs, compilers);
  }

  private static Times ownTimes() throws IOException {
    return new Times(
        MeasuredProcess.ownCpuTime(), System.nanoTime(), MeasuredProcess.ownCompilerTimes());
  }

  private static Map<String, Duration> sharedTimes() throws IOException {
    return MeasuredProcess.ownThreadTimes(OwnEndpoints.SHARED_THREADS);
  }

  private List<Integer> coresOf(List<MeasuredProcess> role) throws IOException {
    return role.isEmpty() ? ownCores : role.getFirst().cores();
  }

  Result read() throws IOException {
    double seconds = (System.nanoTime() - startNs) / 1e9;
    HostTime host = HostTime.read(allCores);
    double shared = MeasuredProcess.secondsBetween(sharedBefore, sharedTimes()) / seconds;
    ChainCores.Role own = role("the generator", ownCores, ownBefore, ownTimes());
    Map<String, ChainCores.Role> roles = new LinkedHashMap<>();
    for (Map.Entry<String, List<MeasuredProcess>> each : processes.entrySet()) {
      String name = "the " + each.getKey() + (each.getKey().equals(MeasuredRun.BROKER) ? "s" : "");
      roles.put(
          each.getKey(),
          each.getValue().isEmpty()
              ? new ChainCores.Role(name, ownCores, shared, Double.NaN)
              : role(
                  name,
                  coresOf(each.getValue()),
                  Objects.requireNonNull(before.get(each.getKey())),
                  timesOf(each.getValue())));
    }
    double generator = processes.containsValue(List.of()) ? own.busy() - shared : own.busy();
    List<ChainCores.Role> all = new ArrayList<>(roles.values());
    all.add(new ChainCores.Role(own.name(), ownCores, Math.max(0, generator), own.compiler()));
    double others =
        host.busySecondsSince(hostBefore, seconds) / seconds
            - all.stream().mapToDouble(ChainCores.Role::busy).sum();
    ChainCores cores = new ChainCores(all, Math.max(0, others), host.stolenShareSince(hostBefore));
    return new Result(cores, figures(roles, cores));
  }

  private static ChainCores.Role role(String name, List<Integer> cores, Times before, Times after) {
    double seconds = (after.atNs() - before.atNs()) / 1e9;
    return new ChainCores.Role(
        name,
        cores,
        after.all().minus(before.all()).toNanos() / 1e9 / seconds,
        MeasuredProcess.secondsBetween(before.compilers(), after.compilers()) / seconds);
  }

  private Map<String, Map<Figure, Double>> figures(
      Map<String, ChainCores.Role> roles, ChainCores cores) throws IOException {
    Map<String, Map<Figure, Double>> all = new LinkedHashMap<>();
    for (Map.Entry<String, ChainCores.Role> role : roles.entrySet()) {
      Map<Figure, Double> figures = ofHost(cores);
      figures.put(Figure.BUSY_CORES, role.getValue().busy());
      for (MeasuredProcess process : processes.getOrDefault(role.getKey(), List.of())) {
        figures.put(Figure.COMPILER_CORES, role.getValue().compiler());
        figures.merge(Figure.MEMORY, process.memoryBytes() / Figure.BYTES_PER_MIB, Double::sum);
      }
      all.put(role.getKey(), figures);
    }
    Map<Figure, Double> ofChain = ofHost(cores);
    ofChain.put(Figure.GENERATOR_CORES, cores.roles().getLast().busy());
    ofChain.put(Figure.GENERATOR_COMPILER_CORES, cores.roles().getLast().compiler());
    all.put(MeasuredRun.CHAIN, ofChain);
    return all;
  }

  private static Map<Figure, Double> ofHost(ChainCores cores) {
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    figures.put(Figure.OTHER_CORES, cores.others());
    figures.put(Figure.STOLEN, 100 * cores.stolenShare());
    return figures;
  }
}
