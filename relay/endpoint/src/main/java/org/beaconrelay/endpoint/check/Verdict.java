package org.beaconrelay.endpoint.check;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.check.CheckReport.Reach;
import org.beaconrelay.endpoint.check.CheckReport.Section;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.machines.session.RefuseReason;
import org.beaconrelay.machines.tunnel.ServiceOffer;

/// The final status of each line, given the results of all bridges. A failure is only a warning if
/// another bridge serves the callers: a broker uses any bridge that has the service, at any relay.
///
/// @param used see [BrokerCheck.Settings#used]
/// @param withTlsName the services that `--tls-name` names
/// @param isTimeUp then a bridge's failure can hide a worse one, so no other bridge makes up for it
record Verdict(List<Visit> visits, Set<String> used, List<String> withTlsName, boolean isTimeUp) {
  private static final String OFFER_ADVICE =
      "Compare it with --service at the bridge. " + RefuseReason.ACCESS_ADVICE;

  List<Section> applyTo(List<Section> sections) {
    // By identity, because lines of two visits can be equal.
    IdentityHashMap<Line, Line> judged = new IdentityHashMap<>();
    for (Visit visit : visits) {
      visit.lines().forEach(line -> judged.put(line, judge(visit, line)));
    }
    return sections.stream()
        .map(
            section ->
                new Section(
                    section.title(),
                    section.lines().stream().map(line -> judged.getOrDefault(line, line)).toList()))
        .toList();
  }

  Reach reach() {
    Stream<String> offered =
        visits.stream()
            .flatMap(visit -> Stream.ofNullable(visit.offer()))
            .flatMap(offer -> offer.names().stream());
    List<String> names = (used.isEmpty() ? offered : used.stream()).distinct().sorted().toList();
    Predicate<String> isServed = name -> visits.stream().anyMatch(visit -> visit.serves(name));
    boolean isCutShort =
        isTimeUp || visits.stream().anyMatch(visit -> visit.isAccepted() && visit.offer() == null);
    return Reach.of(
        names, isServed, !isCutShort || (!names.isEmpty() && names.stream().allMatch(isServed)));
  }

  private Line judge(Visit visit, Line line) {
    ServiceOffer offer = visit.offer();
    if (offer == null) {
      return hasStandIn(
              visit, other -> other.replica().equals(visit.replica()) && other.isAccepted())
          ? avoided(line)
          : line;
    }
    return switch (line.hop()) {
      case OFFER -> judgeOffer(visit, offer, line);
      case SERVICE, SERVICE_TLS, HEALTH -> judgeService(visit, line);
      default -> line;
    };
  }

  private boolean hasStandIn(Visit visit, Predicate<Visit> works) {
    return visits.stream()
        .anyMatch(other -> !other.bridge().equals(visit.bridge()) && works.test(other));
  }

  private Line avoided(Line line) {
    return isTimeUp ? line : line.excused("Callers use another bridge. " + line.advice());
  }

  private Stream<String> wanted() {
    return Stream.concat(used.stream(), withTlsName.stream()).distinct().sorted();
  }

  private Line judgeService(Visit visit, Line line) {
    String service = line.service();
    List<String> names =
        (used.isEmpty() ? Stream.of(service) : wanted())
            .filter(name -> visit.leadsTo(name, service))
            .toList();
    if (names.isEmpty()) {
      return line.excused("No --listen of this broker leads to this service");
    }
    // A broker does not notice a wrong certificate, so it would not avoid that bridge.
    boolean isAvoided =
        line.hop() != PathHop.SERVICE_TLS
            && names.stream().allMatch(name -> hasStandIn(visit, other -> other.reaches(name)));
    return isAvoided ? avoided(line) : line;
  }

  private Line judgeOffer(Visit visit, ServiceOffer offer, Line line) {
    if (offer.names().isEmpty() && !hasStandIn(visit, Verdict::offersAny)) {
      return line.with(Status.FAIL, "the bridge offers this broker no service", OFFER_ADVICE);
    }
    List<String> missing =
        wanted()
            .filter(name -> !offer.has(name) && !hasStandIn(visit, other -> other.offers(name)))
            .toList();
    if (missing.contains("")) {
      return line.with(Status.FAIL, ServiceOffer.NO_DEFAULT_PROBLEM, offer.adviceWithoutDefault());
    }
    if (!missing.isEmpty()) {
      return line.with(
          Status.FAIL,
          "--listen or --tls-name wants %s, but the bridge offers %s"
              .formatted(String.join(", ", missing), line.result()),
          OFFER_ADVICE);
    }
    List<String> others = used.contains("") && offer.has("") ? otherDefaults(offer) : List.of();
    if (!others.isEmpty()) {
      // Each bridge can have the same service at another port.
      return line.with(
          Status.WARN,
          "%s. A --listen without a name leads to %s here, and to %s at another bridge"
              .formatted(offer, offer.resolve(""), others.getFirst()),
          "Name the service in --service and --listen");
    }
    return line;
  }

  private static boolean offersAny(Visit visit) {
    ServiceOffer offer = visit.offer();
    return offer != null && !offer.names().isEmpty();
  }

  /// The default services of other bridges that differ from this offer's.
  private List<String> otherDefaults(ServiceOffer own) {
    return visits.stream()
        .flatMap(visit -> Stream.ofNullable(visit.offer()))
        .filter(offer -> offer.has("") && !offer.hasSameDefault(own))
        .map(offer -> offer.resolve(""))
        .toList();
  }
}
