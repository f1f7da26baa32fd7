package org.beaconrelay.endpoint.check;

/// The result for one hop. Its texts can contain what a peer has sent.
///
/// @param service the name of the service that it is about; otherwise empty
/// @param result what was found, or why nothing was tested
/// @param advice what to change; empty if there is nothing, or if `result` says it
public record Line(
    Hop hop, String service, Status status, long timeMs, String result, String advice) {
  public enum Status {
    OK,
    /// Callers reach their service, but something deserves attention.
    WARN,
    FAIL,
    /// Not tested.
    SKIP
  }

  /// The same line as a warning, if it has failed.
  ///
  /// @param why the failure does no harm
  Line excused(String why) {
    return status == Status.FAIL ? new Line(hop, service, Status.WARN, timeMs, result, why) : this;
  }
}
