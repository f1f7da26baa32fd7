package org.beaconrelay.app.admin.metrics;

import static org.beaconrelay.app.admin.metrics.Metric.counter;
import static org.beaconrelay.app.admin.metrics.Metric.gauge;
import static org.beaconrelay.base.text.Enums.word;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.metrics.Metric.Sample;
import org.beaconrelay.base.pki.Validity;
import org.beaconrelay.endpoint.status.BridgeStatus;
import org.beaconrelay.endpoint.status.EndpointStatus;
import org.beaconrelay.endpoint.status.PeerStatus;
import org.beaconrelay.protocol.Role;

/// The metrics of a bridge or a broker, in addition to [ProcessMetrics]. Labels contain only what
/// the operator has configured.
public final class EndpointMetrics {
  public static final List<Metric<EndpointStatus>> ALL =
      List.of(
          gauge(
              "beacon_endpoint_relays",
              "relay, state",
              "IP addresses that each --relay resolves to, counted by their connection state.",
              EndpointMetrics::relays),
          gauge(
              "beacon_endpoint_service_reachable",
              "service",
              "Bridge: 1 if the service is reachable.",
              status ->
                  targets(status, Role.BRIDGE)
                      .map(service -> new Sample(reachable(service), service.peer().name()))),
          gauge(
              "beacon_endpoint_bridge_reachable",
              "",
              "Broker: 1 if the latest attempt reached a bridge.",
              status -> targets(status, Role.BROKER).map(bridge -> new Sample(reachable(bridge)))),
          gauge(
              "beacon_endpoint_bridge_connections",
              "bridge, state",
              "Broker: open connections through each bridge process.",
              EndpointMetrics::bridgeConnections),
          gauge(
              "beacon_endpoint_bridge_service_reachable",
              "bridge, service",
              "Broker: 1 if new callers can reach the service through this bridge.",
              EndpointMetrics::bridgeServices),
          gauge(
              "beacon_endpoint_service_bridges",
              "service",
              "Broker: number of bridges through which new callers can reach the service.",
              EndpointMetrics::serviceBridges),
          counter(
              "beacon_endpoint_outages_total",
              "How often the log has reported a relay, the bridge or a service as lost.",
              EndpointStatus::outages),
          gauge(
              "beacon_endpoint_waiting_links",
              "Bridge: links that wait for a broker.",
              EndpointStatus::waitingLinks),
          gauge("beacon_endpoint_tunnels", "Tunnels, busy or idle.", EndpointStatus::tunnels),
          gauge(
              "beacon_endpoint_relay_tunnels",
              "relay",
              "Tunnels through each relay.",
              EndpointMetrics::relayTunnels),
          gauge(
              "beacon_endpoint_sessions",
              "Open sessions. A session joins one broker process and one bridge process.",
              status -> status.sessions().open()),
          counter(
              "beacon_endpoint_connection_moves_total",
              "Moves of open connections to another tunnel.",
              status -> status.sessions().moves()),
          gauge(
              "beacon_endpoint_longest_pause_seconds",
              "Longest pause of a connection that moved to another tunnel, since process start.",
              status -> status.sessions().longestPauseMs() / 1_000.0),
          gauge(
              "beacon_endpoint_connections",
              "Open connections of callers.",
              status -> status.connections().open()),
          gauge(
              "beacon_endpoint_connections_limit",
              "Limit on open connections.",
              status -> status.connections().limit()),
          gauge(
              "beacon_endpoint_service_connections_limit",
              "service",
              "Bridge: the service's limit from --max-connections NAME=N.",
              status ->
                  status.connections().serviceLimits().entrySet().stream()
                      .sorted(Map.Entry.comparingByKey())
                      .map(limit -> new Sample(limit.getValue(), limit.getKey()))),
          gauge(
              "beacon_endpoint_connections_waiting",
              "Broker: callers that wait because --max-connections is reached.",
              status -> status.connections().waiting()),
          counter(
              "beacon_endpoint_connections_opened_total",
              "Accepted connections of callers.",
              status -> status.connections().opened()),
          counter(
              "beacon_endpoint_connections_refused_total",
              "reason",
              "Callers that reached no service.",
              status ->
                  status.connections().refused().entrySet().stream()
                      .map(count -> new Sample(count.getValue(), word(count.getKey())))),
          counter(
              "beacon_endpoint_connections_reset_total",
              "reason",
              "Open connections that this endpoint has reset.",
              status ->
                  status.connections().reset().entrySet().stream()
                      .map(count -> new Sample(count.getValue(), word(count.getKey())))),
          gauge(
              "beacon_endpoint_buffer_bytes",
              "Memory for data that waits for a socket or for the peer's acknowledgement. It"
                  + " includes kernel socket buffers, as far as they exceed their initial size.",
              status -> status.sessions().bufferBytes()),
          gauge(
              "beacon_endpoint_buffer_limit_bytes",
              "Limit on beacon_endpoint_buffer_bytes.",
              status -> status.sessions().bufferLimitBytes()),
          counter(
              "beacon_endpoint_buffer_drops_total",
              "How often data was dropped for lack of memory. The peer sends the data again.",
              status -> status.sessions().drops()),
          counter(
              "beacon_endpoint_credit_wait_seconds_total",
              "Time that connections could not send, because of a slow reader or low memory.",
              status -> status.sessions().creditWaitMs() / 1_000.0),
          gauge(
              "beacon_endpoint_round_trip_seconds",
              "relay, tunnel",
              "Latest round-trip time of a tunnel, including queues. A bridge shows only its 16"
                  + " oldest tunnels for each relay address.",
              EndpointMetrics::roundTrips),
          counter(
              "beacon_endpoint_problems_total",
              "All failures, including repeats that the log omits.",
              EndpointStatus::problems),
          gauge(
              "beacon_endpoint_certificate_expiry_timestamp_seconds",
              "Unix time when this endpoint's certificate or its CA expires, whichever is first.",
              status -> status.certificateExpires().getEpochSecond()),
          gauge(
              "beacon_endpoint_certificate_lifetime_seconds",
              "Total lifetime of this endpoint's certificate or its CA, whichever expires first.",
              status -> Validity.lifetime(status.expiring()).toSeconds()));

  private EndpointMetrics() {}

  /// Counts addresses instead of listing them, because a relay can have many, and they change.
  private static Stream<Sample> relays(EndpointStatus status) {
    return status.relays().stream()
        .collect(
            Collectors.groupingBy(
                relay -> List.of(relay.peer().name(), word(relay.state())), Collectors.counting()))
        .entrySet()
        .stream()
        .map(count -> new Sample(count.getValue(), count.getKey()));
  }

  /// The peers behind the relays; nothing at an endpoint of the other role.
  private static Stream<PeerStatus> targets(EndpointStatus status, Role role) {
    return status.role() == role ? status.targets().stream() : Stream.of();
  }

  private static int reachable(PeerStatus peer) {
    return peer.isConnected() ? 1 : 0;
  }

  /// Bridges are numbered from 1, because a restarted one has another tag.
  private static Stream<Sample> ofBridges(
      EndpointStatus status, BiFunction<String, BridgeStatus, Stream<Sample>> samples) {
    return IntStream.range(0, status.bridges().size())
        .boxed()
        .flatMap(i -> samples.apply(String.valueOf(i + 1), status.bridges().get(i)));
  }

  private static Stream<Sample> bridgeConnections(EndpointStatus status) {
    return ofBridges(
        status,
        (number, bridge) ->
            Stream.of(new Sample(bridge.connections(), number, word(bridge.state()))));
  }

  private static Stream<Sample> bridgeServices(EndpointStatus status) {
    return ofBridges(
        status,
        (number, bridge) ->
            status.wantedServices().stream()
                .map(service -> new Sample(bridge.reaches(service) ? 1 : 0, number, service)));
  }

  /// Absent while all tunnels lead to bridges that cannot share them, and so tell nothing.
  private static Stream<Sample> serviceBridges(EndpointStatus status) {
    return status.wantedServices().stream()
        .filter(_ -> !status.bridges().isEmpty() || status.tunnels() == 0)
        .map(
            service ->
                new Sample(
                    status.bridges().stream().filter(bridge -> bridge.reaches(service)).count(),
                    service));
  }

  /// Tunnels are numbered from 1 for each relay, so that a new tunnel needs no new series.
  private static Stream<Sample> roundTrips(EndpointStatus status) {
    Map<String, Integer> counts = new TreeMap<>();
    List<Sample> samples = new ArrayList<>();
    for (EndpointStatus.RoundTrip each : status.sessions().roundTrips()) {
      String relay = each.relay().name();
      samples.add(
          new Sample(each.ms() / 1_000.0, relay, counts.merge(relay, 1, Integer::sum).toString()));
    }
    return samples.stream();
  }

  private static Stream<Sample> relayTunnels(EndpointStatus status) {
    Map<String, Integer> tunnels = new TreeMap<>();
    status.relays().forEach(relay -> tunnels.put(relay.peer().name(), 0));
    status
        .relayTunnels()
        .forEach((relay, count) -> tunnels.merge(relay.name(), count, Integer::sum));
    return tunnels.entrySet().stream().map(relay -> new Sample(relay.getValue(), relay.getKey()));
  }
}
