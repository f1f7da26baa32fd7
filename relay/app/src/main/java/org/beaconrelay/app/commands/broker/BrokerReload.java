package org.beaconrelay.app.commands.broker;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.endpoint.CheckedEndpoint;
import org.beaconrelay.app.endpoint.EndpointStartFaults;
import org.beaconrelay.app.endpoint.RelayReload;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.OptionReader;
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
import org.beaconrelay.server.HostLimits;

/// The parts of a broker that a reload changes: its relays, its limit and its listeners.
///
/// @param atStart for the options that need a restart
record BrokerReload(Broker broker, RelayReload relays, CheckedEndpoint atStart, Terminal terminal)
    implements Reloadable<BrokerConfig> {
  /// How long a reload looks for a bridge with a new service.
  private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(10);

  @Override
  public BrokerConfig parse(OptionReader in) {
    return BrokerConfig.parse(in);
  }

  @Override
  public List<Preparation> check(BrokerConfig inUse, BrokerConfig next, Findings findings) {
    BrokerConfig.Listeners wanted = next.access().listeners();
    List<Listener> changed =
        wanted.equals(inUse.access().listeners()) ? null : wanted.addresses().find(findings);
    // The next relays need not lead to the service of a listener that this reload removes.
    List<Listener> needed = changed == null ? broker.wantedListeners() : changed;
    List<Preparation> steps =
        new ArrayList<>(
            relays.check(
                next.atReload().relays(),
                findings,
                (route, change) -> broker.prepareRelays(route, needed, change)));
    int limit = next.atReload().maxConnections();
    if (limit != inUse.atReload().maxConnections()) {
      CheckedEndpoint.checkDescriptors(findings, limit, HostLimits.readOpenFiles());
      steps.add(change -> change.onCommit(() -> broker.setMaxConnections(limit)));
    }
    if (changed != null) {
      EndpointStartFaults.findClashes(findings, atStart.admin(), changed);
      steps.add(change -> prepare(changed, wanted.socketAccess(), change));
    }
    return steps;
  }

  private void prepare(List<Listener> listeners, SocketAccess access, Change change)
      throws IOException, InterruptedException {
    String fault = broker.testListeners(listeners, SEARCH_TIMEOUT);
    if (!fault.isEmpty()) {
      throw new IOException("\"listen\": " + fault);
    }
    Duration drainTimeout = atStart.config().drainTimeout();
    List<SocketAddress> earlier = broker.listeners().stream().map(Listener::address).toList();
    try {
      broker.prepareListeners(listeners, access, drainTimeout, change);
    } catch (IOException e) {
      terminal.complain(Quoted.plain(String.valueOf(e.getMessage())));
      throw new IOException(withoutValues(e), e);
    }
    change.afterCommit(() -> logAddressesExcept(earlier));
    change.afterCommit(
        () ->
            WithdrawalNotice.log(
                broker.withdrawnConnections(), "connection", drainTimeout, terminal));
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
