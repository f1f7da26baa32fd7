package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `deploy/push`, which the release workflow calls, against a registry on loopback.
@Tag("system")
@Tag("containers")
final class RegistryIT {
  @Test
  @Timeout(Release.TIMEOUT_S + 240) // the script bounds itself
  @Needs(
      value = {"docker-registry", "skopeo", "cosign", "helm", "curl", "ip", "jq", "perl"},
      root = true)
  void cosignVerifiesImageAndCharts() throws Exception {
    String image = Release.make().image().toString();
    Run run = Run.of(Release.PROJECT, "relay/integration-tests/src/test/registry/run", image);
    assertThat(run.exitCode()).as(run.output()).isZero();
  }
}
