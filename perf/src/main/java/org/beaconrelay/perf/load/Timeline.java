package org.beaconrelay.perf.load;

import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import org.beaconrelay.base.text.SecretText;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.FigureSpread;
import org.jspecify.annotations.Nullable;

/// The measurements of a run for each second. The printed percentiles, the interval log and the
/// page all come from here. It keeps no histogram of a second, so a long run needs little memory.
///
/// **Thread:** confined to one. **Owns:** the file of the log.
final class Timeline implements Closeable {
  /// The precision of all histograms.
  static final int DIGITS = 3;

  private static final int POINTS_PER_NINE = 20;

  /// @param endS since the beginning of the measurement
  /// @param perSecond completed operations, or bytes
  /// @param count of the measured times; without any, the percentiles are 0
  record Second(double endS, double perSecond, long count, long p50Ns, long p99Ns, long maxNs) {}

  /// The operations that were rejected or left out, if the run has ended early.
  final Map<Figure, Double> losses = new EnumMap<>(Figure.class);

  private final Histogram total = new Histogram(DIGITS);
  private final List<Second> seconds = new ArrayList<>();
  private final List<Double> bulkPerSecond = new ArrayList<>();
  private final List<String> verdict = new ArrayList<>();
  private final @Nullable Path logFile;
  private @Nullable PrintStream log;
  private @Nullable HistogramLogWriter writer;
  private double elapsedS;
  private double allDone;

  /// @param logFile for an interval log of HdrHistogram. It is replaced at the first interval
  Timeline(@Nullable Path logFile) {
    this.logFile = logFile;
  }

  /// Adds an interval of about a second.
  ///
  /// @param done the operations or bytes that were completed in it
  void addSecond(Histogram timesNs, long done, long lengthNs) throws IOException {
    add(timesNs);
    allDone += (double) done;
    elapsedS += lengthNs / 1e9;
    seconds.add(
        new Second(
            elapsedS,
            done * 1e9 / lengthNs,
            timesNs.getTotalCount(),
            timesNs.getValueAtPercentile(50),
            timesNs.getValueAtPercentile(99),
            timesNs.getMaxValue()));
  }

  /// Adds the bulk data that has arrived in the last interval, beside its operations.
  void addBulk(long bytes, long lengthNs) {
    bulkPerSecond.add(bytes * 1e9 / lengthNs);
  }

  /// Bytes, for each of [#seconds]; empty unless there was bulk data beside operations.
  List<Double> bulkPerSecond() {
    return List.copyOf(bulkPerSecond);
  }

  /// Adds times that count for no second, because their operations end after the last one.
  void add(Histogram timesNs) throws IOException {
    total.add(timesNs);
    if (logFile == null) {
      return;
    }
    if (writer == null) {
      log = new PrintStream(Files.newOutputStream(logFile), false, StandardCharsets.US_ASCII);
      writer = new HistogramLogWriter(log);
      writer.outputLogFormatVersion();
      writer.outputComment("beacon load: values in nanoseconds, Interval_Max in milliseconds");
      writer.outputStartTime(timesNs.getStartTimeStamp());
      writer.outputBaseTime(timesNs.getStartTimeStamp());
      writer.setBaseTime(timesNs.getStartTimeStamp());
      writer.outputLegend();
    }
    writer.outputIntervalHistogram(timesNs);
  }

  /// Prints a finding about the run, and keeps it for the page.
  void say(String finding) {
    Progress.say(finding);
    verdict.add(SecretText.hide(finding));
  }

  /// The findings, as the terminal has shown them.
  List<String> verdict() {
    return List.copyOf(verdict);
  }

  /// All times, in nanoseconds.
  Histogram total() {
    return total;
  }

  /// Puts nothing if there are no times.
  void putLatencies(Map<Figure, Double> figures) {
    putPercentile(figures, Figure.P50, total, 50);
    putPercentile(figures, Figure.P90, total, 90);
    putPercentile(figures, Figure.P99, total, 99);
    putPercentile(figures, Figure.P99_9, total, 99.9);
    putPercentile(figures, Figure.MAX, total, 100);
    // A pause of a virtual machine spoils one second, but not the median of all.
    List<Double> p99 =
        seconds.stream()
            .filter(second -> second.count() > 0)
            .map(second -> second.p99Ns() / 1e3)
            .toList();
    if (!p99.isEmpty()) {
      figures.put(Figure.P99_TYPICAL, FigureSpread.of(p99).median());
    }
  }

  static void putPercentile(
      Map<Figure, Double> figures, Figure figure, Histogram timesNs, double percentile) {
    if (timesNs.getTotalCount() > 0) {
      figures.put(figure, timesNs.getValueAtPercentile(percentile) / 1e3);
    }
  }

  /// Microseconds by percentile, with as many points for each further nine; empty without times.
  SortedMap<Double, Double> percentiles() {
    SortedMap<Double, Double> times = new TreeMap<>();
    if (total.getTotalCount() > 0) {
      int nines = (int) Math.log10((double) total.getTotalCount()) + 1;
      for (int step = 0; step <= nines * POINTS_PER_NINE; step++) {
        double percentile = 100 - 100 / Math.pow(10, (double) step / POINTS_PER_NINE);
        times.put(percentile, total.getValueAtPercentile(percentile) / 1e3);
      }
    }
    return times;
  }

  /// Operations or bytes, over all seconds.
  double perSecond() {
    return allDone / elapsedS;
  }

  List<Second> seconds() {
    return List.copyOf(seconds);
  }

  /// @throws IOException if the log is incomplete
  @Override
  public void close() throws IOException {
    if (log != null) {
      log.close();
      if (log.checkError()) {
        throw new IOException(logFile + " is incomplete: check whether its disk is full");
      }
    }
  }
}
