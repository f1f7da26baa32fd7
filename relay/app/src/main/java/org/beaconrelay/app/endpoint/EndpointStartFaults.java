package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.OwnSockets;
import org.beaconrelay.app.options.Purpose;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.net.Descriptor;

/// The checks for faults that would stop the start of a bridge or broker with valid options. They
/// change nothing, and add their findings to the problems of the configuration. Only
/// `--check-config` tests the host: a start finds those faults in its own steps.
public final class EndpointStartFaults {
  private EndpointStartFaults() {}

  /// Finds the addresses that overlap.
  public static OwnSockets findClashes(
      Findings findings, Optional<InetSocketAddress> admin, List<Listener> listeners) {
    OwnSockets sockets = new OwnSockets(findings);
    admin.ifPresent(address -> sockets.addDual(EndpointOptions.ADMIN, address));
    listeners.forEach(each -> sockets.add(BrokerOptions.LISTEN, each.address()));
    return sockets;
  }

  /// @param listeners of a broker
  /// @return whether it has tested the host, so that the caller should test its own files too
  public static boolean find(
      CheckedEndpoint config, List<Listener> listeners, Purpose purpose, Findings findings) {
    if (!findings.problems().isEmpty()) {
      return false;
    }
    OwnSockets sockets = findClashes(findings, config.admin(), listeners);
    if (purpose != Purpose.CHECK_CONFIG) {
      return false;
    }
    sockets.tryAddresses();
    try {
      Descriptor.requireResets();
    } catch (IOException e) {
      findings.problems().addUnavailable("this host", IoProblems.text(e));
    }
    if (config.trust().checksHost()) {
      try {
        config.trust().manager();
      } catch (IOException e) {
        findings.problems().addUnavailable("the relay's CAs", IoProblems.text(e));
      }
    }
    return true;
  }
}
