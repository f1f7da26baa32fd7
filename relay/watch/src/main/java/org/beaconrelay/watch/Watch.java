package org.beaconrelay.watch;

/// A descriptor that an event loop watches.
///
/// **Thread:** the loop's. **Owns:** the descriptor, until [#close] or [#release].
public interface Watch {
  /// Changes the events that are reported.
  ///
  /// @param readiness bits of [Readiness]
  void watchFor(int readiness);

  /// Closes the descriptor and ends the watch. Call it once.
  void close();

  /// Ends the watch and leaves the descriptor open; the caller owns it from now on. Call it once.
  void release();
}
