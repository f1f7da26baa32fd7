package org.beaconrelay.app.commands.prove;

/// The result of testing a claim.
public enum ClaimVerdict {
  /// The claim is true, and the control shows that the test works.
  HELD("HELD"),
  /// The claim is false.
  BROKEN("NOT HELD"),
  /// The control failed, so the result means nothing.
  UNPROVEN("PROVES NOTHING"),
  /// The test could not run.
  UNTESTED("NOT TESTED");

  private final String text;

  ClaimVerdict(String text) {
    this.text = text;
  }

  /// The name in both forms of the report.
  public String text() {
    return text;
  }
}
