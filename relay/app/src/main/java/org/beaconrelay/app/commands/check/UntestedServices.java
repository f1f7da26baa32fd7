package org.beaconrelay.app.commands.check;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.check.CheckReport.Section;
import org.beaconrelay.endpoint.check.Line;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.endpoint.check.PathHop;

/// The part of `beacon check` that names the services to which it has only connected. The kernel
/// also accepts connections for a service that hangs.
final class UntestedServices {
  private UntestedServices() {}

  /// These sections, and one more if there are such services.
  ///
  /// @param askedForHealth the services whose `--health-check` has their own host and port
  static List<Section> addTo(List<Section> sections, Set<String> askedForHealth) {
    List<Line> lines = sections.stream().flatMap(section -> section.lines().stream()).toList();
    List<Line> untested =
        lines.stream()
            .filter(line -> line.hop() == PathHop.SERVICE && line.status() == Status.OK)
            .filter(
                connected ->
                    lines.stream().noneMatch(line -> tests(line, connected, askedForHealth)))
            .map(Line::service)
            .distinct()
            .map(UntestedServices::lineOf)
            .toList();
    return untested.isEmpty()
        ? sections
        : Stream.concat(sections.stream(), Stream.of(new Section("services", untested))).toList();
  }

  private static boolean tests(Line line, Line connected, Set<String> askedForHealth) {
    boolean asksService =
        line.hop() == PathHop.SERVICE_TLS
            || (line.hop() == PathHop.HEALTH && askedForHealth.contains(line.service()));
    return line.status() != Status.SKIP
        && line.service().equals(connected.service())
        && (line.hop() == PathHop.ANSWERS
            || (asksService && line.bridge().equals(connected.bridge())));
  }

  private static Line lineOf(String service) {
    return new Line(
        PathHop.ANSWERS,
        service,
        Status.SKIP,
        0,
        "not tested: a service that hangs accepts connections too",
        "Use --tls-name, a bridge's --health-check at the service's host and port, or the service's"
            + " own client");
  }
}
