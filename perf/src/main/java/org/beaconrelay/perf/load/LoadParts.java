package org.beaconrelay.perf.load;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.results.Figure;

/// The loads of one run, through warm-up, measurement and end. Only the first load's latencies
/// count.
///
/// **Owns:** the loads. **Thread:** confined to one.
final class LoadParts implements Closeable {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final List<Load> loads = new ArrayList<>();
  private final Timeline timeline;

  /// The duration of a measurement, and the rates that it has reached.
  ///
  /// @param perSecond the growth of [Load#done], for each load
  record Reached(double seconds, List<Double> perSecond) {}

  /// @param timeline gets each second of the measurement
  LoadParts(Timeline timeline) {
    this.timeline = timeline;
  }

  void add(Load load) {
    loads.add(load);
  }

  boolean isEmpty() {
    return loads.isEmpty();
  }

  Load first() {
    return loads.getFirst();
  }

  void warmUp(Duration time) throws IOException, InterruptedException {
    Duration lead = Collections.max(loads.stream().map(Load::lead).toList());
    followSeconds(time.plus(lead), "warm-up", new Timeline(null));
  }

  Reached measure(Duration time) throws IOException, InterruptedException {
    loads.forEach(Load::measure);
    List<Long> before = done();
    long startNs = System.nanoTime();
    followSeconds(time, "measuring", timeline);
    List<Long> after = done();
    double seconds = (System.nanoTime() - startNs) / 1e9;
    return new Reached(
        seconds,
        IntStream.range(0, loads.size())
            .mapToObj(i -> (after.get(i) - before.get(i)) / seconds)
            .toList());
  }

  private List<Long> done() {
    return loads.stream().map(Load::done).toList();
  }

  private void followSeconds(Duration time, String phase, Timeline into)
      throws IOException, InterruptedException {
    List<Long> before = done();
    long beforeNs = System.nanoTime();
    for (Duration left = time; left.isPositive(); left = left.minus(SECOND)) {
      Progress.update("%s, %d s left".formatted(phase, left.toSeconds()));
      follow(left.compareTo(SECOND) < 0 ? left : SECOND);
      List<Long> now = done();
      long nowNs = System.nanoTime();
      into.addSecond(first().takeLatencies(), now.getFirst() - before.getFirst(), nowNs - beforeNs);
      if (loads.size() > 1 && loads.getLast().countsBytes()) {
        into.addBulk(now.getLast() - before.getLast(), nowNs - beforeNs);
      }
      before = now;
      beforeNs = nowNs;
    }
  }

  private void follow(Duration time) throws IOException, InterruptedException {
    try {
      CompletableFuture.anyOf(loads.stream().map(Load::failure).toArray(CompletableFuture[]::new))
          .get(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      // Nothing has failed.
    } catch (ExecutionException _) {
      for (Load load : loads) {
        load.throwFailure();
      }
    }
  }

  /// Says which loads have not kept their rate, if any.
  ///
  /// @param limit see [Shortfall#verdict]
  void putShortfalls(
      Map<Figure, Double> figures, Reached reached, Scenario scenario, String limit) {
    List<Shortfall> shortfalls = new ArrayList<>();
    for (int i = 0; i < loads.size(); i++) {
      Shortfall.of(loads.get(i), reached.perSecond().get(i), reached.seconds())
          .ifPresent(shortfalls::add);
    }
    if (!shortfalls.isEmpty()) {
      timeline.say(Shortfall.verdict(shortfalls, scenario, limit));
      figures.put(Figure.MISSED, shortfalls.stream().mapToDouble(Shortfall::missed).sum());
    }
  }

  /// Stops all loads, and waits until everything has arrived.
  void finish() throws IOException, InterruptedException {
    loads.forEach(Load::stop); // otherwise one could keep another from finishing
    for (Load load : loads) {
      load.finish();
    }
    timeline.add(first().takeLatencies());
  }

  /// Says why links were rejected, and how to avoid it.
  void putRejected(Map<Figure, Double> figures) {
    for (Load load : loads) {
      load.rejected()
          .forEach(
              (advice, count) -> {
                timeline.say("%d links were rejected: %s".formatted(count, advice));
                figures.merge(Figure.REJECTED, (double) count, Double::sum);
              });
    }
  }

  void putUnprepared(Map<Figure, Double> figures) {
    if (!isEmpty() && first().unprepared() > 0) {
      timeline.say(
          "The links of %d pairs were not open in time, so their latency includes a part of the opening. For fewer, lower the rate."
              .formatted(first().unprepared()));
      figures.put(Figure.UNPREPARED, (double) first().unprepared());
    }
  }

  /// For the result of a run that has ended early.
  void keepLosses() {
    putRejected(timeline.losses);
    putUnprepared(timeline.losses);
    for (Load load : loads) {
      if (load.missed() > 0) {
        timeline.say(
            "Operations were left out%s. If the relay was running, lower that rate with --set."
                .formatted(
                    load.rate()
                        .map(rate -> " at %d %s".formatted(Math.round(rate.wanted()), rate.unit()))
                        .orElse("")));
        timeline.losses.merge(Figure.MISSED, (double) load.missed(), Double::sum);
      }
    }
  }

  @Override
  public void close() throws IOException {
    IdleLinks.close(loads);
  }
}
