package org.beaconrelay.app.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogProblemsTest {
  private final IOException full = new IOException("full");
  private final IOException denied = new IOException("denied");

  private final List<String> reported = new ArrayList<>();
  private long nowNs = -5;

  private final LogProblems problems = new LogProblems(this::report, () -> nowNs);

  private void report(String what, IOException why) {
    reported.add(what + ": " + why.getMessage());
  }

  private List<String> reportAfter(Duration time) {
    nowNs += time.toNanos();
    problems.report();
    List<String> latest = List.copyOf(reported);
    reported.clear();
    return latest;
  }

  @Test
  void reportsNothingWithoutProblems() {
    assertThat(reportAfter(Duration.ofHours(1))).isEmpty();
  }

  @Test
  void reportsTheFirstLossAtOnceAndLaterOnesOnceAMinute() {
    problems.addDropped(3, full);
    assertThat(reportAfter(Duration.ZERO)).containsExactly("3 records dropped: full");
    problems.addDropped(1, full);
    problems.addOverflow();
    assertThat(reportAfter(Duration.ofSeconds(59))).isEmpty();
    assertThat(reportAfter(Duration.ofSeconds(1)))
        .containsExactly("2 records dropped: they come faster than they can be logged");
    assertThat(reportAfter(Duration.ofHours(1))).isEmpty();
    assertThat(problems.dropped()).isEqualTo(5);
  }

  @Test
  void reportsOneProblemAMinute() {
    problems.add("cannot remove", denied);
    problems.addDropped(2, full);
    assertThat(reportAfter(Duration.ZERO)).containsExactly("2 records dropped: full");
    assertThat(reportAfter(Duration.ofMinutes(1))).containsExactly("cannot remove: denied");
    assertThat(reportAfter(Duration.ofMinutes(1))).isEmpty();
  }

  @Test
  void reportsTheRestAtTheStop() {
    problems.addDropped(2, full);
    assertThat(reportAfter(Duration.ZERO)).hasSize(1);
    problems.addDropped(7, full);
    problems.reportNow();
    problems.reportNow();
    assertThat(reported).containsExactly("7 records dropped: full");
  }
}
