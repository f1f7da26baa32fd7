package org.beaconrelay.app.options;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.app.terminal.ExitCode;

/// The errors and warnings of a configuration, which are reported together. Each is reported once.
public final class Problems {
  static final int MAX_LINES = 100;

  /// @param place its text begins the line. It is made late, because a [Setting.Label] can look at
  ///   a file, and parsing must not.
  /// @param rank the position of its option in the `config` line; -1 without an option
  private record Problem(int rank, Object place, String advice) {}

  private final Set<Problem> problems = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private boolean hasMore;
  private int exitCode = ExitCode.OK;

  /// Adds a bad value.
  ///
  /// @param place where the value was given
  /// @param advice the fault and its remedy
  public void add(String place, String advice) {
    add(-1, place, advice, ExitCode.CONFIGURATION);
  }

  /// Adds a valid value that needs something that this host does not have.
  public void addUnavailable(String place, String advice) {
    add(-1, place, advice, ExitCode.UNAVAILABLE);
  }

  void add(int rank, Object place, String advice, int code) {
    Problem problem = new Problem(rank, place, advice);
    exitCode = exitCode == ExitCode.CONFIGURATION ? exitCode : code;
    if (problems.size() < MAX_LINES) {
      problems.add(problem);
    }
    hasMore |= !problems.contains(problem);
  }

  public void warn(String warning) {
    warnings.add(warning);
  }

  /// Whether there is no error. There can be warnings.
  public boolean isEmpty() {
    return problems.isEmpty();
  }

  /// The errors in the order of the `config` line, whichever step has found them.
  public List<String> lines() {
    // A label scans its whole value, and a long list can have a problem for each entry.
    Map<Object, String> places = new HashMap<>();
    return Stream.concat(
            problems.stream()
                .sorted(Comparator.comparingInt(Problem::rank))
                .map(
                    each ->
                        places.computeIfAbsent(each.place, String::valueOf) + ": " + each.advice),
            hasMore ? Stream.of("further problems are not shown") : Stream.empty())
        .distinct()
        .toList();
  }

  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  public int exitCode() {
    return exitCode;
  }
}
