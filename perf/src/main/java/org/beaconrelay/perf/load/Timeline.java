package org.beaconrelay.perf.load;

import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import org.jspecify.annotations.Nullable;

/// What a run has measured in each second. The printed percentiles, the interval log and the page
/// all come from here. It keeps no histogram of a second, so a long run needs little memory.
///
/// **Thread:** confined to one. **Owns:** the file of the log.
final class Timeline implements Closeable {
  /// The precision of all histograms.
  static final int DIGITS = 3;

  /// @param endS since the beginning of the measurement
  /// @param perSecond completed operations, or bytes
  /// @param count of the measured times; without any, the percentiles are 0
  record Second(double endS, double perSecond, long count, long p50Ns, long p99Ns, long maxNs) {}

  private final Histogram total = new Histogram(DIGITS);
  private final List<Second> seconds = new ArrayList<>();
  private final @Nullable Path logFile;
  private @Nullable PrintStream log;
  private @Nullable HistogramLogWriter writer;
  private double elapsedS;

  /// @param logFile for an interval log of HdrHistogram. It is replaced at the first interval
  Timeline(@Nullable Path logFile) {
    this.logFile = logFile;
  }

  /// Adds an interval of about a second.
  ///
  /// @param done the operations or bytes that were completed in it
  void addSecond(Histogram timesNs, long done, long lengthNs) throws IOException {
    add(timesNs);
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

  /// Adds times that count for no second: those of operations that end after the last one.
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

  /// All times, in nanoseconds.
  Histogram total() {
    return total;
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
