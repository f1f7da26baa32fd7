package org.beaconrelay.app.commands.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.beaconrelay.app.admin.api.EndpointStatusJson;
import org.beaconrelay.base.text.JsonRecords;
import org.beaconrelay.base.text.JsonText;
import org.beaconrelay.base.text.JsonValue;
import org.beaconrelay.endpoint.check.CheckReport;
import org.beaconrelay.endpoint.check.CheckReport.Reach;
import org.beaconrelay.endpoint.check.CheckReport.Section;
import org.beaconrelay.endpoint.check.Line;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.endpoint.check.PathHop;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class CheckConclusionTest {
  private static final Reach NO_SERVICE = new Reach(List.of(), List.of("db"), true);
  private static final Reach EACH_SERVICE = new Reach(List.of("db"), List.of(), true);

  private static String afterFailureOf(PathHop hop, Reach reach) {
    List<Section> sections =
        List.of(
            new Section(
                "broker", List.of(new Line(PathHop.CONFIGURATION, "", Status.OK, 0, "", ""))),
            new Section("relay a", List.of(new Line(hop, "", Status.FAIL, 0, "", ""))));
    return new CheckConclusion(new CheckReport(sections, List.of(), reach), Role.BROKER, null)
        .text();
  }

  @Test
  void aFailedEnrolmentSaysNothingAboutRunningBrokers() {
    assertThat(afterFailureOf(PathHop.ENROLMENT, NO_SERVICE))
        .startsWith("Unknown whether callers are served: a new broker cannot enrol")
        .endsWith("Failed: relay a (enrolment).");
  }

  @Test
  void anEnrolmentAtAnotherBridgeIsEnough() {
    assertThat(afterFailureOf(PathHop.ENROLMENT, EACH_SERVICE)).startsWith("Callers are served");
  }

  @Test
  void aBrokenPathServesNobody() {
    assertThat(afterFailureOf(PathHop.PAIRING, NO_SERVICE)).startsWith("Callers are not served");
  }

  private static Line line(PathHop hop, String bridge, String service, Status status) {
    return new Line(hop, bridge, service, status, 0, "", "");
  }

  /// Beside a broker that runs and is ready.
  private static String after(Line... lines) {
    ProcessCheck.Result process =
        new ProcessCheck("broker", new InetSocketAddress(1)).judge(readyBroker(Map.of()));
    List<Section> path = List.of(new Section("relay a", List.of(lines)));
    CheckReport report =
        new CheckReport(UntestedServices.addTo(path, Set.of("db")), List.of(), EACH_SERVICE);
    return new CheckConclusion(report, Role.BROKER, process).text();
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVICE_TLS", "HEALTH"})
  void onlyAServiceThatHasAnsweredTheCheckIsTested(PathHop test) {
    Line connected = line(PathHop.SERVICE, "1", "db", Status.OK);
    Line answered = line(test, "1", "db", Status.OK);
    String untested = "Callers are served, as far as tested. Not tested: whether %s answers.";

    assertThat(after(connected, answered)).isEqualTo("Callers are served. Nothing is degraded.");
    assertThat(after(connected)).isEqualTo(untested.formatted("db"));
    assertThat(after(connected, answered, line(PathHop.SERVICE, "1", "ssh", Status.OK)))
        .isEqualTo(untested.formatted("ssh"));
    assertThat(after(connected, answered, line(PathHop.SERVICE, "2", "db", Status.OK)))
        .isEqualTo(untested.formatted("db"));
  }

  @Test
  void namesAServiceThatHasNoName() {
    assertThat(after(line(PathHop.SERVICE, "", "", Status.OK)))
        .endsWith("Not tested: whether the default service answers.");
  }

  @Test
  void namesAHopThatWasSkipped() {
    assertThat(after(line(PathHop.LIST_AGE, "", "", Status.SKIP)))
        .isEqualTo("Callers are served, as far as tested. Not tested: relay a (list-age).");
  }

  @Test
  void aFailureStandsForTheHopsBehindIt() {
    assertThat(
            after(line(PathHop.TCP, "", "", Status.FAIL), line(PathHop.PROOF, "", "", Status.SKIP)))
        .isEqualTo("Callers are served. Degraded: relay a (tcp).");
  }

  @ParameterizedTest
  @CsvSource({
    "true, is not applied, Callers are served.",
    "false, any words, Callers may not be served"
  })
  void fieldsDecideAndNotTheWordsOfAProblem(boolean isApplied, String words, String conclusion) {
    EndpointStatusJson status =
        readyBroker(
            Map.of(
                "problems",
                List.of(words),
                "service_problems",
                List.of("no service"),
                "not_applied",
                isApplied ? List.of() : List.of("a file")));
    ProcessCheck.Result process =
        new ProcessCheck("broker", new InetSocketAddress(1)).judge(status);
    CheckReport report =
        new CheckReport(
            List.of(new Section("any title", List.of(process.line()))), List.of(), EACH_SERVICE);
    assertThat(new CheckConclusion(report, Role.BROKER, process).text()).startsWith(conclusion);
  }

  private static EndpointStatusJson readyBroker(Map<String, Object> more) {
    Map<String, Object> page = JsonText.object("role", "broker", "ready", true);
    page.putAll(more);
    try {
      return JsonRecords.read(
          JsonValue.orNull(JsonText.of(page).getBytes(UTF_8)), EndpointStatusJson.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
