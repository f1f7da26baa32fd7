package org.beaconrelay.app.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.beaconrelay.testing.FuzzRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Fuzzes the requests of the admin port with coverage guidance. See docs/decisions/0020.
@Timeout(value = 1, unit = TimeUnit.DAYS) // a run bounds itself
@Tag("system")
final class RequestFuzzIT {
  private static final int SECONDS = Integer.getInteger("beacon.fuzz.seconds", 5);

  /// Fewer branches than the seeds alone reach.
  private static final int LEAST_COVERAGE = 50;

  @Test
  void findsNothing() throws Exception {
    FuzzRun run =
        FuzzRun.of(
            new FuzzRun.Target(
                RequestFuzz.class, RequestFuzz.seeds(), 8 << 10, "org.beaconrelay.app.admin.**"),
            SECONDS);
    assertThat(run.found()).as("a finding: %s", run).isFalse();
    assertThat(run.coverage()).as("coverage: %s", run).isGreaterThan(LEAST_COVERAGE);
  }
}
