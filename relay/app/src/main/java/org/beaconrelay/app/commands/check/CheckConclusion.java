package org.beaconrelay.app.commands.check;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.base.text.Enums;
import org.beaconrelay.endpoint.check.CheckReport;
import org.beaconrelay.endpoint.check.CheckReport.Reach;
import org.beaconrelay.endpoint.check.CheckReport.Section;
import org.beaconrelay.endpoint.check.Line;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.endpoint.check.PathHop;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The last line of `beacon check`: whether callers are served, what is degraded, and what was not
/// tested.
///
/// @param role null on a host without an endpoint
/// @param process null if the check has no line about the running process
record CheckConclusion(
    CheckReport report, @Nullable Role role, ProcessCheck.@Nullable Result process) {

  private static final int MAX_NAMED = 3;

  /// A warning of these hops is only advice. One of the others is a fault that callers avoid.
  private static final Set<PathHop> ADVISING =
      Set.of(
          PathHop.CONFIGURATION,
          PathHop.OUTER_TLS,
          PathHop.OFFER,
          PathHop.SERVICE_TLS,
          PathHop.ANSWERS);

  /// A failure of these hops is only a warning if brokers avoid that bridge.
  private static final Set<PathHop> OF_SERVICES =
      Set.of(PathHop.OFFER, PathHop.SERVICE, PathHop.SERVICE_TLS, PathHop.HEALTH);

  /// Can contain what a peer has sent.
  String text() {
    if (role == null) {
      return "No callers to check: this host has no broker or bridge. For a relay, run `beacon"
          + " status`.";
    }
    Reach reach = report.reach();
    String subject = Enums.word(role);
    String failed = faults("Failed", line -> line.status() == Status.FAIL);
    if (process != null && process.line().status() == Status.FAIL) {
      String why =
          process.hasAnswered()
              ? "the running %s has a fault".formatted(subject)
              : "the path works, but " + process.line().result();
      return "Callers may not be served: %s.%s".formatted(why, failed);
    }
    boolean isRunning = process != null && process.hasAnswered();
    if (!reach.isCertain() && !(isRunning && reach.hasAll())) {
      return "Unknown whether callers are served: not every hop was tested." + failed;
    }
    // Running brokers already have their certificates, so they do not need to enrol.
    if (!reach.hasAll() && hasFailed(PathHop.ENROLMENT)) {
      return "Unknown whether callers are served: a new broker cannot enrol, but running ones may"
          + " still work."
          + failed;
    }
    String through = role == Role.BRIDGE ? " through this bridge" : "";
    // If no node is healthy, callers get an unhealthy one.
    String areNot = hasFailed(PathHop.HEALTH) ? "may not be" : "are not";
    if (reach.served().isEmpty()) {
      return "Callers %s served%s with these options.%s".formatted(areNot, through, failed);
    }
    if (!reach.hasAll()) {
      return "Callers of %s %s served%s with these options, but the others can be.%s"
          .formatted(services(reach.unserved().stream()), areNot, through, failed);
    }
    if (hasFailed(PathHop.ANSWERS)) {
      return "Callers of %s wait, and get no answer.%s".formatted(silent(Status.FAIL), failed);
    }
    if (report.lines(Status.FAIL).anyMatch(line -> OF_SERVICES.contains(line.hop()))) {
      return "Some callers may not be served." + failed;
    }
    String degraded = faults("Degraded", CheckConclusion::isDegraded);
    if (!silent(Status.WARN).isEmpty()) {
      return "The path works, but callers of %s wait: for long polls, or for a service that hangs.%s"
          .formatted(silent(Status.WARN), degraded);
    }
    String untested =
        untested(isRunning ? "" : "the running %s, without --admin".formatted(subject));
    String condition =
        !isRunning
            ? " if the %s runs with these options".formatted(subject)
            : untested.isEmpty() ? "" : ", as far as tested";
    String findings = degraded + untested;
    return "Callers are served%s%s.%s"
        .formatted(through, condition, findings.isEmpty() ? " Nothing is degraded." : findings);
  }

  /// @param more the findings that have no line; may be empty
  /// @return a sentence after a space; empty if everything was tested
  private String untested(String more) {
    String services = silent(Status.SKIP);
    // A fault is named already, and stands for the hops behind it.
    String hops =
        few(
            report.sections().stream()
                .filter(section -> section.lines().stream().noneMatch(CheckConclusion::isDegraded))
                .flatMap(
                    section ->
                        section.lines().stream()
                            .filter(
                                line ->
                                    line.status() == Status.SKIP && line.hop() != PathHop.ANSWERS)
                            .map(line -> nameOf(section, line))));
    boolean isOne =
        report.lines(Status.SKIP).filter(line -> line.hop() == PathHop.ANSWERS).count() == 1;
    String answers =
        services.isEmpty() ? "" : "whether %s %s".formatted(services, isOne ? "answers" : "answer");
    String all =
        Stream.of(answers, hops, more)
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining("; "));
    return all.isEmpty() ? "" : " Not tested: %s.".formatted(all);
  }

  /// The services whose line `answers` has this status.
  private String silent(Status status) {
    return services(
        report.lines(status).filter(line -> line.hop() == PathHop.ANSWERS).map(Line::service));
  }

  private static String services(Stream<String> names) {
    return few(names.map(name -> name.isEmpty() ? "the default service" : name));
  }

  private boolean hasFailed(PathHop hop) {
    return report.lines(Status.FAIL).anyMatch(line -> line.hop() == hop);
  }

  private static boolean isDegraded(Line line) {
    return line.status() == Status.FAIL
        || (line.status() == Status.WARN && !ADVISING.contains(line.hop()));
  }

  /// @return a sentence after a space; empty if there is none
  private String faults(String label, Predicate<Line> isFault) {
    String named =
        few(
            report.sections().stream()
                .flatMap(
                    section ->
                        section.lines().stream()
                            .filter(isFault)
                            .map(line -> nameOf(section, line))));
    return named.isEmpty() ? "" : " %s: %s.".formatted(label, named);
  }

  private static String nameOf(Section section, Line line) {
    return "%s (%s)"
        .formatted(
            line.bridge().isEmpty() ? section.title() : "bridge " + line.bridge(),
            (line.hop().label() + " " + line.service()).strip());
  }

  private static String few(Stream<String> names) {
    List<String> all = names.distinct().toList();
    return all.size() <= MAX_NAMED
        ? String.join(", ", all)
        : "%s and %d more"
            .formatted(String.join(", ", all.subList(0, MAX_NAMED)), all.size() - MAX_NAMED);
  }
}
