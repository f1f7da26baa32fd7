package org.beaconrelay.app.commands.broker;

import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.commands.broker.BrokerConfig.Access;
import org.beaconrelay.app.endpoint.IdentityConfig;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.status.BridgeStatus;
import org.beaconrelay.machines.Grant;
import org.beaconrelay.machines.Grants;

/// The [Grants] of a broker: which callers can reach which services, and behind which bridge CA.
public final class BrokerGrants {
  private BrokerGrants() {}

  /// @param listeners the listeners of `access` on this host
  /// @param bridgeCa the info_hash that it uses now
  /// @param bridges the bridges that it knows now
  public static Grants of(
      Access access, List<Listener> listeners, String bridgeCa, List<BridgeStatus> bridges) {
    IdentityConfig identity = access.identity();
    List<Grant> all = new ArrayList<>(identity.keyExchangeGrants());
    // A broker trusts one bridge CA, wherever it has learned of it.
    all.add(
        new Grant(
            (identity.isKept() ? BrokerOptions.INVITE : EndpointOptions.CA).flag(), bridgeCa));
    listeners.forEach(each -> all.addAll(each.grants(each.users(), bridges)));
    return new Grants(all);
  }
}
