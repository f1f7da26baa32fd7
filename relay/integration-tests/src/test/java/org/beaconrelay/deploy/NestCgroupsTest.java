package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `.ci/nest-cgroups` with plain files. In a job's container, ImageIT fails without its effect.
final class NestCgroupsTest {
  @TempDir private Path top;

  @BeforeEach
  void imitateAContainer() throws IOException {
    Files.writeString(top.resolve("cgroup.type"), "domain\n");
    Files.writeString(top.resolve("cgroup.procs"), "1\n7\n");
    Files.writeString(top.resolve("cgroup.controllers"), "cpu memory\n");
    Files.writeString(top.resolve("cgroup.subtree_control"), "");
  }

  private Run nest() throws IOException, InterruptedException {
    return Run.of(Release.PROJECT, ".ci/nest-cgroups", top.toString());
  }

  private void assertNoChange() throws IOException, InterruptedException {
    assertThat(nest()).isEqualTo(new Run(0, ""));
    assertThat(top.resolve("job")).doesNotExist();
    assertThat(top.resolve("cgroup.subtree_control")).isEmptyFile();
  }

  @Test
  void movesAllProcessesOfAContainerAndEnablesItsControllers() throws Exception {
    assertThat(nest()).isEqualTo(new Run(0, ""));
    assertThat(top.resolve("job/cgroup.procs")).hasContent("1\n7\n");
    assertThat(top.resolve("cgroup.subtree_control")).hasContent("+cpu +memory\n");
  }

  @Test
  void changesNothingOnAHost() throws Exception {
    Files.delete(top.resolve("cgroup.type"));
    assertNoChange();
  }

  @Test
  void changesNothingInAContainerThatIsNestedAlready() throws Exception {
    Files.writeString(top.resolve("cgroup.procs"), "");
    assertNoChange();
  }
}
