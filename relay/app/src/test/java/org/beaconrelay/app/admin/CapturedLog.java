package org.beaconrelay.app.admin;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/// Collects what a class logs, and keeps it out of the output of the build.
final class CapturedLog extends Handler implements AutoCloseable {
  private final Logger logger;
  private final List<String> lines = new CopyOnWriteArrayList<>();

  CapturedLog(Class<?> source) {
    logger = Logger.getLogger(source.getName());
    logger.addHandler(this);
    logger.setUseParentHandlers(false);
  }

  /// The level, the message and the exception of each record.
  List<String> lines() {
    return lines;
  }

  @Override
  public void publish(LogRecord logged) {
    String thrown = logged.getThrown() == null ? "" : ": " + logged.getThrown();
    lines.add(logged.getLevel() + " " + logged.getMessage() + thrown);
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logger.setUseParentHandlers(true);
    logger.removeHandler(this);
  }
}
