package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each launcher names what a host lacks, in one line.
final class UnfitHostTest {
  @TempDir private Path folder;

  /// @param host the output of uname
  /// @param script has the checkout in `$0`
  private String refusal(String host, String script) throws Exception {
    String uname =
        "printf '#!/bin/sh\\necho %s' >uname && chmod +x uname && PATH=$PWD:$PATH\n"
            .formatted(host);
    Run run = Run.of(folder, "sh", "-ec", uname + script, Release.PROJECT.toString());
    assertThat(run.exitCode()).as(run.output()).isEqualTo(69);
    assertThat(run.output()).hasLineCount(1);
    return run.output();
  }

  /// A package for arm64, whose loader no host has.
  private static String inPackage(String script) {
    return """
    mkdir -p bin lib/native runtime/bin
    sed s,/lib/ld-linux,/absent/ld-linux, "$0"/deploy/archive/beacon >bin/beacon
    touch lib/native/libnetty_tcnative_linux_aarch_64.so
    """
        + script;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"beacon", "perf/load", "bench/run", "deploy/build", "deploy/archive/beacon"})
  void anotherSystem(String launcher) throws Exception {
    assertThat(refusal("Darwin arm64", "\"$0\"/" + launcher)).contains("only on Linux", "Darwin");
  }

  @Test
  void anotherProcessor() throws Exception {
    assertThat(refusal("Linux riscv64", "\"$0\"/beacon")).contains("x86_64 or arm64", "riscv64");
    assertThat(refusal("Linux x86_64", inPackage("sh bin/beacon")))
        .contains("is for Linux aarch64");
  }

  @Test
  void anotherCLibrary() throws Exception {
    assertThat(refusal("Linux aarch64", inPackage("touch runtime/bin/java; sh bin/beacon")))
        .contains("no glibc");
  }

  @Test
  void noJava() throws Exception {
    assertThat(refusal("Linux aarch64", inPackage("JAVA_HOME=$PWD sh bin/beacon")))
        .contains("install Java 25");
  }

  @Test
  void tooFewFiles() throws Exception {
    assertThat(refusal("Linux aarch64", inPackage("ulimit -n 40; sh bin/beacon")))
        .contains("40 open files are too few");
  }
}
