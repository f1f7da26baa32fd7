package org.beaconrelay.perf.load;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.pairs.PairSource;
import org.beaconrelay.perf.pairs.ProbedSocket;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.FigureSpread;
import org.jspecify.annotations.Nullable;

/// Measures the time between the keepalive probes of each waiting link, and how soon a relay gives
/// up a peer that has vanished. It watches only the generator's sockets, so the relay can be on
/// another host.
final class KeepaliveCadence {
  /// The precision of the times.
  private static final int POLL_MS = 10;

  /// Longer than a delayed ACK, which would look like a probe.
  private static final int SETTLE_MS = 300;

  /// Peers vanish one after the other in this first part of a run, so at different times after
  /// their last probe.
  private static final double VANISHING_SHARE = 0.3;

  private static final long SECOND_NS = 1_000_000_000;

  private static final class AnsweringLink {
    private final ProbedSocket socket;
    private int segments;
    private int probes;
    private long probedNs;

    AnsweringLink(ProbedSocket socket) throws IOException {
      this.socket = socket;
      this.segments = socket.emptySegments();
    }
  }

  private record VanishedLink(ProbedSocket socket, long sinceNs) {}

  private final List<AnsweringLink> answering = new ArrayList<>();
  private final Queue<ProbedSocket> toVanish;
  private final int vanishing;
  private final List<VanishedLink> vanished = new ArrayList<>();
  private final List<Double> noticedS = new ArrayList<>();
  private final Recorder intervalsNs = new Recorder(Timeline.DIGITS);

  private KeepaliveCadence(List<ProbedSocket> sockets, int vanishing) throws IOException {
    this.vanishing = vanishing;
    this.toVanish = new ArrayDeque<>(sockets.subList(0, vanishing));
    for (ProbedSocket socket : sockets.subList(vanishing, sockets.size())) {
      answering.add(new AnsweringLink(socket));
    }
  }

  /// @throws IOException if the relay closes a link that answers, keeps one that has vanished, or
  ///   sends a link no probes
  static Map<Figure, Double> measure(
      Scenario scenario, PairSource source, @Nullable MeasuredProcess relay, Timeline timeline)
      throws IOException, InterruptedException {
    int count = scenario.number("links", 1, LoadRunner.MAX_PAIRS);
    int vanishing = scenario.number("vanishing", 0, LoadRunner.MAX_PAIRS);
    Duration duration = scenario.measuredDuration();
    List<SocketChannel> links =
        IdleLinks.open(
            count + vanishing, source::openWaiting, "opening the links", source.roundTrip());
    try {
      Thread.sleep(source.roundTrip().plusMillis(SETTLE_MS));
      KeepaliveCadence cadence = new KeepaliveCadence(ProbedSocket.of(links), vanishing);
      Duration cpuBefore = relay == null ? Duration.ZERO : relay.cpuTime();
      long elapsedNs = cadence.watch(duration.toNanos(), timeline);
      Map<Figure, Double> figures = cadence.figures(timeline.total());
      if (relay != null) {
        figures.put(
            Figure.BUSY_CORES, (double) relay.cpuTime().minus(cpuBefore).toNanos() / elapsedNs);
      }
      return figures;
    } finally {
      IdleLinks.close(links);
    }
  }

  /// @return the time that it has taken
  private long watch(long durationNs, Timeline timeline) throws IOException, InterruptedException {
    long startNs = System.nanoTime();
    long nowNs = startNs;
    while (nowNs - startNs < durationNs) {
      Progress.update("measuring, %d s left".formatted((startNs + durationNs - nowNs) / SECOND_NS));
      long secondNs = nowNs;
      long probes = 0;
      while (nowNs - secondNs < SECOND_NS) {
        vanish((nowNs - startNs) / (VANISHING_SHARE * durationNs), timeline);
        Thread.sleep(POLL_MS);
        probes += pollAnswering();
        pollVanished();
        nowNs = System.nanoTime();
      }
      timeline.addSecond(intervalsNs.getIntervalHistogram(), probes, nowNs - secondNs);
    }
    return nowNs - startNs;
  }

  /// @param share of the vanishing peers that should be gone by now
  private void vanish(double share, Timeline timeline) throws IOException {
    while (!toVanish.isEmpty() && vanishing - toVanish.size() <= share * vanishing) {
      ProbedSocket socket = toVanish.remove();
      segmentsOfOpen(socket);
      if (socket.vanish()) {
        vanished.add(new VanishedLink(socket, System.nanoTime()));
      } else {
        timeline.say(
            "No peer vanishes, because the kernel refuses a socket filter. Run this as root.");
        toVanish.clear();
      }
    }
  }

  /// @return the number of new probes
  private int pollAnswering() throws IOException {
    int probes = 0;
    for (AnsweringLink link : answering) {
      int arrived = segmentsOfOpen(link.socket) - link.segments;
      if (arrived > 0) {
        long nowNs = System.nanoTime();
        // Several arrive between two polls only if the generator has stalled.
        if (link.probes > 0) {
          intervalsNs.recordValueWithCount((nowNs - link.probedNs) / arrived, arrived);
        }
        link.probedNs = nowNs;
        link.probes += arrived;
        link.segments += arrived;
        probes += arrived;
      }
    }
    return probes;
  }

  private static int segmentsOfOpen(ProbedSocket socket) throws IOException {
    int segments = socket.emptySegments();
    if (segments < 0) {
      throw new IOException(
          "the relay has closed a waiting link whose peer answers: check its log");
    }
    return segments;
  }

  private void pollVanished() throws IOException {
    for (Iterator<VanishedLink> links = vanished.iterator(); links.hasNext(); ) {
      VanishedLink link = links.next();
      if (link.socket().emptySegments() < 0) {
        noticedS.add((System.nanoTime() - link.sinceNs()) / 1e9);
        links.remove();
      }
    }
  }

  private Map<Figure, Double> figures(Histogram allNs) throws IOException {
    String advice = "check the relay's --keepalive, or set a longer duration";
    long latestNs = System.nanoTime() - 2 * allNs.getMaxValue();
    if (answering.stream().anyMatch(link -> link.probes < 2 || link.probedNs - latestNs < 0)) {
      throw new IOException("links have got fewer than two probes, or none any more: " + advice);
    }
    if (!vanished.isEmpty()) {
      throw new IOException(
          "the relay has not closed the links of %d vanished peers: %s"
              .formatted(vanished.size(), advice));
    }
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    figures.put(Figure.LINKS, (double) answering.size() + vanishing);
    putIntervals(figures, allNs);
    figures.put(Figure.PROBE_PACKETS, 2e9 * answering.size() / allNs.getMean());
    if (!noticedS.isEmpty()) {
      FigureSpread noticed = FigureSpread.of(noticedS);
      figures.put(Figure.NOTICED_MIN, noticed.min());
      figures.put(Figure.NOTICED_P50, noticed.median());
      figures.put(Figure.NOTICED_MAX, noticed.max());
    }
    return figures;
  }

  static void putIntervals(Map<Figure, Double> figures, Histogram allNs) {
    figures.put(Figure.PROBE_INTERVAL_MIN, allNs.getMinValue() / 1e6);
    figures.put(Figure.PROBE_INTERVAL_P50, allNs.getValueAtPercentile(50) / 1e6);
    figures.put(Figure.PROBE_INTERVAL_P99, allNs.getValueAtPercentile(99) / 1e6);
    figures.put(Figure.PROBE_INTERVAL_MAX, allNs.getMaxValue() / 1e6);
  }
}
