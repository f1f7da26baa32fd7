package org.beaconrelay.server.splice;

import org.beaconrelay.watch.Readiness;

/// A socket of a splice, and the events that its event loop reports.
///
/// A splice watches only for events that one of its flows waits for. Otherwise every segment that
/// arrives while the other side is blocked would cause a wake-up. End of stream, hang-up and errors
/// are always reported.
///
/// **Thread:** data plane, shard-confined. **Owns:** nothing; the socket belongs to its link.
public interface SpliceEnd {
  /// The socket's descriptor.
  int fd();

  /// The subset of [Readiness#READABLE] and [Readiness#WRITABLE] that is reported now.
  int watchedFor();

  /// Changes which events are reported. A condition that is already true is reported at once.
  void watchFor(int readiness);

  /// Whether it leads to another replica, and not to an endpoint.
  default boolean isHop() {
    return false;
  }

  /// A socket without an event loop: the caller reports readiness itself.
  static SpliceEnd unwatched(int fd) {
    return new SpliceEnd() {
      @Override
      public int fd() {
        return fd;
      }

      @Override
      public int watchedFor() {
        return Readiness.READABLE | Readiness.WRITABLE;
      }

      @Override
      public void watchFor(int readiness) {}
    };
  }
}
