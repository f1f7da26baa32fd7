package org.beaconrelay.app.endpoints;

import java.util.HashSet;
import java.util.Set;
import org.beaconrelay.app.terminal.Terminal;

/// Tells each problem of an outage once, and its end. The nodes of a store fail in different words,
/// and are tried in turn.
///
/// **Thread:** confined to one.
final class OutageLog {
  private static final int MAX_PROBLEMS = 16;

  private final Object place;
  private final Terminal terminal;
  private final Set<String> told = new HashSet<>();

  /// @param place what messages call the thing that fails
  OutageLog(Object place, Terminal terminal) {
    this.place = place;
    this.terminal = terminal;
  }

  void onFailure(String problem) {
    if (told.size() < MAX_PROBLEMS && told.add(problem)) {
      terminal.warn("%s: %s".formatted(place, problem));
    }
  }

  void onSuccess() {
    if (!told.isEmpty()) {
      told.clear();
      terminal.inform(place + ": it works now");
    }
  }
}
