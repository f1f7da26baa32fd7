package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The decisions of a chart that depend on the installed objects.
@Tag("system")
@Tag("containers")
final class ChartUpgradeIT {
  @Test
  @Timeout(460) // the script bounds itself
  @Needs(
      value = {"helm", "kube-apiserver", "kubectl", "etcd", "ip", "openssl"},
      root = true)
  void anOpenRelayStaysOpenAndNoUpgradeDropsAnAccessListOrRelays() throws Exception {
    Run run = Run.of(Release.PROJECT, "relay/integration-tests/src/test/cluster/lists");
    assertThat(run.exitCode()).as(run.output()).isZero();
  }
}
