package org.beaconrelay.machines;

import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// All access that a configuration gives. Reloads and restarts ask it whether earlier access is
/// still given. If not, the connection or the replaced process that has this access must end.
///
/// **Thread:** any.
public final class Grants {
  private final List<Grant> all;
  private final Set<String> given;

  public Grants(List<Grant> all) {
    this.all = List.copyOf(all);
    this.given = all.stream().map(grant -> grant.texts().getFirst()).collect(Collectors.toSet());
  }

  public List<Grant> all() {
    return all;
  }

  public boolean include(Grant earlier) {
    return earlier.texts().stream().anyMatch(given::contains);
  }

  /// The options by which these grants give access that `next` does not give.
  public SortedSet<String> withdrawnBy(Grants next) {
    return all.stream()
        .filter(grant -> !next.include(grant))
        .map(Grant::option)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
