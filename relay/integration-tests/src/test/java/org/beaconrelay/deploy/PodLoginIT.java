package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The logins of the guide for Kubernetes, with the commands of its page.
@Tag("system")
@Tag("containers")
final class PodLoginIT {
  /// The JWT login works although the store cannot reach the cluster. The Kubernetes login does
  /// not.
  @Test
  @Timeout(Release.TIMEOUT_S + 240) // the script bounds itself
  @Needs(
      value = {"vault", "kube-apiserver", "kubectl", "etcd", "ip", "jq", "openssl", "python3"},
      root = true)
  void aTokenOfKubernetesReadsASecretThroughBeacon() throws Exception {
    String beacon = Release.make().tree().resolve("bin/beacon").toString();
    Run run = Run.of(Release.PROJECT, "relay/integration-tests/src/test/cluster/login", beacon);
    assertThat(run.exitCode()).as(run.output()).isZero();
  }
}
