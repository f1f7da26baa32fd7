package org.beaconrelay.app.commands.bridge;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.beaconrelay.app.endpoint.EndpointProcess;
import org.beaconrelay.app.endpoint.KeptIdentity;
import org.beaconrelay.app.log.AccessLog;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.supervisor.FileWatch;
import org.beaconrelay.app.takeover.TakeOver;
import org.beaconrelay.app.terminal.KeyValueLine;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.BrokerRules;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.BrokerListWatch;
import org.beaconrelay.identity.InvitedBrokers;
import org.beaconrelay.identity.Logins;
import org.beaconrelay.identity.OfferedServices;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.store.KvEngine;
import org.jspecify.annotations.Nullable;

/// Builds a bridge from its checked options, and opens or creates its identity.
final class BridgeStarter implements EndpointProcess.Starter<BridgeConfig> {
  private final CheckedBridge checked;
  private final @Nullable KvEngine store;
  private final @Nullable Path directory;
  private final List<FileWatch> watches;
  private final @Nullable AccessLog accessLog;
  private final Terminal terminal;

  /// @param watches see [EndpointProcess.Running]
  BridgeStarter(
      CheckedBridge checked,
      List<FileWatch> watches,
      @Nullable AccessLog accessLog,
      Terminal terminal) {
    this.checked = checked;
    this.store = checked.store();
    this.directory = checked.config().access().identity().directory();
    this.watches = watches;
    this.accessLog = accessLog;
    this.terminal = terminal;
  }

  @Override
  public EndpointProcess.Running<BridgeConfig> start(EndpointObserver observer, TakeOver takeOver)
      throws IOException {
    if (store != null) {
      store.keepTokenValid(terminal::warn); // also while the bridge waits for its identity
      Duration maxAge = checked.config().atRestart().storeMaxAge();
      return startInviting(StoreStart.await(store, maxAge, takeOver, terminal), observer, takeOver);
    }
    if (directory != null) {
      return startInviting(open(directory), observer, takeOver);
    }
    List<String> cas =
        checked.settings().identities().stream().map(own -> Sha256.of(own.bridgeCa())).toList();
    return running(prepare(checked.settings(), observer), null, cas, () -> {});
  }

  private EndpointProcess.Running<BridgeConfig> startInviting(
      BridgeIdentity own, EndpointObserver observer, TakeOver takeOver) throws IOException {
    Duration lifetime = checked.config().atRestart().certificateLifetime();
    RelayPublisher publisher =
        new RelayPublisher(own, checked.endpoint().relays(), this::warnUnsaved, terminal::warn);
    OfferedServices offered = new OfferedServices(own, checked.settings().services());
    // Invitations would list them, so a restart that fails must record no service.
    takeOver.afterCommit(() -> publish(offered));
    if (takeOver.earlier() == null) {
      publisher.propose();
    }
    EndpointIdentity identity = own.newBridgeIdentity(lifetime);
    Logins logins = store == null ? Logins.NONE : store.newLogins(terminal::warn);
    BrokerRules brokers =
        new InvitedBrokers(own, logins, lifetime, InstantSource.system(), terminal::inform);
    Bridge bridge =
        prepare(checked.settings().with(identity, brokers), publisher.observer(observer));
    BrokerListWatch watch = new BrokerListWatch(own, place(), terminal);
    watch.start(bridge);
    takeOver.afterCommit(() -> watch.keepUp(bridge, offered));
    // The earlier bridge hands out the saved options, and goes on if this one fails.
    takeOver.afterCommit(() -> publisher.follow(bridge, observer::onReady));
    return running(
        bridge,
        new InvitingBridge(bridge, own, watch, publisher, lifetime, identity),
        List.of(own.infoHash()),
        () -> republish(own, watch, bridge));
  }

  private Bridge prepare(Bridge.Settings settings, EndpointObserver observer) throws IOException {
    Bridge bridge = Bridge.prepare(settings, observer, accessLog);
    bridge.checkServices();
    return bridge;
  }

  /// @param publisher see [BridgeReload]
  private EndpointProcess.Running<BridgeConfig> running(
      Bridge bridge,
      @Nullable KeptIdentity identity,
      List<String> bridgeCas,
      Change.FollowUp publisher) {
    return new EndpointProcess.Running<>(
        relays ->
            new KeyValueLine("ready")
                .add("relay", relays)
                .add("service", BridgeOptions.SERVICES.type().format(bridge.services())),
        bridge,
        identity,
        config -> BridgeGrants.of(config.access(), bridgeCas),
        relays ->
            new BridgeReload(bridge, relays, checked.clientCertificate(), publisher, terminal),
        watches);
  }

  /// The watch comes second, because only one thread at a time may use `offered`.
  private void republish(BridgeIdentity own, BrokerListWatch watch, Bridge bridge)
      throws IOException {
    OfferedServices offered = new OfferedServices(own, bridge.services());
    boolean isRecorded = publish(offered);
    watch.keepUp(bridge, offered);
    if (!isRecorded) {
      throw new IOException(
          "the bridge has its new services, but cannot record them for `beacon invite` yet. It"
              + " tries again. The log says why");
    }
  }

  private boolean publish(OfferedServices offered) {
    try {
      offered.publish();
      return true;
    } catch (IOException e) {
      terminal.warn(
          "%s: cannot record the services of this bridge: %s. New invitations can lack them until it can"
              .formatted(place(), IoProblems.text(e)));
      return false;
    }
  }

  /// The name of the identity in messages.
  private Object place() {
    return store == null ? "--identity " + directory : store;
  }

  /// A bridge does not need the options that it saves, so a full disk does not keep it from
  /// starting.
  private void warnUnsaved(IOException e) {
    terminal.warn(
        "%s: cannot save the new relay options: %s. New invitations have the old ones, or are refused if there are none. The bridge tries again until the %s can be written"
            .formatted(place(), IoProblems.text(e), store == null ? "directory" : "store"));
  }

  private static BridgeFolder open(Path directory) throws IOException {
    try {
      return BridgeFolder.openOrCreate(directory, InstantSource.system());
    } catch (PkiException e) {
      throw new IOException("%s: %s".formatted(directory, e.problem()), e);
    } catch (IOException e) {
      throw new IOException("--identity %s: %s".formatted(directory, IoProblems.text(e)), e);
    }
  }
}
