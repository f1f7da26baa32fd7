package org.beaconrelay.endpoint.status;

import java.util.Set;
import java.util.function.Predicate;

/// The rule by which a restart or a reload is refused: the next configuration must be no worse than
/// the one in use. It compares *parts* by name, such as services.
public final class NeededParts {
  private NeededParts() {}

  /// The parts that have to work, because they worked before. If one of them is gone, new parts
  /// have to work too, because a new name can be a typing error.
  ///
  /// @param next the parts of the next configuration
  public static Predicate<String> of(Set<String> next, Set<String> working, Set<String> failing) {
    boolean losesOne = !next.containsAll(working);
    return part -> working.contains(part) || (losesOne && !failing.contains(part));
  }
}
