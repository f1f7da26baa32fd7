package org.beaconrelay.app.endpoint;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.beaconrelay.app.options.EndpointOptions;
import org.beaconrelay.app.options.OnHost;
import org.beaconrelay.app.options.OptionReader;
import org.jspecify.annotations.Nullable;

/// The options of both bridge and broker that need a restart, and give no access.
///
/// @param relayCa null for the CAs of the host
/// @param bufferMemoryBytes null for a default that fits the host
public record EndpointConfig(
    boolean relayTls,
    @Nullable Path relayCa,
    RelayProxies proxies,
    @Nullable Long bufferMemoryBytes,
    Duration drainTimeout,
    Duration drainIdleTimeout,
    Duration finishTimeout,
    OnHost<Optional<InetSocketAddress>> admin) {

  public static EndpointConfig parse(OptionReader in) {
    return new EndpointConfig(
        in.get(EndpointOptions.RELAY_TLS),
        in.find(EndpointOptions.RELAY_CA),
        RelayProxies.parse(in),
        in.find(EndpointOptions.BUFFER_MEMORY),
        in.get(EndpointOptions.DRAIN_TIMEOUT),
        in.get(EndpointOptions.DRAIN_IDLE_TIMEOUT),
        in.get(EndpointOptions.FINISH_TIMEOUT),
        in.onHost(EndpointOptions.ADMIN));
  }
}
