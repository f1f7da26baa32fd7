package org.beaconrelay.app.commands.broker;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.app.endpoint.CheckedEndpoint;
import org.beaconrelay.app.endpoint.EndpointStartFaults;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.reload.Reloadable;
import org.beaconrelay.app.reload.Reloadable.Preparation;
import org.beaconrelay.app.reload.WithdrawalNotice;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.text.Quoted;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.broker.Broker;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.broker.SocketAccess;
import org.beaconrelay.endpoint.broker.SocketGroupException;
import org.beaconrelay.endpoint.net.ErrorText;

/// The parts of a broker that a reload changes: its limit and its listeners.
///
/// @param config that of the start
record BrokerReload(Broker broker, CheckedEndpoint config, Terminal terminal) {
  /// How long a reload looks for a bridge with a new service.
  private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(10);

  List<Reloadable> parts() {
    return List.of(
        new Reloadable(List.of(BrokerOptions.MAX_CONNECTIONS), this::readLimit),
        new Reloadable(
            List.of(BrokerOptions.LISTEN, BrokerOptions.SOCKET_MODE, BrokerOptions.SOCKET_GROUP),
            this::readListeners));
  }

  private Preparation readLimit(OptionValues next) {
    int maxConnections = CheckedEndpoint.readMaxConnections(next, config.role());
    return change -> change.onCommit(() -> broker.setMaxConnections(maxConnections));
  }

  private Preparation readListeners(OptionValues next) {
    List<Listener> listeners = next.find(BrokerOptions.LISTEN);
    SocketAccess access = CheckedBroker.readSocketAccess(next);
    if (listeners == null) {
      return Preparation.NONE;
    }
    EndpointStartFaults.findClashes(next, config.admin(), listeners);
    return change -> prepare(listeners, access, change);
  }

  private void prepare(List<Listener> listeners, SocketAccess access, Change change)
      throws IOException, InterruptedException {
    String fault = broker.testListeners(listeners, SEARCH_TIMEOUT);
    if (!fault.isEmpty()) {
      throw new IOException("\"listen\": " + fault);
    }
    List<SocketAddress> earlier = broker.listeners().stream().map(Listener::address).toList();
    try {
      broker.prepareListeners(listeners, access, config.drainTimeout(), change);
    } catch (IOException e) {
      terminal.complain(Quoted.plain(String.valueOf(e.getMessage())));
      throw new IOException(withoutValues(e), e);
    }
    change.afterCommit(() -> logAddressesExcept(earlier));
    change.afterCommit(
        () ->
            WithdrawalNotice.log(
                broker.withdrawnConnections(), "connection", config.drainTimeout(), terminal));
  }

  /// The status shows no address, path or group.
  private static String withoutValues(IOException problem) {
    for (Throwable cause = problem; cause != null; cause = cause.getCause()) {
      if (cause instanceof SocketGroupException) {
        return "\"socket-group\": a socket cannot get this group. Choose one of the broker's"
            + " groups";
      }
    }
    IOException why = problem.getCause() instanceof IOException cause ? cause : problem;
    return "\"listen\": cannot listen on an address, which the log shows: " + ErrorText.of(why);
  }

  /// No further `ready` line is printed, so only this tells which port `:0` has got.
  private void logAddressesExcept(List<SocketAddress> earlier) {
    List<Listener> added =
        broker.listeners().stream().filter(each -> !earlier.contains(each.address())).toList();
    if (!added.isEmpty()) {
      terminal.inform(Quoted.plain("now listens on " + BrokerOptions.LISTEN.type().format(added)));
    }
  }
}
