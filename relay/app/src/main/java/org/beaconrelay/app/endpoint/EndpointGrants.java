package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.values.AddressRanges;
import org.beaconrelay.base.net.Urls;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.status.BridgeStatus;
import org.beaconrelay.machines.Grant;
import org.beaconrelay.machines.Grants;
import org.jspecify.annotations.Nullable;

/// The [Grants] of a bridge or broker: who can reach what.
public final class EndpointGrants {
  private final List<Grant> grants = new ArrayList<>();

  private EndpointGrants(CheckedEndpoint config) {
    if (!config.requirePostQuantum()) {
      add(EndpointOptions.REQUIRE_POST_QUANTUM, "any key exchange");
    }
  }

  private void add(Option<?> option, String text) {
    grants.add(new Grant(option.flag(), text));
  }

  /// @param values the values in use
  /// @param keptCa the info_hash of its directory or store; null if it has certificate files
  public static Grants ofBridge(
      CheckedEndpoint config,
      OptionValues values,
      List<NamedService> services,
      @Nullable String keptCa) {
    EndpointGrants all = new EndpointGrants(config);
    services.forEach(service -> all.grants.add(service.grant()));
    values
        .get(BridgeOptions.CALLER_ADDRESSES)
        .forEach(range -> all.add(BridgeOptions.CALLER_ADDRESSES, AddressRanges.format(range)));
    config.identities().forEach(own -> all.add(EndpointOptions.CA, Sha256.of(own.bridgeCa())));
    // With its place, because revocations in one copy of an identity do not arrive in another.
    Path directory = values.find(EndpointOptions.KEPT_IDENTITY);
    if (directory != null) {
      all.add(EndpointOptions.KEPT_IDENTITY, keptCa + " " + plain(directory));
    }
    URI store = values.find(StoreOptions.ADDRESS);
    if (store != null) {
      all.add(StoreOptions.ADDRESS, keptCa + " " + placeIn(store, values));
    }
    return new Grants(all.grants);
  }

  private static Path plain(Path directory) {
    try {
      return directory.toRealPath();
    } catch (IOException _) {
      return directory.toAbsolutePath().normalize(); // it was moved or deleted
    }
  }

  private static String placeIn(URI store, OptionValues values) {
    return String.join(
        " ",
        new ServiceAddress.Tcp(Urls.server(store)).plain(),
        Objects.requireNonNullElse(values.find(StoreOptions.NAMESPACE), ""),
        values.get(StoreOptions.MOUNT),
        values.get(StoreOptions.PATH));
  }

  /// @param bridgeCa the info_hash that it uses now
  /// @param bridges the bridges that it knows now
  public static Grants ofBroker(
      CheckedEndpoint config,
      OptionValues values,
      List<Listener> listeners,
      String bridgeCa,
      List<BridgeStatus> bridges) {
    EndpointGrants all = new EndpointGrants(config);
    // A broker trusts one bridge CA, wherever it has learned of it.
    all.add(
        values.isGiven(EndpointOptions.CA) ? EndpointOptions.CA : BrokerOptions.INVITE, bridgeCa);
    listeners.forEach(each -> all.grants.addAll(each.grants(each.users(), bridges)));
    return new Grants(all.grants);
  }
}
