package org.beaconrelay.endpoint.status;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.beaconrelay.endpoint.status.PeerStatus.Peer;
import org.beaconrelay.machines.CallerRefusal;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.session.RefuseReason;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The current state of an endpoint, for its operator. It names no caller and no info_hash.
///
/// @param tag of a bridge process; empty at a broker
/// @param relays the relays: one for each address of their names
/// @param targets the peers behind the relays: the services of a bridge, or the bridge of a broker
/// @param bridges at a broker: the bridge processes with which it shares tunnels
/// @param wantedServices at a broker: the services of its listeners
/// @param listenerFault at a broker: why its listeners make it unfit for callers; else empty
/// @param brokerCount see [#brokers]
/// @param tunnels authenticated tunnels, in use or not
/// @param defersDials at a broker: whether it lets other brokers dial first, until it has a caller
/// @param relayTunnels the number of tunnels through each relay
/// @param keyExchangeCount see [#keyExchanges]
/// @param outages how often something was lost
/// @param problems how often something has failed
/// @param lastProblem null if there was none
/// @param expiring the endpoint's certificate or its CA, whichever expires first
public record EndpointStatus(
    Role role,
    String tag,
    List<PeerStatus> relays,
    List<PeerStatus> targets,
    List<BridgeStatus> bridges,
    List<String> wantedServices,
    String listenerFault,
    Supplier<SortedMap<String, Integer>> brokerCount,
    int tunnels,
    boolean defersDials,
    SortedMap<Peer, Integer> relayTunnels,
    Supplier<SortedMap<String, Integer>> keyExchangeCount,
    Sessions sessions,
    Connections connections,
    long outages,
    long problems,
    @Nullable Problem lastProblem,
    X509Certificate expiring) {
  /// Connections of one session share its tunnels, and continue in another one if theirs ends.
  ///
  /// @param open number of sessions
  /// @param moves how often a connection has continued in another tunnel
  /// @param longestPauseMs how long a connection was without a tunnel before it continued
  /// @param bufferBytes the memory that the data of connections takes
  /// @param bufferLimitBytes the budget for `bufferBytes`
  /// @param drops how often data was dropped for lack of memory, and asked for again
  /// @param creditWaitMs how long connections could not be read for lack of credit, added up
  /// @param roundTrips one for each tunnel that has measured it; at a bridge, only of a sample
  public record Sessions(
      int open,
      long moves,
      long longestPauseMs,
      long bufferBytes,
      long bufferLimitBytes,
      long drops,
      long creditWaitMs,
      List<RoundTrip> roundTrips) {}

  /// The latest round trip of a tunnel, from this endpoint through a relay to the other one and
  /// back.
  public record RoundTrip(Peer relay, long ms) {}

  /// The connections of callers.
  ///
  /// @param open the connections that are open, or wait for a tunnel
  /// @param waiting further ones, which wait for room within `limit`
  /// @param serviceLimits at a bridge: the limits of the services that have their own
  /// @param opened total number of accepted connections
  /// @param refused total number of refused connections
  /// @param reset total number of open connections that this endpoint has reset
  public record Connections(
      int open,
      int waiting,
      int limit,
      Map<String, Integer> serviceLimits,
      long opened,
      Map<CallerRefusal, Long> refused,
      Map<ResetReason, Long> reset) {}

  /// Something that has failed.
  public record Problem(Instant at, String text) {}

  /// At a bridge that issues certificates: the names of the connected brokers, with the number of
  /// their tunnels. It visits each tunnel now.
  public SortedMap<String, Integer> brokers() {
    return brokerCount.get();
  }

  /// How the tunnels have agreed on their keys, by names of TLS, with the number of tunnels. It
  /// visits each tunnel now.
  public SortedMap<String, Integer> keyExchanges() {
    return keyExchangeCount.get();
  }

  /// When the endpoint's certificate or its CA expires.
  public Instant certificateExpires() {
    return expiring.getNotAfter().toInstant();
  }

  /// The links of a bridge that wait for a broker.
  public int waitingLinks() {
    return relays.stream().mapToInt(PeerStatus::links).sum();
  }

  /// Why listeners of a broker lead nowhere although it has bridges: one sentence for each service.
  public List<String> serviceFaults() {
    return wantedServices.stream()
        .filter(service -> leadsNowhere(service, bridges))
        .map(this::serviceFault)
        .toList();
  }

  /// Whether there are bridges, but none reaches this service.
  public static boolean leadsNowhere(String service, List<BridgeStatus> bridges) {
    return !bridges.isEmpty() && bridges.stream().noneMatch(bridge -> bridge.reaches(service));
  }

  /// Why no bridge leads to this service, if none does.
  public String serviceFault(String service) {
    boolean isOffered = bridges.stream().anyMatch(bridge -> bridge.offers(service));
    if (service.isEmpty()) {
      return isOffered
          ? "its service is down or unhealthy at every bridge"
          : "--listen names no service, and no bridge offers this broker a default service. Write"
              + " --listen ADDRESS=NAME, or ask the bridge's operator to allow it with `beacon"
              + " change`";
    }
    return (isOffered
            ? "the service \"%s\" of --listen is down or unhealthy at every bridge"
            : "no bridge offers the service \"%s\" of --listen to this broker. "
                + RefuseReason.ACCESS_ADVICE)
        .formatted(service);
  }

  /// Whether a relay is connected.
  public boolean hasRelay() {
    return tunnels > 0 || relays.stream().anyMatch(PeerStatus::isConnected);
  }

  /// Why callers cannot reach a service now, in one sentence; empty if they can.
  public String fault() {
    if (!hasRelay()) {
      return relays.stream()
          .min(Comparator.comparing(relay -> relay.problem().isEmpty()))
          .map(PeerStatus::fault)
          .orElse("no relay has an address");
    }
    return targets.stream()
        .filter(target -> !target.isConnected())
        .findFirst()
        .map(PeerStatus::fault)
        .orElse(
            role == Role.BROKER && tunnels == 0 && !defersDials
                ? "no tunnel to the bridge is open"
                : listenerFault);
  }
}
