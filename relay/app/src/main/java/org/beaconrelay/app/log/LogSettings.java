package org.beaconrelay.app.log;

/// Settings of a connection log or an access log.
///
/// @param retention only used if the log is written to files
/// @param linesPerBroker in the access log, for one day; 0 = no limit
public record LogSettings(
    Destination destination,
    Privacy address,
    Privacy hash,
    Retention retention,
    int linesPerBroker) {
  /// For a connection log.
  public LogSettings(Destination destination, Privacy address, Privacy hash, Retention retention) {
    this(destination, address, hash, retention, 0);
  }
}
