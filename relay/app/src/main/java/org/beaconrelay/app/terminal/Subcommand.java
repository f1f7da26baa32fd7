package org.beaconrelay.app.terminal;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/// One of the commands behind `beacon`.
public interface Subcommand {
  /// Its name, options, and help. By default, they come from its picocli annotations.
  default CommandSpec spec() {
    return CommandSpec.forAnnotatedObject(this);
  }

  /// Runs it.
  ///
  /// @return an [ExitCode]
  int run(ParseResult arguments, Terminal terminal);
}
