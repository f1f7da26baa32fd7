package org.beaconrelay.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.beaconrelay.testing.FuzzRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/// Fuzzes each target for a few seconds. `-Dbeacon.fuzz.seconds=450` runs for an hour. See
/// docs/decisions/0020.
@Timeout(value = 1, unit = TimeUnit.DAYS) // a run bounds itself
@Tag("system")
final class FuzzIT {
  private static final int SECONDS_EACH = Integer.getInteger("beacon.fuzz.seconds", 6);
  private static final int SECONDS_FOR_PLANTED = 60;

  /// A hundredth of the slowest target's rate. It checks that fuzzing works, not its speed.
  private static final int LEAST_EXECUTIONS = 20;

  /// The number of branches of the smallest target.
  private static final int LEAST_COVERAGE = 20;

  @ParameterizedTest
  @EnumSource(mode = Mode.EXCLUDE, names = "PLANTED")
  void findsNothing(FuzzTarget target) throws Exception {
    FuzzRun run = target.run(SECONDS_EACH);
    if (!run.found() && run.executions() <= LEAST_EXECUTIONS) {
      run = target.run(6 * SECONDS_EACH); // on a busy host, the seeds alone use up the time
    }
    assertThat(run.found()).as("a finding: %s", run).isFalse();
    assertThat(run.executions()).as("executions: %s", run).isGreaterThan(LEAST_EXECUTIONS);
    assertThat(run.coverage()).as("coverage: %s", run).isGreaterThan(LEAST_COVERAGE);
    assertThat(run.features()).as("features: %s", run).isGreaterThan(run.coverage());
  }

  @Test
  void findsAPlantedDefect() throws Exception {
    FuzzRun run = FuzzTarget.PLANTED.run(SECONDS_FOR_PLANTED);
    assertThat(run.found()).as("a finding: %s", run).isTrue();
    assertThat(run.toString()).contains(PlantedFuzz.FAULT, "PlantedFuzz.fuzzerTestOneInput");
    assertThat(run.reproducer()).isEqualTo("42434e3104070101");
  }
}
