package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Test;

final class AlertRulesIT {
  @Test
  @Needs("promtool")
  void theRightAlertsFire() throws Exception {
    Run run =
        Run.of(
            Release.PROJECT,
            "promtool",
            "test",
            "rules",
            "relay/integration-tests/src/test/resources/alert-tests.yml");
    assertThat(run.exitCode()).as(run.output()).isZero();
  }
}
