package org.beaconrelay.endpoint.status;

import java.util.function.Supplier;

/// Receives the events of an endpoint. No event names a caller or an info_hash.
///
/// **Thread:** called on several threads concurrently.
public interface EndpointObserver {
  /// For attempts whose failure is no outage of the endpoint.
  EndpointObserver SILENT =
      new EndpointObserver() {
        @Override
        public void onReady() {}

        @Override
        public void onChange(boolean isLost, String change) {}

        @Override
        public void onProblem(String problem) {}
      };

  /// The endpoint is ready. For a bridge: its first link waits.
  void onReady();

  /// A relay, a service or the bridge was lost, or is connected again. Or open connections have
  /// lost their tunnel, or continue in another one. For each of these, only a few changes per
  /// minute are reported, so all can be logged.
  ///
  /// @param isLost false if it can be reached
  /// @param change a description, in one line
  void onChange(boolean isLost, String change);

  /// An operation failed. The endpoint continues and retries, so the same can be reported often.
  ///
  /// @param problem the failure and its cause, in one line
  void onProblem(String problem);

  /// A line for the debug log. There can be several for each connection.
  ///
  /// @param decision reads the state of the calling thread: call it at once, or never
  default void onDecision(Supplier<String> decision) {}
}
