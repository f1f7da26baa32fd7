package org.beaconrelay.app.takeover;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.beaconrelay.endpoint.Endpoint;
import org.beaconrelay.endpoint.status.EndpointStatus;
import org.beaconrelay.endpoint.status.NeededParts;
import org.beaconrelay.endpoint.status.PeerStatus;
import org.beaconrelay.protocol.Role;

/// The condition for a take-over: all that works in the earlier bridge or broker has to work in the
/// new one. It compares *parts*: the way to a relay, a broker's way to a bridge, and each service.
///
/// **Thread:** confined to one.
public final class WorkingParts {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// Well below the time after which the next process takes this one for hung.
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

  private static final String RELAY = "relay";
  private static final String BRIDGE = "bridge";
  private static final String SERVICE = "service ";

  private WorkingParts() {}

  /// Whether each part works.
  public static Map<String, Boolean> parts(Endpoint endpoint) throws InterruptedException {
    return faults(endpoint.freshStatus(STATUS_TIMEOUT)).entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, part -> part.getValue().isEmpty()));
  }

  /// The fault of each part; empty if it works.
  private static Map<String, String> faults(EndpointStatus status) {
    Map<String, String> faults = new LinkedHashMap<>();
    faults.put(RELAY, status.hasRelay() ? "" : status.fault());
    if (status.role() == Role.BROKER) {
      faults.put(BRIDGE, status.fault());
      for (String name : status.wantedServices()) {
        boolean isReached = status.bridges().stream().anyMatch(bridge -> bridge.reaches(name));
        faults.put(SERVICE + name, isReached ? "" : status.serviceFault(name));
      }
      return faults;
    }
    for (PeerStatus service : status.targets()) {
      // By its name, which callers ask for: a new address can be the mistake.
      String name = service.peer().name().substring(0, service.peer().name().indexOf('=') + 1);
      // Health does not count: callers get through to a sealed node, too.
      faults.put(SERVICE + name, service.acceptsConnections() ? "" : service.fault());
    }
    return faults;
  }

  /// Waits until the needed parts work.
  ///
  /// @throws IOException if that does not happen in time; its message says why
  public static void await(Endpoint endpoint, Predecessor earlier) throws IOException {
    long endNs = System.nanoTime() + TIMEOUT.toNanos();
    Predicate<String> needed =
        NeededParts.of(faults(endpoint.status()).keySet(), earlier.working(), earlier.failing());
    if (endpoint.status().role() == Role.BRIDGE) {
      // Services first: a bridge tests a relay by waiting there, which brings callers.
      await(endpoint, earlier, needed.and(part -> part.startsWith(SERVICE)), endNs);
      endpoint.startListening();
    }
    await(endpoint, earlier, needed, endNs);
  }

  private static void await(
      Endpoint endpoint, Predecessor earlier, Predicate<String> needed, long endNs)
      throws IOException {
    do {
      Optional<String> fault =
          faults(endpoint.status()).entrySet().stream()
              .filter(part -> needed.test(part.getKey()) && !part.getValue().isEmpty())
              .map(Map.Entry::getValue)
              .findFirst();
      if (fault.isEmpty()) {
        return;
      }
      if (System.nanoTime() - endNs > 0) {
        throw new IOException(fault.get());
      }
      endpoint.seekServices();
    } while (!earlier.awaitEnd(CHECK_INTERVAL));
  }
}
