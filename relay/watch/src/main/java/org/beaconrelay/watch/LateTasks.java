package org.beaconrelay.watch;

import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.logging.Logger;

/// Tasks that another thread submits while a loop ends. Netty refuses most of them. One that has
/// just passed its check stays in the queue, and Netty warns of it. No stop waits for such a task,
/// so the warning would only make a clean stop look like a failure.
///
/// **Thread:** any.
public final class LateTasks {
  private static final String WARNING = "An event executor terminated with non-empty task queue";

  /// The JDK holds loggers weakly. This field keeps the logger alive, and so its filter.
  private static final Logger NETTY = Logger.getLogger(SingleThreadEventExecutor.class.getName());

  private LateTasks() {}

  /// Call it before loops stop.
  public static void hideWarning() {
    NETTY.setFilter(line -> !String.valueOf(line.getMessage()).startsWith(WARNING));
  }
}
