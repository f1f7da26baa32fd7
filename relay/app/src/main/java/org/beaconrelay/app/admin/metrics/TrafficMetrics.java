package org.beaconrelay.app.admin.metrics;

import static org.beaconrelay.app.admin.metrics.Metric.counter;
import static org.beaconrelay.app.admin.metrics.Metric.gauge;
import static org.beaconrelay.app.admin.metrics.Metric.histograms;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.metrics.Metric.Sample;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.endpoint.status.TimeHistogram;
import org.beaconrelay.endpoint.status.Traffic;
import org.beaconrelay.endpoint.status.Traffic.BrokerRow;
import org.beaconrelay.endpoint.status.Traffic.Counts;
import org.beaconrelay.endpoint.status.Traffic.ServiceRow;
import org.beaconrelay.protocol.Role;

/// The metrics of a bridge or a broker by service, and of a bridge by broker.
public final class TrafficMetrics {
  public static final List<Metric<Traffic>> ALL =
      List.of(
          counter(
              "beacon_endpoint_service_bytes_total",
              "service, direction",
              "Bytes between callers and the service, counted as they flow, without resends.",
              traffic ->
                  traffic.services().stream().flatMap(row -> bytes(row.name(), row.counts()))),
          gauge(
              "beacon_endpoint_service_connections",
              "service",
              "Open connections to the service.",
              byService(ServiceRow::open)),
          counter(
              "beacon_endpoint_service_connections_opened_total",
              "service",
              "Bridge: connections opened to the service. Broker: callers accepted for it.",
              byService(row -> row.counts().opened())),
          counter(
              "beacon_endpoint_service_connections_refused_total",
              "service",
              "Callers that did not reach the service.",
              byService(row -> row.counts().refused())),
          histograms(
              "beacon_bridge_service_connect_seconds",
              "service",
              "Time to connect to the service, including DNS.",
              traffic -> times(traffic, ServiceRow::connect)),
          histograms(
              "beacon_endpoint_service_first_byte_seconds",
              "service",
              "Time from a caller's first byte to the service's first byte. At a broker, it"
                  + " includes the network delay and any wait for a tunnel.",
              traffic -> times(traffic, ServiceRow::firstByte)),
          gauge(
              "beacon_endpoint_service_waiting_callers",
              "service",
              "Callers that are waiting for the service's first byte.",
              byService(row -> row.waits().waiting())),
          gauge(
              "beacon_endpoint_service_oldest_wait_seconds",
              "service",
              "Longest time that a current caller has waited for the service's first byte.",
              byService(row -> row.waits().oldestWaitMs() / 1_000.0)),
          counter(
              "beacon_bridge_broker_bytes_total",
              "broker, direction",
              "Bytes between the broker's callers and all services, counted as they flow.",
              traffic ->
                  traffic.brokers().stream().flatMap(row -> bytes(label(row), row.counts()))),
          gauge(
              "beacon_bridge_broker_connections",
              "broker",
              "Open connections of the broker's callers.",
              byBroker(BrokerRow::open)),
          counter(
              "beacon_bridge_broker_connections_opened_total",
              "broker",
              "Connections that the broker's callers have opened to services.",
              byBroker(row -> row.counts().opened())),
          counter(
              "beacon_bridge_broker_connections_refused_total",
              "broker",
              "Callers that did not reach a service.",
              byBroker(row -> row.counts().refused())),
          gauge(
              "beacon_bridge_broker_round_trip_seconds",
              "broker",
              "Latest round trip of a connected broker's slowest tunnel, including queues.",
              traffic ->
                  traffic.brokers().stream()
                      .map(row -> new Sample(row.roundTripMs() / 1_000.0, label(row)))
                      .filter(sample -> sample.value() >= 0)));

  private TrafficMetrics() {}

  public static List<Metric<Traffic>> of(Role role) {
    return ALL.stream()
        .filter(metric -> role == Role.BRIDGE || !metric.key().startsWith("beacon_bridge_"))
        .toList();
  }

  /// The format of Prometheus would pass control characters on to a terminal.
  private static String label(BrokerRow broker) {
    return Quoted.line(broker.name());
  }

  private static Stream<Sample> bytes(String name, Counts counts) {
    return Stream.of(
        new Sample(counts.toServiceBytes(), name, "to_service"),
        new Sample(counts.fromServiceBytes(), name, "from_service"));
  }

  private static Function<Traffic, Stream<Sample>> byService(ToDoubleFunction<ServiceRow> value) {
    return traffic ->
        traffic.services().stream().map(row -> new Sample(value.applyAsDouble(row), row.name()));
  }

  private static Function<Traffic, Stream<Sample>> byBroker(ToDoubleFunction<BrokerRow> value) {
    return traffic ->
        traffic.brokers().stream().map(row -> new Sample(value.applyAsDouble(row), label(row)));
  }

  private static Map<String, TimeHistogram> times(
      Traffic traffic, Function<ServiceRow, TimeHistogram> of) {
    return traffic.services().stream().collect(Collectors.toMap(ServiceRow::name, of));
  }
}
