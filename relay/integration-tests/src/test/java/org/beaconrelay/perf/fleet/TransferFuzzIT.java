package org.beaconrelay.perf.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.beaconrelay.testing.FuzzRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Fuzzes what callers send to the test service, with coverage guidance. See docs/decisions/0020.
@Timeout(value = 1, unit = TimeUnit.DAYS) // a run bounds itself
@Tag("system")
final class TransferFuzzIT {
  private static final int SECONDS = Integer.getInteger("beacon.fuzz.seconds", 2);

  /// Fewer branches than the seeds alone reach.
  private static final int LEAST_COVERAGE = 20;

  @Test
  void findsNothing() throws Exception {
    FuzzRun run =
        FuzzRun.of(
            new FuzzRun.Target(
                TransferFuzz.class,
                TransferFuzz.seeds(),
                1 << 10,
                "org.beaconrelay.perf.fleet.Transfer"),
            SECONDS);
    assertThat(run.found()).as("a finding: %s", run).isFalse();
    assertThat(run.coverage()).as("coverage: %s", run).isGreaterThan(LEAST_COVERAGE);
  }
}
