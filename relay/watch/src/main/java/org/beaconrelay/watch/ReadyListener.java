package org.beaconrelay.watch;

/// Receives the events of a watched descriptor, on the thread of its event loop.
public interface ReadyListener {
  /// @param readiness bits of [Readiness]; hints that can be out of date
  void onReady(int readiness);

  /// [#onReady] has thrown an exception, which is a defect. The state of the descriptor's owner is
  /// unreliable from now on.
  void onBug(Throwable bug);
}
