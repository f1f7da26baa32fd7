package org.beaconrelay.server.link;

import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The current state of a link. A link has exactly one phase until it is closed.
///
/// | phase | waits for | may be followed by |
/// |---|---|---|
/// | [Opening] | the announce, its proof, and the end of the outer TLS | [Waiting], [Rejection] |
/// | [Waiting] | a counterpart | [Paired], [Rejection] |
/// | [Paired] | the end of both directions | |
/// | [Rejection] | the endpoint's FIN, for at most a second | |
///
/// The link can also be closed in every phase.
///
/// **Thread:** shard-confined.
sealed interface Phase permits Opening, Waiting, Paired, Rejection {
  /// The socket is ready.
  ///
  /// @param readiness bits of [org.beaconrelay.watch.Readiness]
  void onReady(int readiness);

  /// The time set by [Link#schedule] has passed.
  void onDeadline();

  /// Whether `next` may follow; see the table above.
  default boolean mayBecome(Phase next) {
    return switch (this) {
      case Opening _ -> next instanceof Waiting || next instanceof Rejection;
      case Waiting _ -> next instanceof Paired || next instanceof Rejection;
      case Paired _, Rejection _ -> false;
    };
  }

  /// Releases the resources of the phase, because another phase follows or the link is closed.
  default void end() {}

  /// Closes the link because the relay stops or has a defect.
  void abort(CloseReason reason);

  /// The announced role, or null if it is not known yet.
  @Nullable Role role();

  /// The announced info_hash, or null if it is not known yet.
  @Nullable InfoHash infoHash();
}
