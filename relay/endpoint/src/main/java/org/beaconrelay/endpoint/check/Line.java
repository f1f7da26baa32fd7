package org.beaconrelay.endpoint.check;

/// The result for one hop. Its texts can contain what a peer has sent.
///
/// @param bridge the tag of the bridge that it is about; empty if there is none, or the check could
///   not choose one
/// @param service the name of the service that it is about; otherwise empty
/// @param result the finding, or the reason why nothing was tested
/// @param advice the remedy; empty if none is needed, or if `result` says it
public record Line(
    PathHop hop,
    String bridge,
    String service,
    Status status,
    long timeMs,
    String result,
    String advice) {
  public enum Status {
    OK,
    /// Callers reach their service, but something deserves attention.
    WARN,
    FAIL,
    /// Not tested.
    SKIP
  }

  /// A line that is about no bridge.
  public Line(
      PathHop hop, String service, Status status, long timeMs, String result, String advice) {
    this(hop, "", service, status, timeMs, result, advice);
  }

  /// The same line with another outcome.
  Line with(Status newStatus, String newResult, String newAdvice) {
    return new Line(hop, bridge, service, newStatus, timeMs, newResult, newAdvice);
  }

  /// The same line as a warning, if it has failed.
  ///
  /// @param why the failure does no harm
  Line excused(String why) {
    return status == Status.FAIL ? with(Status.WARN, result, why) : this;
  }
}
