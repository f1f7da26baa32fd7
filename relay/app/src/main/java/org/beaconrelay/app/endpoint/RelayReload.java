package org.beaconrelay.app.endpoint;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.Option;
import org.beaconrelay.app.reload.Reloadable;
import org.beaconrelay.app.reload.Reloadable.Preparation;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.dial.RelayRoute;
import org.jspecify.annotations.Nullable;

/// The part of a reload that changes `--relay` and `--relay-pin`.
///
/// **Thread:** confined to one.
public final class RelayReload {
  /// Tests the next relays, and prepares the endpoint for them.
  public interface Trial {
    void prepare(RelayRoute next, Change change) throws IOException, InterruptedException;
  }

  private final ConfigInUse config;
  private final @Nullable KeptIdentity identity;

  /// @param identity null if the endpoint has certificate files
  RelayReload(ConfigInUse config, @Nullable KeptIdentity identity) {
    this.config = config;
    this.identity = identity;
  }

  /// See [Reloadable#check].
  public List<Preparation> check(RelayNames next, Findings findings, Trial trial) {
    if (next.equals(config.get().relays().given()) || with(config.get(), next, findings) == null) {
      return List.of();
    }
    // It chooses again, because a renewal can bring other options from the bridge meanwhile.
    Findings again = new Findings(findings.values());
    return List.of(
        change ->
            config.prepare(
                change, inUse -> prepare(inUse, with(inUse, next, again), trial, change)));
  }

  private @Nullable CheckedEndpoint with(
      CheckedEndpoint inUse, RelayNames next, Findings findings) {
    return inUse.with(next, identity == null ? Map.of() : identity.relay(), findings);
  }

  private CheckedEndpoint prepare(
      CheckedEndpoint inUse, @Nullable CheckedEndpoint next, Trial trial, Change change)
      throws IOException, InterruptedException {
    if (next == null) {
      throw new IOException("\"relay\": the bridge names no relay, so this broker needs its own");
    }
    if (next.route().equals(inUse.route())) {
      return next;
    }
    try {
      trial.prepare(next.route(), change);
    } catch (IOException e) {
      Option<?> changed =
          next.route().relays().equals(inUse.route().relays())
              ? EndpointOptions.RELAY_PIN
              : EndpointOptions.RELAYS;
      throw new IOException("\"%s\": %s".formatted(changed.key(), e.getMessage()), e);
    }
    if (identity != null) {
      identity.prepareRelays(next, change);
    }
    return next;
  }
}
