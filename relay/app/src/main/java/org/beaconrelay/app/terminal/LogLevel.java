package org.beaconrelay.app.terminal;

/// The severity of a message, the most severe first.
public enum LogLevel {
  ERROR(3, ""),
  WARNING(4, "warning: "),
  INFO(6, ""),
  DEBUG(7, "debug: ");

  final int priority;
  final String prefix;

  /// @param priority its number in syslog(3)
  /// @param prefix the start of a message of this level
  LogLevel(int priority, String prefix) {
    this.priority = priority;
    this.prefix = prefix;
  }
}
