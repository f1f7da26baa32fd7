package org.beaconrelay.app.reload;

import java.io.IOException;
import java.util.List;
import org.beaconrelay.app.options.Findings;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionValues;
import org.beaconrelay.app.options.RoleConfig;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.base.threads.Change;

/// The parts of a running relay, bridge or broker that a reload can change.
public interface Reloadable<C extends RoleConfig> {
  /// The function that has parsed the options at the start.
  C parse(OptionReader in);

  /// Refuses a file that may be cut off, if its loss would give more access. This check comes
  /// first: a later one can advise a restart, and a restart would accept the file.
  default void requireWhole(OptionValues inUse, OptionValues next) throws BadValueException {}

  /// Checks the host for the parts that differ. It changes and tests nothing.
  ///
  /// @return the steps for those parts, which run only if `findings` has no problems. Steps that
  ///   test and wait come first, so that a new port is bound only for a moment if the reload fails.
  List<Preparation> check(C inUse, C next, Findings findings);

  /// The first step of a [Change].
  interface Preparation {
    /// Blocks for a limited time.
    ///
    /// @throws IOException if the values cannot be applied. Its message begins with the option, and
    ///   shows no more than the status does.
    void prepare(Change change) throws IOException, InterruptedException;
  }
}
