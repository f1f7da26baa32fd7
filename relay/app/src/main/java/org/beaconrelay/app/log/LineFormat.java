package org.beaconrelay.app.log;

import java.util.List;

/// The format of a log. It turns records into lines of ASCII, each of at most
/// [LinkLines#MAX_BYTES].
///
/// **Thread:** the [LogWriter]'s, except for [#held].
interface LineFormat<R> {
  /// A line about several records.
  ///
  /// @param records how many count as dropped if it cannot be written
  /// @param onWritten runs after it was written
  record Summary(long timeMs, String line, int records, Runnable onWritten) {}

  /// The time from which the retention of a record counts, in milliseconds since 1970.
  long timeMs(R record);

  void append(StringBuilder lines, R record);

  /// Whether a later summary covers this record, so that it needs no line of its own.
  boolean summarizes(R record);

  /// Is called regularly, also without records.
  ///
  /// @param nowMs [Long#MAX_VALUE] for all of them, at the end
  List<Summary> takeDue(long nowMs);

  /// Writes the lines that are due about the process itself. Is called before each round of
  /// records, and after the last one.
  ///
  /// @return when to call it again at the latest, in milliseconds since 1970
  default long writeTotals(LineTarget target, boolean isLast) {
    return Long.MAX_VALUE;
  }

  /// The number of summaries that wait.
  int held();
}
