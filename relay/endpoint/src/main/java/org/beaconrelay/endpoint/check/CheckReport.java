package org.beaconrelay.endpoint.check;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The result of a check. Its texts can contain what a peer has sent.
///
/// @param roots in the order of [Kind]
public record CheckReport(List<Section> sections, List<TrustRoot> roots, Reach reach) {
  /// The services that callers can reach on any of the tested ways. The default one has the empty
  /// name.
  ///
  /// @param isCertain false if a hop that was not tested could change that
  public record Reach(List<String> served, List<String> unserved, boolean isCertain) {
    public static final Reach UNKNOWN = new Reach(List.of(), List.of(), false);

    static Reach of(List<String> wanted, Predicate<String> isServed, boolean isCertain) {
      return new Reach(
          wanted.stream().filter(isServed).toList(),
          wanted.stream().filter(isServed.negate()).toList(),
          isCertain);
    }

    public boolean hasAll() {
      return !served.isEmpty() && unserved.isEmpty();
    }
  }

  /// The lines about this host, or about one address of a relay.
  public record Section(String title, List<Line> lines) {}

  public enum Kind {
    SERVICE,
    BRIDGE_CA,
    BROKER,
    INVITATION,
    RELAY,
    PROGRAM
  }

  /// Something that the path relies on.
  ///
  /// @param sha256 of its certificate, or of the program
  /// @param note which one it is
  public record TrustRoot(Kind kind, String sha256, String note) {}

  /// The lines that have this status.
  public Stream<Line> lines(Line.Status status) {
    return sections.stream()
        .flatMap(section -> section.lines().stream())
        .filter(line -> line.status() == status);
  }
}
