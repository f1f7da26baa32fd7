package org.beaconrelay.app.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `beacon` of a checkout whose folder has a space, a colon and an umlaut in its name.
@Tag("slow")
final class LauncherIT {
  private static final Path ROOT = ProjectFiles.root().toAbsolutePath().normalize();

  /// In bytes, so that it does not depend on the locale of this test.
  private static final String FOLDER = "folder=$'\\xc3\\xa4 b:c'; ";

  @TempDir static Path parent;

  /// Without sources. The jar comes last, so that it counts as built.
  @BeforeAll
  static void copyCheckout() throws Exception {
    assertThat(ROOT.resolve("relay/app/target/beacon.jar")).as("the packaged program").exists();
    EndpointFiles.make(parent);
    run(
        """
        mkdir -p "$folder/relay/app/src/main" "$folder/relay/app/target"
        cp -r "$1/beacon" "$1/pom.xml" "$1/native-config" "$folder"
        cp "$1/relay/app/pom.xml" "$folder/relay/app"
        cp -r "$1/relay/app/target/lib" "$1/relay/app/target/native" "$folder/relay/app/target"
        cp "$1/relay/app/target/beacon.jar" "$folder/relay/app/target"
        cp ca.pem "$folder"
        """);
  }

  private static String run(String script) throws Exception {
    return Programs.run(parent, "bash", "-euc", FOLDER + script, "bash", ROOT.toString());
  }

  @Test
  void runs() throws Exception {
    assertThat(run("\"$folder/beacon\" version"))
        .startsWith("version ")
        .containsPattern("\nbuild-sha256 +[0-9a-f]{64}\n");
    assertThat(run("ls \"$folder/relay/app/target\"")).contains("beacon.jsa", "relay.jsa");
  }

  @ParameterizedTest
  @CsvSource({
    "relay, relay.jsa, 200000, 2",
    "prove, relay.jsa, 200000, 2",
    "bridge, beacon.jsa, 16000, 8",
    "broker, beacon.jsa, 8000, 2"
  })
  void givesEachRoleItsOptions(String command, String archive, int callsUntilC2, int youngMib)
      throws Exception {
    assertThat(
            run(
                "JAVA_OPTS_BEACON='-Xshare:on -XX:+UnlockDiagnosticVMOptions -XX:+PrintFlagsFinal' \"$folder/beacon\" %s --help"
                    .formatted(command)))
        .containsPattern("SharedArchiveFile += .*/" + archive)
        .containsPattern("Tier4InvocationThreshold += " + callsUntilC2 + " ")
        .containsPattern(" NewSize += " + (youngMib << 20) + " ");
  }

  /// Java ignores unknown options, so that a platform can name any collector. That would also hide
  /// a misspelt option of Beacon. Java reads `_JAVA_OPTIONS` last.
  @ParameterizedTest
  @ValueSource(strings = {"relay", "bridge", "broker"})
  void javaKnowsAllOptionsOfEachRole(String role) throws Exception {
    String strict = "_JAVA_OPTIONS=-XX:-IgnoreUnrecognizedVMOptions ";
    assertThat(run(strict + "\"$folder/beacon\" " + role + " --help 2>&1"))
        .contains("Usage: beacon " + role)
        .doesNotContain("VM warning"); // of an option that Java has deprecated or removed
  }

  /// docker compose writes them for variables that are not set.
  @Test
  void ignoresEmptyVariables() throws Exception {
    assertThat(run("BEACON_ADMIN= \"$folder/beacon\" status --help")).contains("[127.0.0.1:9444]");
    assertThat(run("BEACON_IDENTITY= \"$folder/beacon\" brokers 2>&1 || true"))
        .startsWith("beacon: --identity is missing: ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "C", "POSIX", "de_DE.ISO-8859-1"})
  void readsFilesInEveryLocale(String locale) throws Exception {
    assertThat(
            run(
                "env -u LANG LC_ALL=%s \"$folder/beacon\" info-hash \"$folder/ca.pem\" 2>/dev/null"
                    .formatted(locale)))
        .matches("[0-9a-f]{64}\n");
  }

  /// Platforms set it for all programs. Other options in it stay in effect.
  @ParameterizedTest
  @ValueSource(strings = {"UseG1GC", "UseZGC", "UseShenandoahGC", "UseConcMarkSweepGC"})
  void acceptsAnotherCollectorInTheEnvironment(String collector) throws Exception {
    assertThat(
            run(
                "JAVA_TOOL_OPTIONS='-XX:+PrintFlagsFinal -XX:+%s' \"$folder/beacon\" version 2>/dev/null"
                    .formatted(collector)))
        .containsPattern("bool UseSerialGC += true")
        .containsPattern("\nbuild-sha256 +[0-9a-f]{64}\n");
  }

  /// With one compiler thread, Java would not start. Without C1, most code would stay interpreted.
  @Test
  void aBrokerHasBothCompilersWhateverTheEnvironmentSays() throws Exception {
    assertThat(
            run(
                "JAVA_TOOL_OPTIONS='-XX:+PrintFlagsFinal -XX:CICompilerCount=1"
                    + " -XX:-TieredCompilation' \"$folder/beacon\" broker --version 2>/dev/null"))
        .containsPattern("bool TieredCompilation += true")
        .containsPattern("\nbuild-sha256 +[0-9a-f]{64}\n");
  }

  @Test
  void saysThatTheJvmNeedsMoreFiles() throws Exception {
    assertThat(run("ulimit -n 40; \"$folder/beacon\" version 2>&1 || echo \"exit code $?\""))
        .startsWith("beacon: 40 open files are too few: raise the limit")
        .endsWith("\nexit code 69\n");
  }

  @Test
  void saysThatItCannotBeBuiltThere() throws Exception {
    assertThat(
            run(
                """
                cp -r "$folder" "$folder 2"
                rm "$folder 2/relay/app/target/beacon.jar"
                "$folder 2/beacon" version 2>&1 || echo "exit code $?"
                """))
        .startsWith("beacon: not built yet, and Maven cannot build in a folder with a colon")
        .endsWith("\nexit code 69\n");
  }
}
