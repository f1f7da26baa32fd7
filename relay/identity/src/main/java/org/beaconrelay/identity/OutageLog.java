package org.beaconrelay.identity;

import java.util.HashSet;
import java.util.Set;
import org.beaconrelay.base.text.Messages;

/// A log of outages. It prints each different problem once, and the recovery. It remembers several,
/// because the nodes of a store fail with different messages and are tried in turn.
///
/// **Thread:** confined to one.
public final class OutageLog {
  private static final int MAX_PROBLEMS = 16;

  private final Object place;
  private final Messages messages;
  private final Set<String> told = new HashSet<>();

  /// @param place the name that messages give to the thing that fails
  public OutageLog(Object place, Messages messages) {
    this.place = place;
    this.messages = messages;
  }

  public void onFailure(String problem) {
    if (told.size() < MAX_PROBLEMS && told.add(problem)) {
      messages.warn("%s: %s".formatted(place, problem));
    }
  }

  public void onSuccess() {
    if (!told.isEmpty()) {
      told.clear();
      messages.inform(place + ": it works now");
    }
  }
}
