package org.beaconrelay.watch;

/// The event bits of epoll_ctl(2), which poll(2) shares.
///
/// Events are hints. Only the next system call shows the actual state.
public final class Readiness {
  /// EPOLLIN
  public static final int READABLE = 0x001;

  /// EPOLLOUT
  public static final int WRITABLE = 0x004;

  /// EPOLLERR
  public static final int ERROR = 0x008;

  /// EPOLLHUP: both directions have ended.
  public static final int HANG_UP = 0x010;

  /// EPOLLRDHUP: the peer sends no more.
  public static final int END_OF_STREAM = 0x2000;

  /// EPOLLET: report changes, not the state.
  public static final int EDGE_TRIGGERED = 1 << 31;

  private Readiness() {}
}
