package org.beaconrelay.endpoint.broker.plan;

/// What a [BrokerPlan] lets others do, because it blocks or needs the network. No method blocks.
///
/// **Thread:** the loop of the plan.
public interface BrokerCommands {
  /// A dial that runs.
  interface Dialling {
    /// Ends it, unless its link is paired already.
    void cancel();
  }

  /// Resolves the names of the relays. [BrokerPlan#onRoutes] has to follow.
  void lookUp();

  /// Opens a link, and reports each step to `dial`.
  Dialling dial(Dial dial);

  /// There is no tunnel, and dials fail.
  void onNoBridge(String problem);
}
