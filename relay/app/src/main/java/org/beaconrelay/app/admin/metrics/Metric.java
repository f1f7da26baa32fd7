package org.beaconrelay.app.admin.metrics;

import static org.beaconrelay.base.text.Enums.word;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.http.Response;
import org.beaconrelay.endpoint.status.TimeHistogram;
import org.beaconrelay.server.metrics.Histogram;

/// A metric of Prometheus. A test compares all of them with the tables in docs/metrics.md.
///
/// No label contains an address of a link, an info_hash or anything else that an endpoint sent,
/// except the name of a broker that a bridge has admitted.
///
/// @param <S> the source of its values
/// @param key the name in Prometheus
/// @param labels label names, separated by commas; empty if there are none
public record Metric<S>(
    String key, Type type, String labels, String doc, Function<S, MetricSnapshot> reader) {
  private static final double NS_PER_S = 1e9;

  /// The metric types of Prometheus.
  public enum Type {
    COUNTER,
    GAUGE,
    HISTOGRAM
  }

  /// A value, exact up to 2^53.
  ///
  /// @param labelValues one for each label of the metric
  record Sample(double value, List<String> labelValues) {
    Sample(double value, String... labelValues) {
      this(value, List.of(labelValues));
    }

    /// One sample for each constant, whose name is the value of the only label.
    static <E extends Enum<E>> Stream<Sample> each(E[] constants, ToLongFunction<E> count) {
      return Arrays.stream(constants)
          .map(constant -> new Sample(count.applyAsLong(constant), word(constant)));
    }

    private Labels labels(List<String> names) {
      return names.isEmpty() ? Labels.EMPTY : Labels.of(names, labelValues);
    }
  }

  private static List<String> names(String labels) {
    return labels.isEmpty() ? List.of() : List.of(labels.split(", ", -1));
  }

  static <S> Metric<S> counter(String key, String doc, ToDoubleFunction<S> value) {
    return counter(key, "", doc, source -> Stream.of(new Sample(value.applyAsDouble(source))));
  }

  static <S> Metric<S> counter(
      String key, String labels, String doc, Function<S, Stream<Sample>> samples) {
    List<String> names = names(labels);
    Function<Sample, CounterDataPointSnapshot> point =
        sample -> new CounterDataPointSnapshot(sample.value(), sample.labels(names), null, 0);
    MetricMetadata about = new MetricMetadata(key, doc);
    Function<S, MetricSnapshot> reader =
        source -> new CounterSnapshot(about, samples.apply(source).map(point).toList());
    return new Metric<>(key, Type.COUNTER, labels, doc, reader);
  }

  static <S> Metric<S> gauge(String key, String doc, ToDoubleFunction<S> value) {
    return gauge(key, "", doc, source -> Stream.of(new Sample(value.applyAsDouble(source))));
  }

  /// @param samples without any, the metric is absent
  static <S> Metric<S> gauge(
      String key, String labels, String doc, Function<S, Stream<Sample>> samples) {
    List<String> names = names(labels);
    Function<Sample, GaugeDataPointSnapshot> point =
        sample -> new GaugeDataPointSnapshot(sample.value(), sample.labels(names), null);
    MetricMetadata about = new MetricMetadata(key, doc);
    Function<S, MetricSnapshot> reader =
        source -> new GaugeSnapshot(about, samples.apply(source).map(point).toList());
    return new Metric<>(key, Type.GAUGE, labels, doc, reader);
  }

  /// A gauge that is always 1, for the sake of its labels.
  static <S> Metric<S> info(String key, String labels, String doc, Function<S, Sample> sample) {
    MetricMetadata about = new MetricMetadata(key, doc);
    List<String> names = names(labels);
    Function<S, Labels> values = source -> sample.apply(source).labels(names);
    Function<S, MetricSnapshot> reader =
        source -> new InfoSnapshot(about, List.of(new InfoDataPointSnapshot(values.apply(source))));
    return new Metric<>(key, Type.GAUGE, labels, doc, reader);
  }

  static <S> Metric<S> histogram(String key, String doc, Function<S, Histogram> histogram) {
    MetricMetadata about = new MetricMetadata(key, doc);
    Function<S, MetricSnapshot> reader =
        source -> new HistogramSnapshot(about, List.of(point(histogram.apply(source))));
    return new Metric<>(key, Type.HISTOGRAM, "", doc, reader);
  }

  /// @param times for each value of the only label
  static <S> Metric<S> histograms(
      String key, String label, String doc, Function<S, Map<String, TimeHistogram>> times) {
    MetricMetadata about = new MetricMetadata(key, doc);
    Function<Map.Entry<String, TimeHistogram>, HistogramDataPointSnapshot> point =
        each -> point(each.getValue(), Labels.of(label, each.getKey()));
    Function<S, MetricSnapshot> reader =
        source ->
            new HistogramSnapshot(
                about, times.apply(source).entrySet().stream().map(point).toList());
    return new Metric<>(key, Type.HISTOGRAM, label, doc, reader);
  }

  private static HistogramDataPointSnapshot point(TimeHistogram times, Labels labels) {
    List<Double> bounds =
        Stream.concat(
                TimeHistogram.BOUNDS_MS.stream().map(ms -> ms / 1_000.0),
                Stream.of(Double.POSITIVE_INFINITY))
            .toList();
    return new HistogramDataPointSnapshot(
        ClassicHistogramBuckets.of(bounds, times.counts()),
        times.sumNs() / NS_PER_S,
        labels,
        Exemplars.EMPTY,
        0);
  }

  private static HistogramDataPointSnapshot point(Histogram histogram) {
    int buckets = histogram.buckets();
    double[] bounds = new double[buckets + 1];
    Arrays.setAll(
        bounds, i -> i < buckets ? histogram.boundNs(i) / NS_PER_S : Double.POSITIVE_INFINITY);
    long[] counts = IntStream.rangeClosed(0, buckets).mapToLong(histogram::count).toArray();
    return new HistogramDataPointSnapshot(
        ClassicHistogramBuckets.of(bounds, counts),
        histogram.sumNs() / NS_PER_S,
        Labels.EMPTY,
        Exemplars.EMPTY,
        0);
  }

  public static <S> Stream<MetricSnapshot> read(List<Metric<S>> metrics, S source) {
    return metrics.stream().map(metric -> metric.reader().apply(source));
  }

  /// The text format of Prometheus. It reads and sends one metric at a time. Thousands of series at
  /// once would outlive the young generation, and their collection would pause the event loops.
  static Response page(Stream<MetricSnapshot> metrics) {
    PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
    return Response.stream(
        PrometheusTextFormatWriter.CONTENT_TYPE,
        out -> {
          for (Iterator<MetricSnapshot> each = metrics.iterator(); each.hasNext(); ) {
            writer.write(out, MetricSnapshots.of(each.next()));
          }
        },
        metrics::close);
  }
}
