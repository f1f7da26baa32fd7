package org.beaconrelay.app.commands.bridge;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.endpoint.RelayReload;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.reload.Reloadable;
import org.beaconrelay.app.reload.Reloadable.Preparation;
import org.beaconrelay.app.reload.WithdrawalNotice;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.identity.store.ClientCertificate;

/// The parts of a bridge that a reload changes: its relays, and its services with their limits.
///
/// **Thread:** confined to one.
final class BridgeReload implements Reloadable<BridgeConfig> {
  private final Bridge bridge;
  private final RelayReload relays;
  private final Change.FollowUp publisher;
  private final Terminal terminal;
  private ClientCertificate clientCertificate;

  /// @param publisher runs when the bridge has its new services
  BridgeReload(
      Bridge bridge,
      RelayReload relays,
      ClientCertificate own,
      Change.FollowUp publisher,
      Terminal terminal) {
    this.bridge = bridge;
    this.relays = relays;
    this.clientCertificate = own;
    this.publisher = publisher;
    this.terminal = terminal;
  }

  @Override
  public BridgeConfig parse(OptionReader in) {
    return BridgeConfig.parse(in);
  }

  @Override
  public List<Preparation> check(BridgeConfig inUse, BridgeConfig next, Findings findings) {
    List<Preparation> steps =
        new ArrayList<>(relays.check(next.atReload().relays(), findings, bridge::prepareRelays));
    boolean hasOtherServices = !next.access().services().equals(inUse.access().services());
    boolean hasOtherLimits = !next.atReload().limits().equals(inUse.atReload().limits());
    if (hasOtherLimits) {
      CheckedBridge.checkLimits(next.atReload().limits(), findings);
    }
    if (hasOtherServices) {
      ClientCertificate own = certificateFor(next, findings);
      steps.add(change -> prepareServices(next, own, change));
    } else if (hasOtherLimits) {
      steps.add(change -> prepareTable(next, clientCertificate, change));
    }
    return steps;
  }

  /// Keeps a certificate that is still needed, because it can be from a pipe.
  private ClientCertificate certificateFor(BridgeConfig next, Findings findings) {
    boolean isNeeded = next.access().hasTlsServer();
    return isNeeded && !clientCertificate.equals(ClientCertificate.NONE)
        ? clientCertificate
        : next.atRestart().clientCertificate().load(isNeeded, findings);
  }

  private void prepareServices(BridgeConfig next, ClientCertificate own, Change change)
      throws IOException, InterruptedException {
    prepareTable(next, own, change);
    change.onCommit(() -> clientCertificate = own);
    Duration delay = next.atRestart().endpoint().drainTimeout();
    change.afterCommit(
        () -> WithdrawalNotice.log(bridge.withdrawnConnections(), "connection", delay, terminal));
    change.afterCommit(publisher);
  }

  private void prepareTable(BridgeConfig next, ClientCertificate own, Change change)
      throws IOException, InterruptedException {
    try {
      bridge.prepareServices(
          CheckedBridge.withHealthChecks(next.access().services(), own),
          next.atReload().limits(),
          next.atRestart().endpoint().drainTimeout(),
          change);
    } catch (IOException e) {
      throw new IOException("\"service\": " + e.getMessage(), e);
    }
  }
}
