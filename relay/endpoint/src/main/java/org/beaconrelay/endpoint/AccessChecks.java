package org.beaconrelay.endpoint;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.beaconrelay.endpoint.tunnel.AcceptedTunnel;
import org.beaconrelay.endpoint.tunnel.BridgeTunnel;
import org.beaconrelay.endpoint.tunnel.DeniedException;
import org.beaconrelay.endpoint.tunnel.DenyReason;

/// Ends the tunnels and sessions of brokers that are no longer allowed to connect.
///
/// **Thread:** any.
final class AccessChecks {
  private final Map<AcceptedTunnel, BrokerGuest> brokers;
  private final BridgeSessions sessions;
  private final EventRecord events;

  /// @param brokers the open tunnels
  AccessChecks(
      Map<AcceptedTunnel, BrokerGuest> brokers, BridgeSessions sessions, EventRecord events) {
    this.brokers = brokers;
    this.sessions = sessions;
    this.events = events;
  }

  /// Asks the rules about each broker. Call it every second. Blocks.
  void check() {
    guests()
        .forEach(
            (guest, tunnel) -> {
              try {
                guest.check();
              } catch (DeniedException e) {
                deny(guest, tunnel, e);
              } catch (IOException | RuntimeException e) { // the next check must take place
                events.onProblem("cannot check the certificate of a broker: " + ErrorText.of(e));
              }
            });
  }

  private void deny(BrokerGuest guest, Optional<AcceptedTunnel> tunnel, DeniedException problem) {
    if (problem.reason() == DenyReason.EXPIRED
        && tunnel.isPresent()
        && sessions.hasNewer(tunnel.get())) {
      tunnel.get().channel().close(); // its connections continue with the new certificate
      return;
    }
    events.onProblem(String.valueOf(problem.getMessage()));
    tunnel.ifPresent(open -> open.deny(problem.reason()));
    sessions.end(guest);
  }

  /// Ends access that could not be checked for too long. Call it every second, on another thread
  /// than [#check], which a disk can block.
  void endUnchecked() {
    guests()
        .forEach(
            (guest, tunnel) -> {
              if (guest.countUnchecked()) {
                events.onProblem(
                    "ended the connections of %s: its record could not be read for %d s"
                        .formatted(guest, BrokerGuest.MAX_UNCHECKED_S));
                sessions.end(guest);
                tunnel.filter(BridgeTunnel.class::isInstance).ifPresent(AcceptedTunnel::reset);
              }
            });
  }

  /// A session keeps the access of its newest tunnel, also when that is closed.
  private Map<BrokerGuest, Optional<AcceptedTunnel>> guests() {
    Map<BrokerGuest, Optional<AcceptedTunnel>> all = new HashMap<>();
    sessions.guests().forEach(guest -> all.put(guest, Optional.empty()));
    brokers.forEach((tunnel, guest) -> all.put(guest, Optional.of(tunnel)));
    return all;
  }
}
