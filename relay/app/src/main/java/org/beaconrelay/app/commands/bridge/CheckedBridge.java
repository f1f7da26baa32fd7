package org.beaconrelay.app.commands.bridge;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.endpoint.CheckedEndpoint;
import org.beaconrelay.app.endpoint.EndpointGrants;
import org.beaconrelay.app.endpoint.EndpointProcess;
import org.beaconrelay.app.endpoint.KeptIdentity;
import org.beaconrelay.app.log.AccessLog;
import org.beaconrelay.app.log.LogSettings;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BridgeServices;
import org.beaconrelay.app.options.CheckedRole;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.LogOptions;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.store.ClientCertificates;
import org.beaconrelay.app.store.StoreClients;
import org.beaconrelay.app.takeover.TakeOver;
import org.beaconrelay.app.terminal.KeyValueLine;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.bridge.Bridge;
import org.beaconrelay.endpoint.bridge.BrokerRules;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.identity.BridgeIdentity;
import org.beaconrelay.identity.BrokerListWatch;
import org.beaconrelay.identity.InvitedBrokers;
import org.beaconrelay.identity.Logins;
import org.beaconrelay.identity.OfferedServices;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.store.ClientCertificate;
import org.beaconrelay.identity.store.KvEngine;
import org.beaconrelay.machines.bridge.ServiceLimits;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The configuration of a bridge.
///
/// @param store null unless its identity is in a secret store
public record CheckedBridge(
    CheckedEndpoint endpoint,
    Bridge.Settings settings,
    ClientCertificate clientCertificate,
    @Nullable KvEngine store,
    LogSettings log)
    implements CheckedRole {
  /// @return null if there are problems
  public static @Nullable CheckedBridge read(OptionValues values) {
    CheckedEndpoint endpoint = CheckedEndpoint.read(values, Role.BRIDGE);
    ClientCertificate clientCertificate = ClientCertificates.read(values);
    List<NamedService> services = BridgeReload.readServices(values, clientCertificate);
    Map<String, Integer> serviceLimits = BridgeServices.limits(values, services);
    int pool = values.get(BridgeOptions.POOL);
    int tunnels = MaxTunnels.read(values);
    int perBroker =
        values.get(
            BridgeOptions.MAX_TUNNELS_PER_BROKER, Bridge.defaultMaxTunnelsPerBroker(tunnels));
    values.get(BridgeOptions.CERTIFICATE_LIFETIME);
    KvEngine store = StoreClients.ofBridge(values, clientCertificate);
    values.get(StoreOptions.MAX_AGE);
    if (values.isGiven(StoreOptions.ADDRESS)) {
      values.refuse(
          EndpointOptions.KEPT_IDENTITY,
          "cannot be combined with --identity-store: remove one of them");
    } else {
      refuseImported(values);
    }
    LogSettings log = LogOptions.ofBridge(values);
    if (endpoint == null || services == null) {
      return null;
    }
    BridgeStartFaults.find(endpoint);
    return new CheckedBridge(
        endpoint,
        new Bridge.Settings(
            endpoint.relays(),
            endpoint.proxies(),
            endpoint.trust(),
            endpoint.identities(),
            services,
            pool,
            new ServiceLimits(endpoint.maxConnections(), serviceLimits),
            tunnels,
            perBroker,
            BrokerRules.CERTIFICATE_IS_ENOUGH,
            endpoint.requirePostQuantum()),
        clientCertificate,
        store,
        log);
  }

  private static void refuseImported(OptionValues values) {
    Path directory = values.again().find(EndpointOptions.KEPT_IDENTITY);
    if (directory != null && BridgeFolder.isImported(directory)) {
      values.refuse(
          EndpointOptions.KEPT_IDENTITY,
          "was imported into a store, and revocations there do not arrive here. Replace it by"
              + " --identity-store. To go back instead, delete the file `imported` in this"
              + " directory, and repeat there what was revoked and invited in the store");
    }
  }

  @Override
  public int run(String configLine, Terminal terminal) {
    Path directory = endpoint.values().find(EndpointOptions.KEPT_IDENTITY);
    Duration maxAge = endpoint.values().get(StoreOptions.MAX_AGE);
    AccessLog accessLog =
        AccessLog.of(
            log,
            (what, why) ->
                terminal.warn("access log: %s: %s".formatted(what, IoProblems.text(why))));
    return new EndpointProcess("bridge", endpoint, terminal, accessLog, clientCertificate)
        .run(
            configLine,
            (observer, takeOver) -> {
              if (store != null) { // also while the bridge waits for its identity
                store.keepTokenValid(terminal::warn);
              }
              BridgeIdentity own =
                  store != null
                      ? StoreStart.await(store, maxAge, takeOver, terminal)
                      : directory != null ? open(directory) : null;
              return own == null
                  ? running(start(settings, observer, accessLog), null, null, () -> {}, terminal)
                  : start(own, observer, takeOver, accessLog, terminal);
            });
  }

  private Bridge start(
      Bridge.Settings complete, EndpointObserver observer, @Nullable AccessLog accessLog)
      throws IOException {
    Bridge bridge = Bridge.prepare(complete, observer, accessLog);
    bridge.checkServices();
    return bridge;
  }

  /// The URL of a service's health check; null if it has none.
  public static @Nullable URI healthUrl(NamedService service) {
    return service.health() instanceof HealthCheck.At check ? check.url() : null;
  }

  /// @param keptCa see [EndpointGrants#ofBridge]
  /// @param publisher see [BridgeReload]
  private EndpointProcess.Running running(
      Bridge bridge,
      @Nullable KeptIdentity identity,
      @Nullable String keptCa,
      Change.FollowUp publisher,
      Terminal terminal) {
    return new EndpointProcess.Running(
        relays ->
            new KeyValueLine("ready")
                .add("relay", relays)
                .add("service", BridgeOptions.SERVICES.type().format(bridge.services())),
        bridge,
        identity,
        values -> EndpointGrants.ofBridge(endpoint, values, bridge.services(), keptCa),
        new BridgeReload(bridge, this, publisher, terminal).parts());
  }

  private EndpointProcess.Running start(
      BridgeIdentity own,
      EndpointObserver observer,
      TakeOver takeOver,
      @Nullable AccessLog accessLog,
      Terminal terminal)
      throws IOException {
    Duration lifetime = endpoint.values().get(BridgeOptions.CERTIFICATE_LIFETIME);
    RelayPublisher publisher =
        new RelayPublisher(own, endpoint, e -> warnUnsaved(e, terminal), terminal::warn);
    OfferedServices offered = new OfferedServices(own, settings.services());
    // Invitations would list them, so a restart that fails must record no service.
    takeOver.afterCommit(() -> publish(offered, terminal));
    if (takeOver.earlier() == null) {
      publisher.propose();
    }
    EndpointIdentity identity = own.newBridgeIdentity(lifetime);
    Logins logins = store == null ? Logins.NONE : store.newLogins(terminal::warn);
    BrokerRules brokers =
        new InvitedBrokers(own, logins, lifetime, InstantSource.system(), terminal::inform);
    Bridge bridge =
        start(settings.with(identity, brokers), publisher.observer(observer), accessLog);
    BrokerListWatch watch = new BrokerListWatch(own, place(), terminal);
    watch.start(bridge);
    takeOver.afterCommit(() -> watch.keepUp(bridge, offered));
    // The earlier bridge hands out what is saved, and goes on if this one fails.
    takeOver.afterCommit(() -> publisher.follow(bridge, observer::onReady));
    return running(
        bridge,
        new InvitingBridge(bridge, own, watch, publisher, lifetime, identity),
        own.infoHash(),
        () -> republish(own, watch, bridge, terminal),
        terminal);
  }

  /// The watch comes second, because only one thread at a time may use `offered`.
  private void republish(
      BridgeIdentity own, BrokerListWatch watch, Bridge bridge, Terminal terminal)
      throws IOException {
    OfferedServices offered = new OfferedServices(own, bridge.services());
    boolean isRecorded = publish(offered, terminal);
    watch.keepUp(bridge, offered);
    if (!isRecorded) {
      throw new IOException(
          "the bridge has its new services, but cannot record them for `beacon invite` yet. It"
              + " tries again. The log says why");
    }
  }

  private boolean publish(OfferedServices offered, Terminal terminal) {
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

  /// What messages call the identity.
  private Object place() {
    return store == null
        ? "--identity " + endpoint.values().find(EndpointOptions.KEPT_IDENTITY)
        : store;
  }

  /// A bridge does not need what it saves there, so a full disk does not keep it from starting.
  private void warnUnsaved(IOException e, Terminal terminal) {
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
