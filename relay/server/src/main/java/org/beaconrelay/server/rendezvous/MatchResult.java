package org.beaconrelay.server.rendezvous;

import org.beaconrelay.protocol.RejectReason;
import org.jspecify.annotations.Nullable;

/// The result of looking for a counterpart.
public sealed interface MatchResult {
  /// The link waits for a counterpart.
  ///
  /// @param displaced the waiting link that was removed because of the limit, or null
  record Waiting(@Nullable WaitingEntry displaced) implements MatchResult {}

  /// The link is paired. Its counterpart no longer waits.
  record Paired(WaitingEntry counterpart) implements MatchResult {}

  /// The link is rejected.
  record Rejected(RejectReason reason) implements MatchResult {}
}
