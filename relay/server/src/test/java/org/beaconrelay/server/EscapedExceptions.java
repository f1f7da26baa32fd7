package org.beaconrelay.server;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/// Collects uncaught exceptions of event loops. The relay does not count them as defects, but Netty
/// logs them. Until it is closed, Netty prints nothing.
public final class EscapedExceptions extends Handler implements AutoCloseable {
  private final Logger netty = Logger.getLogger("io.netty");
  private final List<Throwable> escaped = new CopyOnWriteArrayList<>();

  public EscapedExceptions() {
    netty.setUseParentHandlers(false);
    netty.addHandler(this);
  }

  public List<Throwable> escaped() {
    return escaped;
  }

  @Override
  public void publish(LogRecord logged) {
    if (logged.getThrown() != null) {
      escaped.add(logged.getThrown());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    netty.removeHandler(this);
    netty.setUseParentHandlers(true);
  }
}
