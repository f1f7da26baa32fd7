package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.OwnSockets;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.net.Descriptor;

/// The checks for what would stop the start of a bridge or broker whose options are each valid.
/// They change nothing, and add their findings to the problems of the configuration. Only
/// `--check-config` tests the host: a start finds those faults in its own steps.
public final class EndpointStartFaults {
  private EndpointStartFaults() {}

  /// Finds the addresses that overlap.
  public static OwnSockets findClashes(
      OptionValues values, Optional<InetSocketAddress> admin, List<Listener> listeners) {
    OwnSockets sockets = new OwnSockets(values);
    admin.ifPresent(address -> sockets.addDual(EndpointOptions.ADMIN, address));
    listeners.forEach(each -> sockets.add(BrokerOptions.LISTEN, each.address()));
    return sockets;
  }

  /// @param listeners of a broker
  /// @return whether it has tested the host, so that the caller should test its own files too
  public static boolean find(CheckedEndpoint config, List<Listener> listeners) {
    OptionValues values = config.values();
    if (!values.problems().isEmpty()) {
      return false;
    }
    OwnSockets sockets = findClashes(values, config.admin(), listeners);
    if (!values.get(OptionSet.CHECK_CONFIG)) {
      return false;
    }
    sockets.tryAddresses();
    try {
      Descriptor.requireResets();
    } catch (IOException e) {
      values.problems().addUnavailable("this host", IoProblems.text(e));
    }
    if (config.trust().checksHost()) {
      try {
        config.trust().manager();
      } catch (IOException e) {
        values.problems().addUnavailable("the relay's CAs", IoProblems.text(e));
      }
    }
    return true;
  }
}
