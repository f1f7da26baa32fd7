package org.beaconrelay.app.admin.status;

import static org.beaconrelay.app.admin.status.StatusText.time;
import static org.beaconrelay.base.text.Enums.word;

import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.api.EndpointStatusJson;
import org.beaconrelay.app.admin.api.EndpointStatusJson.BridgeProcess;
import org.beaconrelay.app.admin.api.EndpointStatusJson.Connections;
import org.beaconrelay.app.admin.api.EndpointStatusJson.Invitation;
import org.beaconrelay.app.admin.api.EndpointStatusJson.LastProblem;
import org.beaconrelay.app.admin.api.EndpointStatusJson.Peer;
import org.beaconrelay.app.admin.api.EndpointStatusJson.Sessions;
import org.beaconrelay.app.admin.api.TrafficTotals;
import org.beaconrelay.app.admin.facts.ProcessStats;
import org.beaconrelay.app.admin.http.Response;
import org.beaconrelay.app.supervisor.ServiceState;
import org.beaconrelay.endpoint.status.BridgeStatus;
import org.beaconrelay.endpoint.status.EndpointStatus;
import org.beaconrelay.endpoint.status.EndpointStatus.Problem;
import org.beaconrelay.endpoint.status.PeerStatus;
import org.beaconrelay.endpoint.status.Traffic;
import org.beaconrelay.identity.IdentityStatus;
import org.beaconrelay.protocol.Role;

/// The status of a bridge or a broker, for programs and for people.
///
/// @param reasons why it is not ready; empty if it is
public record EndpointStatusPages(
    EndpointStatus status,
    Traffic traffic,
    IdentityStatus identity,
    String version,
    List<String> reasons,
    ServiceState service) {
  private Stream<String> ownProblems() {
    return Stream.concat(
        identity.problems(Instant.now()).stream(), status.serviceFaults().stream());
  }

  // ---- for programs

  public Response json() {
    Map<String, Integer> relayTunnels = new LinkedHashMap<>();
    status.relayTunnels().forEach((relay, tunnels) -> relayTunnels.put(relay.place(), tunnels));
    Optional<List<Peer>> targets = Optional.of(peers(status.targets()));
    EndpointStatus.Sessions sessions = status.sessions();
    EndpointStatus.Connections callers = status.connections();
    Optional<Problem> last = Optional.ofNullable(status.lastProblem());
    return Response.json(
        new EndpointStatusJson(
            word(status.role()),
            version,
            ProcessStats.started(),
            reasons.isEmpty(),
            reasons,
            Stream.concat(service.problems().stream(), ownProblems()).toList(),
            peers(status.relays()),
            status.role() == Role.BRIDGE ? targets : Optional.empty(),
            status.role() == Role.BROKER ? targets : Optional.empty(),
            status.bridges().stream().map(EndpointStatusPages::process).toList(),
            status.serviceFaults(),
            identity.listProblem(),
            identity.renewalProblem(),
            identity.caEnd(),
            identity.invitations().stream()
                .map(it -> new Invitation(it.broker(), it.end()))
                .toList(),
            status.tag(),
            status.brokers(),
            status.waitingLinks(),
            status.tunnels(),
            relayTunnels,
            status.keyExchanges(),
            new Sessions(sessions.open(), sessions.moves(), sessions.longestPauseMs()),
            new Connections(
                callers.open(),
                callers.waiting(),
                callers.limit(),
                callers.opened(),
                callers.refused()),
            TrafficTotals.of(traffic),
            service.isRestartPending(),
            service.notApplied(),
            service.dnsProblem(),
            service.earlier(),
            new LastProblem(last.map(Problem::at), last.map(Problem::text)),
            status.certificateExpires()));
  }

  private List<Peer> peers(List<PeerStatus> peers) {
    return peers.stream().map(this::peer).toList();
  }

  private Peer peer(PeerStatus peer) {
    return new Peer(
        peer.peer().name(),
        peer.peer().address(),
        peer.state(),
        peer.state() == PeerStatus.State.CONNECTED && isCurrent(peer),
        peer.since(),
        peer.links(),
        peer.problem());
  }

  private static BridgeProcess process(BridgeStatus bridge) {
    return new BridgeProcess(
        bridge.tag(),
        bridge.state(),
        bridge.services(),
        bridge.unreachable(),
        bridge.tunnels(),
        bridge.connections());
  }

  // ---- for people

  public Response text() {
    StatusText text = new StatusText(word(status.role()), version, reasons, service);
    ownProblems().forEach(problem -> text.add("problem", problem));
    Problem last = status.lastProblem();
    text.add("last problem", last == null ? "none" : time(last.at()) + " " + last.text());
    Stream.concat(status.relays().stream(), status.targets().stream())
        .sorted(Comparator.comparing(PeerStatus::isConnected)) // lost peers come first
        .forEach(peer -> add(text, peer));
    status.bridges().forEach(bridge -> text.add("bridge process", describe(bridge)));
    status.brokers().forEach((name, tunnels) -> text.add("broker", name + ": tunnels " + tunnels));
    EndpointStatus.Connections connections = status.connections();
    long refused = connections.refused().values().stream().mapToLong(Long::longValue).sum();
    if (status.role() == Role.BRIDGE) {
      text.add("tag", status.tag());
      text.add("waiting links", String.valueOf(status.waitingLinks()));
    }
    text.add("tunnels", String.valueOf(status.tunnels()));
    status
        .relayTunnels()
        .forEach((relay, tunnels) -> text.add("relay tunnels", relay.place() + ": " + tunnels));
    status
        .keyExchanges()
        .forEach((name, tunnels) -> text.add("key exchange", name + ": tunnels " + tunnels));
    EndpointStatus.Sessions sessions = status.sessions();
    text.add(
        "sessions",
        "%d open; since the start: connections moved %d times to another tunnel, longest pause %d ms"
            .formatted(sessions.open(), sessions.moves(), sessions.longestPauseMs()));
    text.add(
        "connections",
        "%d open of at most %d, %d waiting; since the start: %d opened, %d refused"
            .formatted(
                connections.open(),
                connections.limit(),
                connections.waiting(),
                connections.opened(),
                refused));
    TrafficText.addTo(text, traffic);
    return text.add("certificate", "valid until " + time(status.certificateExpires())).answer();
  }

  private static String describe(BridgeStatus bridge) {
    return "%s: %s, connections %d, tunnels %d, services %s"
        .formatted(
            bridge.tag(),
            word(bridge.state()),
            bridge.connections(),
            bridge.tunnels(),
            bridge.services().stream()
                .map(
                    name ->
                        bridge.unreachable().contains(name) ? name + " (down or unhealthy)" : name)
                .collect(Collectors.joining(", ")));
  }

  /// Whether an open link backs the state. Nothing tests an unused relay or bridge, so it may have
  /// stopped since. A bridge tests its services.
  private boolean isCurrent(PeerStatus peer) {
    return peer.links() > 0
        || status.relayTunnels().containsKey(peer.peer())
        || (status.role() == Role.BRIDGE && status.targets().contains(peer));
  }

  private void add(StatusText text, PeerStatus peer) {
    String state =
        switch (peer.state()) {
          case UNTRIED -> "not tried yet";
          case UNTESTED -> "not tested; it counts as reachable until a caller fails";
          case CONNECTED ->
              isCurrent(peer)
                  ? "connected since " + time(peer.since())
                  : "carries no tunnel now; the last attempt to connect succeeded";
          case LOST ->
              "%s since %s: %s"
                  .formatted(
                      peer.peer().isHealth() ? "bad" : "no connection",
                      time(peer.since()),
                      peer.problem());
        };
    text.add(peer.peer().kind(), (peer.peer().place() + " " + state).strip());
  }
}
