package org.beaconrelay.app.terminal;

/// The exit codes of all commands; the numbers come from sysexits.h.
public final class ExitCode {
  public static final int OK = 0;
  public static final int FAILURE = 1;

  /// The command line is wrong: an unknown command or option, a missing or a bad value.
  public static final int USAGE = 64;

  /// This host lacks something: a port is in use, or splice is forbidden.
  public static final int UNAVAILABLE = 69;

  /// The configuration of a service is wrong.
  public static final int CONFIGURATION = 78;

  private ExitCode() {}
}
