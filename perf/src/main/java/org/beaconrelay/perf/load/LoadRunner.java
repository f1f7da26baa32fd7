package org.beaconrelay.perf.load;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.pairs.PairSockets;
import org.beaconrelay.perf.pairs.PairSource;
import org.beaconrelay.perf.results.Figure;
import org.jspecify.annotations.Nullable;

/// Runs a scenario against one relay, and measures both the load and the relay's process.
///
/// @param relay null if there is no relay, or if its process cannot be seen from here
public record LoadRunner(Scenario scenario, PairSource source, @Nullable MeasuredProcess relay) {
  private static final int MAX_RATE = 1_000_000;
  static final int MAX_PAIRS = 100_000;
  private static final int MAX_COUNTED_PAIRS = 2_000_000;
  // A pair's request and reply are sent before they are read, so they have to fit into buffers.
  private static final int MAX_MESSAGE_BYTES = 64 << 10;
  private static final int MIXED_STREAMS = 4;

  static final double BYTES_PER_GIB = 1 << 30;

  /// @throws IOException if not everything that was sent has arrived; the message says what is
  ///   wrong
  public Map<Figure, Double> run() throws IOException, InterruptedException {
    return run(new Timeline(null), null);
  }

  /// @param timeline gets each second
  /// @param csv for the byte counts of each link, with `load=accounting`
  Map<Figure, Double> run(Timeline timeline, @Nullable Path csv)
      throws IOException, InterruptedException {
    return switch (scenario.load()) {
      case KEEPALIVE -> KeepaliveCadence.measure(scenario, source, relay, timeline);
      case WAITING -> idleLinks(source::openWaiting, timeline);
      case IDLE -> idleLinks(this::openIdlePair, timeline);
      case TRANSFERS -> Transfers.oneAtATime(source, scenario);
      case BUSY -> Transfers.besideOthers(source, scenario);
      case ACCOUNTING ->
          Accounting.check(
              source,
              scenario.number("pairs", 1, MAX_COUNTED_PAIRS),
              scenario.number("callers", 1, MAX_PAIRS),
              Path.of(scenario.text("log")),
              scenario.text("admin"),
              csv);
      case CHAIN -> throw new IllegalArgumentException("load=chain runs only with beacon load");
      case PAIRING, MESSAGES, SATURATION, BULK, MIXED, REQUESTS -> runLoad(timeline);
    };
  }

  private Map<Figure, Double> idleLinks(IdleLinks.Opener<Closeable> opener, Timeline timeline)
      throws IOException, InterruptedException {
    if (relay == null) {
      throw new IOException(
          "the relay's process cannot be seen, so its memory cannot be measured: run this on the"
              + " relay's host, as its user or as root");
    }
    return IdleLinks.measure(scenario.number("links", 1, MAX_PAIRS), opener, relay, timeline);
  }

  private PairSockets openIdlePair() throws IOException {
    PairSockets pair = source.open();
    pair.resetOnClose();
    return pair;
  }

  private Map<Figure, Double> runLoad(Timeline timeline) throws IOException, InterruptedException {
    Duration warmup = scenario.duration("warmup");
    Duration duration = scenario.measuredDuration();
    List<PairSockets> pairs = new ArrayList<>();
    LoadParts loads = new LoadParts(timeline);
    try {
      start(loads, pairs);
      loads.warmUp(warmup);
      Duration cpuBefore = relay == null ? Duration.ZERO : relay.cpuTime();
      Map<String, Duration> compilersBefore = relay == null ? Map.of() : relay.compilerTimes();
      long memoryBefore = relay == null ? 0 : relay.memoryBytes();
      boolean saturates = scenario.load() == Scenario.Kind.SATURATION;
      Map<String, Duration> loopsBefore = saturates ? loopTimes() : Map.of();
      HostTime hostBefore = HostTime.read(usedCores());
      Duration ownCpuBefore = MeasuredProcess.ownCpuTime();
      LoadParts.Reached reached = loads.measure(duration);
      if (!scenario.roundTrip().isZero()) {
        loads.finish();
        return roundTrips(timeline.total());
      }
      double seconds = reached.seconds();
      List<Double> rates = reached.perSecond();
      BusyCores busy = busyCores(hostBefore, ownCpuBefore, cpuBefore, seconds);
      Map<Figure, Double> figures = new EnumMap<>(Figure.class);
      figures.put(Figure.GENERATOR_CORES, busy.generator());
      if (relay != null) { // otherwise it could be one of the others
        figures.put(Figure.OTHER_CORES, busy.others());
      }
      figures.put(Figure.STOLEN, 100 * busy.stolenShare());
      if (relay != null) {
        putProcess(figures, relay, memoryBefore);
        figures.put(Figure.BUSY_CORES, busy.relay());
        Map<String, Duration> compilers = relay.compilerTimes();
        if (!compilers.isEmpty()) { // another relay may have none
          figures.put(
              Figure.COMPILER_CORES,
              MeasuredProcess.secondsBetween(compilersBefore, compilers) / seconds);
        }
        if (rates.getFirst() > 0) {
          putCpu(figures, busy, rates.getFirst());
        }
      }
      if (saturates) {
        Saturation saturation = Saturation.between(loopsBefore, loopTimes(), seconds, busy);
        figures.putAll(saturation.figures());
        figures.put(Figure.PER_SECOND, rates.getFirst());
        timeline.say(saturation.verdict());
      }
      loads.putShortfalls(figures, reached, scenario, busy.limit());
      loads.finish();
      loads.putRejected(figures);
      if (scenario.load() == Scenario.Kind.BULK) {
        figures.put(Figure.GIB_PER_SECOND, rates.getFirst() / BYTES_PER_GIB);
      } else if (timeline.total().getTotalCount() > 0) {
        figures.put(Figure.PER_SECOND, rates.getFirst());
        timeline.putLatencies(figures);
        Timeline.putPercentile(figures, Figure.GENERATOR_DELAY, loads.first().delays(), 99);
        loads.putUnprepared(figures);
      }
      return figures;
    } catch (IOException | InterruptedException e) {
      loads.keepLosses();
      throw e;
    } finally {
      loads.close();
      IdleLinks.close(pairs);
    }
  }

  /// The figures of a run that has ended early, after at least a second.
  static Map<Figure, Double> partial(Scenario scenario, Timeline timeline) {
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    figures.putAll(timeline.losses);
    figures.put(Figure.ENDED_EARLY, timeline.seconds().getLast().endS());
    if (scenario.countsBytes()) {
      figures.put(Figure.GIB_PER_SECOND, timeline.perSecond() / BYTES_PER_GIB);
    } else if (scenario.load() != Scenario.Kind.KEEPALIVE) {
      figures.put(Figure.PER_SECOND, timeline.perSecond());
      timeline.putLatencies(figures);
      if (scenario.load() == Scenario.Kind.CHAIN) {
        timeline.bulkPerSecond().stream()
            .mapToDouble(bytes -> bytes / BYTES_PER_GIB)
            .average()
            .ifPresent(gib -> figures.put(Figure.GIB_PER_SECOND, gib));
      }
    } else if (timeline.total().getTotalCount() > 0) {
      KeepaliveCadence.putIntervals(figures, timeline.total());
    }
    return figures;
  }

  private Map<String, Duration> loopTimes() throws IOException {
    return relay == null ? Map.of() : relay.loopTimes();
  }

  private BusyCores busyCores(
      HostTime hostBefore, Duration ownBefore, Duration relayBefore, double seconds)
      throws IOException {
    double ownS = MeasuredProcess.ownCpuTime().minus(ownBefore).toNanos() / 1e9;
    double relayS = relay == null ? 0 : relay.cpuTime().minus(relayBefore).toNanos() / 1e9;
    HostTime host = HostTime.read(usedCores());
    return new BusyCores(
        ownS / seconds,
        MeasuredProcess.coresOf(ProcessHandle.current()),
        relay == null ? Double.NaN : relayS / seconds,
        relay == null ? List.of() : relay.cores(),
        Math.max(0, host.busySecondsSince(hostBefore, seconds) - ownS - relayS) / seconds,
        host.stolenShareSince(hostBefore));
  }

  private List<Integer> usedCores() throws IOException {
    List<Integer> cores = new ArrayList<>(MeasuredProcess.coresOf(ProcessHandle.current()));
    if (relay != null) {
      cores.addAll(relay.cores());
    }
    return cores;
  }

  private void start(LoadParts loads, List<PairSockets> pairs) throws IOException {
    switch (scenario.load()) {
      case MESSAGES -> {
        int size = scenario.number("size", MessageStream.MIN_BYTES, MAX_MESSAGE_BYTES);
        int rate = scenario.number("rate", 1, MAX_RATE);
        loads.add(new MessageLoad(open(pairs), rate, size));
      }
      case SATURATION -> {
        int size = scenario.number("size", MessageStream.MIN_BYTES, MAX_MESSAGE_BYTES);
        int threads = MeasuredProcess.coresOf(ProcessHandle.current()).size();
        loads.add(new SaturationLoad(open(pairs), size, threads));
      }
      case BULK -> {
        BulkLoad.Directions directions = scenario.choice("directions", BulkLoad.Directions.class);
        loads.add(new BulkLoad(open(pairs), directions, 0));
      }
      case MIXED -> startMixed(loads, pairs);
      case REQUESTS ->
          loads.add(
              new RequestLoad(
                  source,
                  scenario.number("callers", 1, MAX_PAIRS),
                  scenario.text("connections").equals("kept"),
                  scenario.duration("interval"),
                  scenario.number("size", 1, MAX_MESSAGE_BYTES)));
      default ->
          loads.add(
              new PairingLoad(
                  source,
                  scenario.number("rate", 1, MAX_RATE),
                  scenario.number("request", 0, MAX_MESSAGE_BYTES),
                  scenario.number("reply", 0, MAX_MESSAGE_BYTES),
                  scenario.duration("warmup")));
    }
  }

  /// Messages use other pairs than bulk data, whose bytes cannot be told from theirs.
  private void startMixed(LoadParts loads, List<PairSockets> pairs) throws IOException {
    int size = scenario.number("size", MessageStream.MIN_BYTES, MAX_MESSAGE_BYTES);
    int messages = scenario.number("messages", 0, MAX_RATE);
    int pairings = scenario.number("pairings", 0, MAX_RATE);
    long bytesPerSecond = Math.round(scenario.mbit() * BulkLoad.BYTES_PER_MBIT);
    if (messages > 0) {
      loads.add(new MessageLoad(open(pairs), messages, size));
    }
    if (pairings > 0) {
      loads.add(new PairingLoad(source, pairings, size, size, scenario.duration("warmup")));
    }
    if (bytesPerSecond > 0) {
      List<PairSockets> streams = new ArrayList<>();
      while (streams.size() < MIXED_STREAMS) {
        streams.add(source.open());
        pairs.add(streams.getLast());
      }
      loads.add(new BulkLoad(streams, BulkLoad.Directions.ONE, bytesPerSecond / MIXED_STREAMS));
    }
    if (loads.isEmpty()) {
      throw new IllegalArgumentException("load=mixed needs messages, pairings or mbit");
    }
  }

  private List<PairSockets> open(List<PairSockets> pairs) throws IOException {
    int count = scenario.number("pairs", 1, MAX_PAIRS);
    pairs.addAll(IdleLinks.open(count, source::open, "opening the pairs", source.roundTrip()));
    return List.copyOf(pairs);
  }

  private static void putProcess(
      Map<Figure, Double> figures, MeasuredProcess relay, long memoryBefore) throws IOException {
    long memory = relay.memoryBytes();
    figures.put(Figure.MEMORY, memory / Figure.BYTES_PER_MIB);
    figures.put(Figure.MEMORY_GROWTH, Math.max(0, memory - memoryBefore) / Figure.BYTES_PER_MIB);
    figures.put(Figure.DESCRIPTORS, (double) relay.descriptors());
  }

  /// @param perSecond bytes or operations
  private void putCpu(Map<Figure, Double> figures, BusyCores busy, double perSecond) {
    double eachS = busy.relay() / perSecond;
    if (scenario.load() == Scenario.Kind.BULK) {
      figures.put(Figure.CPU_PER_GIB, eachS * BYTES_PER_GIB);
      double hostCores = busy.relay() + busy.generator() + busy.others();
      figures.put(Figure.HOST_CPU_PER_GIB, hostCores / perSecond * BYTES_PER_GIB);
    } else if (scenario.load() != Scenario.Kind.MIXED) {
      figures.put(Figure.CPU_EACH, eachS * 1e6);
    }
  }

  private Map<Figure, Double> roundTrips(Histogram latencies) {
    if (latencies.getTotalCount() == 0) {
      return Map.of();
    }
    double roundTripNs = scenario.roundTrip().toNanos();
    return Map.of(
        Figure.FIRST_BYTE, latencies.getValueAtPercentile(50) / roundTripNs,
        Figure.FIRST_BYTE_MAX, latencies.getMaxValue() / roundTripNs);
  }
}
