package org.beaconrelay.app.commands.doctor;

/// The result of one check of `beacon doctor`.
///
/// @param advice the meaning of the value, and the change to make
public record Finding(Status status, String what, String value, String advice) {
  public enum Status {
    OK("ok", "green"),
    /// A relay works, but could work better.
    WARN("warn", "yellow"),
    /// A relay cannot start.
    FAIL("FAIL", "red,bold");

    private final String text;
    private final String style;

    Status(String text, String style) {
      this.text = text;
      this.style = style;
    }

    String text() {
      return text;
    }

    /// The style in the markup of picocli.
    String style() {
      return style;
    }
  }

  static Finding ok(String what, String value, String advice) {
    return new Finding(Status.OK, what, value, advice);
  }

  static Finding warn(String what, String value, String advice) {
    return new Finding(Status.WARN, what, value, advice);
  }

  static Finding fail(String what, String value, String advice) {
    return new Finding(Status.FAIL, what, value, advice);
  }
}
