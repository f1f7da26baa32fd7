package org.beaconrelay.app.commands.bridge;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.beaconrelay.app.commands.bridge.BridgeConfig.Access;
import org.beaconrelay.app.endpoint.IdentityConfig;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BridgeServices;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.StoreOptions;
import org.beaconrelay.app.store.StoreConfig;
import org.beaconrelay.app.values.AddressRanges;
import org.beaconrelay.base.net.Urls;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.machines.Grant;
import org.beaconrelay.machines.Grants;
import org.beaconrelay.server.settings.AddressRange;
import org.jspecify.annotations.Nullable;

/// The [Grants] of a bridge: whose brokers can reach which services.
public final class BridgeGrants {
  private BridgeGrants() {}

  /// @param bridgeCas the info_hashes that it serves
  public static Grants of(Access access, List<String> bridgeCas) {
    IdentityConfig identity = access.identity();
    BridgeServices services = access.services();
    List<Grant> all = new ArrayList<>(identity.keyExchangeGrants());
    bridgeCas.forEach(ca -> all.add(ofCa(ca, identity.directory(), access.store())));
    services.services().forEach(service -> all.add(service.grant()));
    for (AddressRange range : services.callers()) {
      all.add(new Grant(BridgeOptions.CALLER_ADDRESSES.flag(), AddressRanges.format(range)));
    }
    return new Grants(all);
  }

  /// With the place of the identity, because revocations in one copy do not arrive in another.
  private static Grant ofCa(String ca, @Nullable Path directory, @Nullable StoreConfig store) {
    if (store != null) {
      return new Grant(StoreOptions.ADDRESS.flag(), ca + " " + plain(store.place()));
    }
    return directory == null
        ? new Grant(EndpointOptions.CA.flag(), ca)
        : new Grant(EndpointOptions.KEPT_IDENTITY.flag(), ca + " " + plain(directory));
  }

  private static Path plain(Path directory) {
    try {
      return directory.toRealPath();
    } catch (IOException _) {
      return directory.toAbsolutePath().normalize(); // it was moved or deleted
    }
  }

  private static String plain(StoreConfig.Place place) {
    return String.join(
        " ",
        new ServiceAddress.Tcp(Urls.server(Objects.requireNonNull(place.address()))).plain(),
        Objects.requireNonNullElse(place.namespace(), ""),
        place.mount(),
        place.path());
  }
}
