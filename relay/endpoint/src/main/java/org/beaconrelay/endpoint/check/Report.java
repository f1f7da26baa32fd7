package org.beaconrelay.endpoint.check;

import java.util.List;
import java.util.stream.Stream;

/// The result of a check. Its texts can contain what a peer has sent.
///
/// @param roots in the order of [Kind]
public record Report(List<Section> sections, List<TrustRoot> roots) {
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
