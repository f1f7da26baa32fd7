package org.beaconrelay.endpoint.enrolment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.beaconrelay.testing.FuzzRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Fuzzes the frames of an enrolment with coverage guidance. See docs/decisions/0020.
@Timeout(value = 1, unit = TimeUnit.DAYS) // a run bounds itself
@Tag("system")
final class EnrolmentFuzzIT {
  private static final int SECONDS = Integer.getInteger("beacon.fuzz.seconds", 5);

  /// Fewer branches than the seeds alone reach.
  private static final int LEAST_COVERAGE = 100;

  @Test
  void findsNothing() throws Exception {
    FuzzRun run =
        FuzzRun.of(
            new FuzzRun.Target(
                EnrolmentFuzz.class, EnrolmentFuzz.seeds(), 9_000, "org.beaconrelay.**"),
            SECONDS);
    assertThat(run.found()).as("a finding: %s", run).isFalse();
    assertThat(run.coverage()).as("coverage: %s", run).isGreaterThan(LEAST_COVERAGE);
  }
}
