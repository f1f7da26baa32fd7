package org.beaconrelay.endpoint.check;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.beaconrelay.endpoint.net.HostNames;
import org.beaconrelay.endpoint.net.Waits;

/// Resolves a name with a time limit. The resolver has none, and cannot be interrupted.
final class NameLookup {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private NameLookup() {}

  /// @return at least one address
  static List<InetAddress> resolve(String host) throws IOException {
    FutureTask<List<InetAddress>> lookUp = new FutureTask<>(() -> HostNames.resolve(host));
    Thread.ofPlatform().daemon().name("beacon-check-lookup").start(lookUp);
    return Waits.await(lookUp, TIMEOUT);
  }
}
