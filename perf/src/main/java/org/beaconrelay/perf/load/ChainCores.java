package org.beaconrelay.perf.load;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// How many cores each role of a chain has kept busy during a measurement.
///
/// @param roles the generator is the last, and the only one if the chain is deployed
/// @param others how many of the roles' cores other programs have kept busy
/// @param stolenShare of their time: see [HostTime]
record ChainCores(List<Role> roles, double others, double stolenShare) {
  /// @param name such as `the bridge`
  /// @param cores on which it may run
  /// @param compiler the part of `busy` for Java's compiler; NaN if it has none of its own
  record Role(String name, List<Integer> cores, double busy, double compiler) {}

  /// Why a load has not reached its rate.
  String limit() {
    String text =
        roles.stream()
            .map(role -> String.format(Locale.ROOT, "%s %.2f", role.name(), role.busy()))
            .collect(Collectors.joining(", "));
    return "The limit was %s. Busy cores: %s%s"
        .formatted(culprit(), text, BusyCores.describeHost(others, stolenShare));
  }

  private String culprit() {
    Role fullest =
        roles.stream()
            .max(
                Comparator.comparingDouble((Role role) -> busyBeside(role) / role.cores().size())
                    .thenComparingDouble(Role::busy))
            .orElseThrow();
    if (BusyCores.fills(busyBeside(fullest), fullest.cores().size(), 0)) {
      String neighbours =
          beside(fullest).stream()
              .filter(role -> !role.equals(fullest))
              .map(Role::name)
              .collect(Collectors.joining(" and "));
      return neighbours.isEmpty()
          ? fullest.name()
          : "%s, on %s shared with %s"
              .formatted(fullest.name(), count(fullest.cores().size()), neighbours);
    }
    if ((others >= HostTime.NOTABLE_CORES || stolenShare >= BusyCores.NOTABLE_STEAL)
        && isFullWithOthers()) {
      return "a busy host";
    }
    Role busiest = roles.stream().max(Comparator.comparingDouble(Role::busy)).orElseThrow();
    if (BusyCores.fills(busiest.busy(), 1, stolenShare)) {
      return "probably one thread of " + busiest.name();
    }
    return roles.size() == 1
        ? "the chain, its test service or the network"
        : "not CPU time, so probably an option of relay or bridge";
  }

  /// It is not known on which cores the other programs ran.
  private boolean isFullWithOthers() {
    return roles.stream()
        .anyMatch(
            role -> BusyCores.fills(busyBeside(role) + others, role.cores().size(), stolenShare));
  }

  /// With the role itself.
  private List<Role> beside(Role role) {
    return roles.stream().filter(other -> other.cores().equals(role.cores())).toList();
  }

  private double busyBeside(Role role) {
    return beside(role).stream().mapToDouble(Role::busy).sum();
  }

  private static String count(int cores) {
    return cores == 1 ? "a core" : cores + " cores";
  }
}
