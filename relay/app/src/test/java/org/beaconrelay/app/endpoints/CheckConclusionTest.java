package org.beaconrelay.app.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.report.ProcessStatus;
import org.beaconrelay.endpoint.check.Hop;
import org.beaconrelay.endpoint.check.Line;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.endpoint.check.Report;
import org.beaconrelay.endpoint.check.Report.Reach;
import org.beaconrelay.endpoint.check.Report.Section;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CheckConclusionTest {
  private static final Reach NO_SERVICE = new Reach(List.of(), List.of("db"), true);
  private static final Reach EACH_SERVICE = new Reach(List.of("db"), List.of(), true);

  private static String afterFailureOf(Hop hop, Reach reach) {
    List<Section> sections =
        List.of(
            new Section("broker", List.of(new Line(Hop.CONFIGURATION, "", Status.OK, 0, "", ""))),
            new Section("relay a", List.of(new Line(hop, "", Status.FAIL, 0, "", ""))));
    return new CheckConclusion(new Report(sections, List.of(), reach), Role.BROKER, null).text();
  }

  @Test
  void aFailedEnrolmentSaysNothingAboutRunningBrokers() {
    assertThat(afterFailureOf(Hop.ENROLMENT, NO_SERVICE))
        .startsWith("Unknown whether callers are served: a new broker cannot enrol")
        .endsWith("Failed: relay a (enrolment).");
  }

  @Test
  void anEnrolmentAtAnotherBridgeIsEnough() {
    assertThat(afterFailureOf(Hop.ENROLMENT, EACH_SERVICE)).startsWith("Callers are served");
  }

  @Test
  void aBrokenPathServesNobody() {
    assertThat(afterFailureOf(Hop.PAIRING, NO_SERVICE)).startsWith("Callers are not served");
  }

  @ParameterizedTest
  @CsvSource({
    "true, is not applied, Callers are served.",
    "false, any words, Callers may not be served"
  })
  void fieldsDecideAndNotTheWordsOfAProblem(boolean isApplied, String words, String conclusion) {
    ProcessStatus status =
        new ProcessStatus(
            "broker",
            true,
            List.of(),
            List.of(words),
            List.of("no service"),
            isApplied,
            false,
            Map.of());
    ProcessCheck.Result process =
        new ProcessCheck("broker", new InetSocketAddress(1)).judge(status);
    Report report =
        new Report(
            List.of(new Section("any title", List.of(process.line()))), List.of(), EACH_SERVICE);
    assertThat(new CheckConclusion(report, Role.BROKER, process).text()).startsWith(conclusion);
  }
}
