package org.beaconrelay.app.admin.metrics;

import static org.beaconrelay.app.admin.metrics.Metric.counter;
import static org.beaconrelay.app.admin.metrics.Metric.gauge;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.facts.ProcessStats;
import org.beaconrelay.app.admin.http.Response;
import org.beaconrelay.app.admin.metrics.Metric.Sample;
import org.beaconrelay.app.supervisor.ServiceState;
import org.beaconrelay.app.version.BuildInfo;

/// The metrics of every relay, bridge and broker, and what they are read from.
///
/// @param openFiles limit on file descriptors
public record ProcessMetrics(
    BuildInfo build, boolean isReady, ServiceState service, int openFiles, ProcessStats stats) {
  private static final double NS_PER_S = 1e9;
  private static final double MS_PER_S = 1e3;

  public static final List<Metric<ProcessMetrics>> ALL =
      List.of(
          Metric.info(
              "beacon_build_info",
              "version, commit, jdk",
              "Always 1.",
              now ->
                  new Sample(
                      1, now.build.version(), now.build.commit(), Runtime.version().toString())),
          gauge("beacon_ready", "1 if /readyz answers 200.", now -> now.isReady ? 1 : 0),
          gauge(
              "beacon_config_applied",
              "0 if the --config file differs from the options in use, or if a certificate, key or"
                  + " list cannot be reloaded.",
              now -> now.service.notApplied().isEmpty() ? 1 : 0),
          gauge(
              "beacon_restart_pending",
              "1 if this process still serves after systemctl restart: no new one has taken over.",
              now -> now.service.isRestartPending() ? 1 : 0),
          gauge("process_open_fds", "Open file descriptors.", now -> now.stats.openFds()),
          gauge("process_max_fds", "Limit on file descriptors.", ProcessMetrics::openFiles),
          counter(
              "process_cpu_seconds_total",
              "User and system CPU time.",
              now -> now.stats.cpu().toNanos() / NS_PER_S),
          gauge(
              "process_resident_memory_bytes",
              "Resident memory.",
              now -> now.stats.residentBytes()),
          gauge(
              "process_start_time_seconds",
              "Unix time when the process started.",
              _ -> ProcessStats.started().toEpochMilli() / MS_PER_S),
          gauge(
              "beacon_heap_used_bytes",
              "Used heap, including garbage.",
              now -> now.stats.heapUsedBytes()),
          gauge(
              "beacon_heap_limit_bytes", "Maximum heap size.", now -> now.stats.heapLimitBytes()));

  /// Answers with these metrics, and the relay's or endpoint's.
  public Response page(Stream<MetricSnapshot> others) {
    return page(others, Stream.empty());
  }

  /// @param large built only while they are sent, so they must not be able to fail
  public Response page(Stream<MetricSnapshot> others, Stream<MetricSnapshot> large) {
    List<MetricSnapshot> read = Stream.concat(Metric.read(ALL, this), others).toList();
    return Metric.page(Stream.concat(read.stream(), large));
  }
}
