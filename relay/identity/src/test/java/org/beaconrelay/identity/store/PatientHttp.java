package org.beaconrelay.identity.store;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Creates clients for tests that count requests or connections. The usual client repeats a read on
/// a new connection after half a second, which a busy host can take for an answer.
final class PatientHttp {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private PatientHttp() {}

  static StoreHttp of(StoreNodes nodes, @Nullable String namespace) {
    return new StoreHttp(nodes, namespace, PATIENCE, PATIENCE);
  }
}
