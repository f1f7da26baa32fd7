package org.beaconrelay.app.endpoint;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.List;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.reload.Reloadable;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.Endpoint;
import org.beaconrelay.endpoint.broker.Broker;
import org.jspecify.annotations.Nullable;

/// The part of a reload that changes `--relay` and `--relay-pin`.
///
/// @param identity null if the endpoint has certificate files
record RelayReload(ConfigInUse config, Endpoint endpoint, @Nullable KeptIdentity identity) {
  Reloadable part() {
    return new Reloadable(List.of(EndpointOptions.RELAYS, EndpointOptions.RELAY_PIN), this::read);
  }

  private Reloadable.Preparation read(OptionValues next) {
    return withRelaysOf(config.get(), next) == null
        ? Reloadable.Preparation.NONE
        : change -> config.prepare(change, inUse -> prepare(inUse, next.again(), change));
  }

  private @Nullable CheckedEndpoint withRelaysOf(CheckedEndpoint inUse, OptionValues values) {
    if (identity != null) {
      RelayDefaults.add(values, identity.relay());
    }
    return inUse.withRelaysOf(values);
  }

  /// Reads the values again, because a renewal can have brought other options from the bridge.
  private CheckedEndpoint prepare(CheckedEndpoint inUse, OptionValues values, Change change)
      throws IOException, InterruptedException {
    CheckedEndpoint next = withRelaysOf(inUse, values);
    if (next == null) {
      throw new IOException("\"relay\": the bridge names no relay, so this broker needs its own");
    }
    if (next.route().equals(inUse.route())) {
      return next;
    }
    try {
      if (endpoint instanceof Broker broker) { // the same reload can remove a listener
        broker.prepareRelays(
            next.route(), requireNonNull(values.find(BrokerOptions.LISTEN)), change);
      } else {
        endpoint.prepareRelays(next.route(), change);
      }
    } catch (IOException e) {
      Option<?> changed =
          next.relays().equals(inUse.relays()) ? EndpointOptions.RELAY_PIN : EndpointOptions.RELAYS;
      throw new IOException("\"%s\": %s".formatted(changed.key(), e.getMessage()), e);
    }
    if (identity != null) {
      identity.prepareRelays(next, change);
    }
    return next;
  }
}
