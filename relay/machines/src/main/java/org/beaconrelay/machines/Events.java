package org.beaconrelay.machines;

import java.util.function.Supplier;

/// The interface through which state machines report problems, decisions and counts, for the log,
/// the status and the metrics.
///
/// **Thread:** any.
public interface Events {
  /// @param problem the failure and its cause, in one line
  void onProblem(String problem);

  /// A state machine has made a decision, or has learnt a fact that its decisions depend on. Not
  /// for single frames of data.
  ///
  /// @param decision one line without a payload, session id, info_hash or address of a caller. It
  ///   is built only if somebody reads it, and before this method returns.
  void onDecision(Supplier<String> decision);

  /// A connection of a caller has begun.
  void onOpened();

  void onRefused(CallerRefusal reason);

  /// Counts and logs that a broker has reset a caller because it got no connection to the service.
  default void onClosed(CallerRefusal reason, String why) {
    onRefused(reason);
    onDecision(() -> "refuses a caller: " + why);
    onProblem("closed a connection: " + why);
  }

  void onReset(ResetReason reason);

  /// A tunnel was lost while it carried connections. Called before they move to another tunnel.
  ///
  /// @param loop the loop of the tunnel
  void onTunnelLost(Loop loop, Route route, String why);

  /// Counts the connections that continue in another tunnel.
  MoveCounters moves();
}
