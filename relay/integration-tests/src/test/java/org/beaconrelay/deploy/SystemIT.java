package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The packages in whole systems, which a script starts and then uses as an operator does.
final class SystemIT {
  private static void check(String script, Path artifact, String... more)
      throws IOException, InterruptedException {
    check(List.of(), script, artifact, more);
  }

  /// @param variables as `NAME=VALUE`
  private static void check(List<String> variables, String script, Path artifact, String... more)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("env"));
    command.addAll(variables);
    command.addAll(List.of("relay/integration-tests/src/test/" + script, artifact.toString()));
    command.addAll(List.of(more));
    Run run = Run.of(Release.PROJECT, command.toArray(String[]::new));
    assertThat(run.exitCode()).as(run.output()).isZero();
  }

  /// The systemd units pair, restart after a kill, reload only what they can apply, keep a download
  /// through a restart of the relay, and write nothing outside their own folders. No service can
  /// read the files of another. An upgrade from a package that is too old changes nothing.
  /// `systemctl reload` tells the truth, also during another reload, a take-over and a drain.
  @Test
  @Timeout(Release.TIMEOUT_S + 1_200) // the script bounds itself
  @Needs(
      value = {"mmdebstrap", "systemd-nspawn"},
      root = true)
  @Tag("system")
  @Tag("units")
  void unitsWorkInDebian() throws Exception {
    check("boot/run", Release.make().debianPackage());
  }

  /// After each of 100 random steps, the units' states, their processes and who gets an answer
  /// agree. An upgrade from the last release refuses nobody, and a later reload ends the processes
  /// of that release if it withdraws their access.
  @ParameterizedTest
  @ValueSource(strings = {"bookworm", "trixie"}) // systemd 252 and 257
  @Timeout(Release.TIMEOUT_S + 3_300)
  @Needs(
      value = {"mmdebstrap", "systemd-nspawn"},
      root = true)
  @Tag("system")
  @Tag("units")
  void unitsSurviveAnOperator(String suite) throws Exception {
    String deb = Release.make().debianPackage().toString();
    Run run =
        Run.of(
            Release.PROJECT,
            "env",
            "SUITE=" + suite,
            "STEPS=100",
            "RELEASED=" + lastRelease(),
            "relay/integration-tests/src/test/boot/run",
            deb);
    assertThat(run.exitCode()).as(run.output()).isZero();
  }

  /// The commands of the guide to production, in eight Debians, and then those of the procedures
  /// under load.
  @Test
  @Timeout(Release.TIMEOUT_S + 3_300) // the script bounds itself
  @Needs(
      value = {"mmdebstrap", "systemd-nspawn", "ip", "nsenter", "openssl", "vault"},
      root = true)
  @Tag("system")
  @Tag("guide")
  void theGuideAndTheProceduresWorkInDebian() throws Exception {
    check("guide/run", Release.make().debianPackage());
  }

  /// The hosts of the last release's guide are upgraded and rolled back, and no connection fails.
  @Test
  @Timeout(2 * Release.TIMEOUT_S + 3_300) // the script bounds itself
  @Needs(
      value = {"mmdebstrap", "systemd-nspawn", "ip", "nsenter", "openssl", "vault", "git", "mvn"},
      root = true)
  @Tag("system")
  @Tag("guide")
  void hostsUpgradeFromTheLastRelease(@TempDir Path released) throws Exception {
    checkUpgrade("guide/run", Release.make().debianPackage(), released);
  }

  /// The archive needs no other program, and can be installed twice.
  @Test
  @Needs(value = "mmdebstrap", root = true)
  @Tag("system")
  @Tag("units")
  void archiveWorksInAMinimalDebian() throws Exception {
    check("boot/minimal", Release.make().archive());
  }

  /// The charts install a relay, a bridge and a broker. An upgrade of each fails no request.
  @Test
  @Timeout(Release.TIMEOUT_S + 1_200) // the script bounds itself
  @Needs(
      value = {
        "containerd",
        "runc",
        "podman",
        "catatonit",
        "kube-apiserver",
        "kubelet",
        "kubectl",
        "helm",
        "etcd",
        "coredns",
        "cnitool"
      },
      root = true)
  @Tag("system")
  @Tag("containers")
  void chartsWorkInKubernetes() throws Exception {
    check("cluster/run", Release.make().image());
  }

  /// Two bridges without a disk, a broker and an application, by the commands of the guide. No pod
  /// beside the application mounts a Secret.
  @Test
  @Timeout(Release.TIMEOUT_S + 1_200) // the script bounds itself
  @Needs(
      value = {"containerd", "podman", "kubelet", "helm", "vault", "jq"},
      root = true)
  @Tag("system")
  @Tag("containers")
  void theGuideWorksInKubernetes() throws Exception {
    check("cluster/run", Release.make().image(), "join");
  }

  /// `helm upgrade` from the last release and `helm rollback` fail no request, and keep the relay's
  /// key.
  @Test
  @Timeout(2 * Release.TIMEOUT_S + 1_200) // the script bounds itself
  @Needs(
      value = {"containerd", "podman", "kubelet", "helm", "git", "mvn"},
      root = true)
  @Tag("system")
  @Tag("containers")
  void chartsUpgradeFromTheLastRelease(@TempDir Path released) throws Exception {
    checkUpgrade("cluster/run", Release.make().image(), released);
  }

  /// The same with the chart values of the last release's guide: a store, and pods that log in.
  @Test
  @Timeout(2 * Release.TIMEOUT_S + 1_200) // the script bounds itself
  @Needs(
      value = {"containerd", "podman", "kubelet", "helm", "vault", "jq", "git", "mvn"},
      root = true)
  @Tag("system")
  @Tag("containers")
  void theGuideUpgradesFromTheLastReleaseInKubernetes(@TempDir Path released) throws Exception {
    checkUpgrade("cluster/run", Release.make().image(), released, "join");
  }

  /// Runs a script with a checkout of the last release, whose packages are built.
  private static void checkUpgrade(String script, Path artifact, Path checkout, String... more)
      throws Exception {
    String build =
        """
        git clone --quiet . "$0"
        git -C "$0" checkout --quiet "$1"
        "$0/deploy/build" "$(uname -m)"
        """;
    Run built = Run.of(Release.PROJECT, "sh", "-ec", build, checkout.toString(), lastRelease());
    assertThat(built.exitCode()).as(built.output()).isZero();
    check(List.of("RELEASED=" + checkout), script, artifact, more);
  }

  private static String lastRelease() throws IOException {
    return Files.readAllLines(Release.PROJECT.resolve(".ci/releases")).getLast();
  }

  /// Also its health checks, and the message about a volume of another user.
  @Test
  @Timeout(Release.TIMEOUT_S + 600) // the script bounds itself
  @Needs(
      value = {"podman", "runc", "iptables", "docker-compose"},
      root = true)
  @Tag("system")
  @Tag("containers")
  void theExampleForComposeWorks() throws Exception {
    check("compose/run", Release.make().image());
  }
}
