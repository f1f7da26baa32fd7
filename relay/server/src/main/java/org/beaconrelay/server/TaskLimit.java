package org.beaconrelay.server;

/// The limit on threads, and the number of event loops that fit into it. Threads start when they
/// are first needed, so a process with too many loops would get ready, and fail later.
///
/// A process plans with half of the limit. The rest is for its successor during a restart, for
/// commands in its container, and for threads that live briefly.
///
/// @param maxTasks see [HostLimits#readMaxTasks]
public record TaskLimit(int maxTasks) {
  /// The threads of the JVM, the admin port, the logs and so on. With many cores, the compilers
  /// have ten, and twice as many during a start.
  private static final int FIXED_THREADS = 40;

  /// The loop, and a thread for handshakes.
  private static final int THREADS_PER_LOOP = 2;

  public static TaskLimit read() {
    return new TaskLimit(HostLimits.readMaxTasks());
  }

  /// The limit that is enough for so many event loops.
  public static int neededFor(int eventLoops) {
    return 2 * (FIXED_THREADS + THREADS_PER_LOOP * eventLoops);
  }

  /// @return at least one
  public int usableOf(int cores) {
    return Math.clamp((maxTasks / 2 - FIXED_THREADS) / THREADS_PER_LOOP, 1, cores);
  }
}
