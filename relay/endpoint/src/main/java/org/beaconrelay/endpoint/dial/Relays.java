package org.beaconrelay.endpoint.dial;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.endpoint.status.PeerStatus;
import org.beaconrelay.endpoint.status.PeerStatus.Peer;
import org.beaconrelay.endpoint.status.Reachability;
import org.jspecify.annotations.Nullable;

/// The relays of an endpoint: their addresses, and whether they can be reached. Each address of a
/// name is one replica.
///
/// **Thread:** any.
public final class Relays {
  /// Resolves host names. After a failure it returns the last answer, because the links of an
  /// address are closed when it goes. [LinkDialler#addressOf] decides where a new link may go.
  public interface Resolver {
    List<InetAddress> resolve(String host) throws UnknownHostException;
  }

  /// The relays as configured.
  ///
  /// @param unknown the status of each, for as long as it has no replica
  private record Names(RelayRoute route, Map<HostPort, PeerStatus> unknown) {}

  private final EndpointObserver observer;
  private final Resolver resolver;
  private final Map<Replica, Reachability> replicas = new ConcurrentHashMap<>();
  private volatile Names names;

  public Relays(RelayRoute route, EndpointObserver observer, Resolver resolver) {
    this.names = namesOf(route);
    this.observer = observer;
    this.resolver = resolver;
  }

  // ---- addresses

  public RelayRoute route() {
    return names.route();
  }

  /// Forgets the relays that are not among these. The next [#lookUp] finds the new ones.
  ///
  /// @return whether anything has changed
  public synchronized boolean use(RelayRoute next) {
    if (next.equals(route())) {
      return false;
    }
    names = namesOf(next);
    replicas.keySet().removeIf(replica -> !next.relays().contains(replica.relay()));
    return true;
  }

  private static Names namesOf(RelayRoute route) {
    Map<HostPort, PeerStatus> unknown = new ConcurrentHashMap<>();
    route
        .relays()
        .forEach(relay -> unknown.put(relay, withoutAddress(relay, PeerStatus.State.UNTRIED, "")));
    return new Names(route, unknown);
  }

  private static PeerStatus withoutAddress(HostPort relay, PeerStatus.State state, String problem) {
    return new PeerStatus(
        new Peer("relay", relay.toString(), ""), state, Instant.now(), 0, problem);
  }

  /// Resolves all relays, and reports every unknown name to the observer. Blocks.
  ///
  /// @return an empty list if no relay has ever had an address
  public List<Replica> lookUp() {
    while (true) {
      Names current = names;
      Set<Replica> found = resolve(current);
      synchronized (this) {
        if (current.route().equals(route())) { // or a slow lookup would bring a removed relay back
          replicas.keySet().retainAll(found);
          found.forEach(this::at);
          return List.copyOf(found);
        }
      }
    }
  }

  private Set<Replica> resolve(Names current) {
    Set<Replica> found = new LinkedHashSet<>();
    for (HostPort relay : current.route().relays()) {
      HttpProxy proxy = current.route().proxies().get(relay);
      try {
        found.addAll(replicasOf(relay, proxy, resolver));
        current.unknown().put(relay, withoutAddress(relay, PeerStatus.State.UNTRIED, ""));
      } catch (UnknownHostException e) {
        String place = proxy == null ? relay.toString() : relay + ": proxy " + proxy.address();
        observer.onProblem("relay %s: %s".formatted(place, ErrorText.of(e)));
        String why = (proxy == null ? "" : "proxy " + proxy.address() + ": ") + ErrorText.of(e);
        current
            .unknown()
            .computeIfPresent(
                relay,
                (_, before) ->
                    before.problem().equals(why)
                        ? before
                        : withoutAddress(relay, PeerStatus.State.LOST, why));
      }
    }
    return found;
  }

  static List<Replica> replicasOf(HostPort relay, @Nullable HttpProxy proxy, Resolver resolver)
      throws UnknownHostException {
    HostPort target = proxy == null ? relay : proxy.address();
    return resolver.resolve(target.host()).stream()
        .map(address -> new Replica(relay, new InetSocketAddress(address, target.port()), proxy))
        .toList();
  }

  // ---- reachability

  /// A dial can outlast its relay. Its reports then appear nowhere.
  public synchronized Reachability at(Replica replica) {
    if (!route().relays().contains(replica.relay())) {
      return new Reachability(replica.peer(), EndpointObserver.SILENT);
    }
    return replicas.computeIfAbsent(replica, added -> new Reachability(added.peer(), observer));
  }

  /// See [Reachability#reportNews].
  public void reportNews() {
    replicas.values().forEach(Reachability::reportNews);
  }

  /// Each address, and each relay that has none.
  public List<PeerStatus> status() {
    Map<Replica, Reachability> known;
    Names current;
    synchronized (this) { // or a lookup could make a relay appear twice, or not at all
      known = Map.copyOf(replicas);
      current = names;
    }
    Set<HostPort> withAddress =
        known.keySet().stream().map(Replica::relay).collect(Collectors.toSet());
    return Stream.concat(
            known.values().stream().map(Reachability::status),
            current.unknown().entrySet().stream()
                .filter(relay -> !withAddress.contains(relay.getKey()))
                .map(Map.Entry::getValue))
        .sorted(Comparator.comparing(status -> status.peer().toString()))
        .toList();
  }
}
