package org.beaconrelay.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.perf.compare.CompareCommand;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Short runs of the tools that are scripts. Only the quickest are in the second tier.
@Needs("python3")
@Tag("measurements")
final class PythonToolsIT {
  private static final Path PERF = ProjectFiles.root().resolve("perf");

  /// A bridge or broker with these variables resets all callers but two.
  private static final Map<String, String> RESETTING =
      Map.of("BEACON_MAX_CONNECTIONS", "2", "BEACON_WAIT_TIMEOUT", "1s");

  private static final String[] OUTAGES = {
    "./outages", "--relays=1", "--connections=20", "--busy=5", "--bulk=1", "kill"
  };
  private static final String[] BURST = {"./burst", "--callers=20", "--rounds=1", "chain-beacon"};
  private static final String[] STORM = {"./storm", "--runs=1", "--rounds=3", "--pairs=50"};

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private record Run(int exitCode, String report, String errors) {}

  private Run run(Map<String, String> variables, String... command)
      throws IOException, InterruptedException {
    Path report = folder.resolve("report");
    Path errors = folder.resolve("errors");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(PERF.toFile())
            .redirectOutput(report.toFile())
            .redirectError(errors.toFile());
    builder.environment().putAll(variables);
    builder.environment().put("TMPDIR", folder.toString()); // a tool that fails keeps its logs
    Process tool = builder.start();
    try {
      return new Run(tool.waitFor(), Files.readString(report), Files.readString(errors));
    } finally {
      tool.destroy(); // after a timeout
    }
  }

  private List<String> rows(String... command) throws IOException, InterruptedException {
    Run run = run(Map.of(), command);
    assertThat(run.exitCode()).as("%s", run).isZero();
    return run.report().lines().skip(2).toList();
  }

  private String failure(Map<String, String> variables, String... command)
      throws IOException, InterruptedException {
    Run run = run(variables, command);
    assertThat(run.exitCode()).as("%s", run).isOne();
    return run.errors();
  }

  /// Not through ./fleet, which would build the modules again while other tests use them.
  private static String[] fleet(String arguments) {
    return withJava("tools/fleet.py " + arguments);
  }

  private static String[] withJava(String command) {
    Stream<String> java =
        Stream.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "@" + ProjectFiles.root().resolve("native-config/jvm.options"),
            "-Djava.library.path=" + ProjectFiles.root().resolve("relay/app/target/native"),
            "-cp",
            System.getProperty("java.class.path"));
    return Stream.concat(Stream.of(command.split(" ")), java.map(word -> "--java=" + word))
        .toArray(String[]::new);
  }

  @Test
  @Needs({"haproxy", "nginx", "openssl", "ss"})
  @Tag("system")
  void comparesChainsFromTheirStart() throws Exception {
    List<String> lines = rows("./compare", "--from-start", "--rounds=1", "--scale=0.004");
    assertThat(lines.getLast()).matches("peers +HAProxy [\\d.]+ on OpenSSL [\\d.]+");
    List<List<String>> rows =
        lines.stream()
            .filter(line -> line.startsWith("|"))
            .map(row -> List.of(row.substring(2).split(" *\\| ?", -1)))
            .toList();
    assertThat(rows).hasSize(22);
    for (int row = 0; row < rows.size(); row += 2) {
      List<String> beacon = rows.get(row);
      double total = median(beacon.get(2));
      assertThat(median(beacon.get(3)))
          .as("ratio of %s", beacon)
          .isCloseTo(total / median(rows.get(row + 1).get(2)), withinPercentage(20));
      if (beacon.getFirst().contains("CPU")) {
        assertThat(beacon.subList(5, 8).stream().mapToDouble(Double::parseDouble).sum())
            .as("parts of %s", beacon)
            .isCloseTo(total, withinPercentage(5));
      }
    }
  }

  @Test
  @Needs("openssl")
  @Tag("system")
  void measuresStarts() throws Exception {
    assertThat(rows("./startup", "--rounds=1"))
        .hasSize(3)
        .allMatch(row -> row.matches("\\| (relay --tls (off|self-signed)|broker) +\\| [1-9].*"));
  }

  @Test
  @Needs("openssl")
  @Tag("system")
  void measuresWhatWaitingLinksCostReplicas() throws Exception {
    assertThat(rows("./replicas", "--links=100", "--rounds=1"))
        .singleElement()
        .asString()
        .matches("\\| 300 +\\| [1-9].*");
  }

  @Test
  @Needs("openssl")
  @Tag("system")
  void measuresTheSharesOfTeams() throws Exception {
    assertThat(rows("./teams", "--busy=3", "--seconds=2", "--replicas"))
        .singleElement()
        .asString()
        .matches("\\| 3 +\\| 3 +\\| [0-9].*");
  }

  @Test
  @Needs({"go", "haproxy", "openssl"})
  @Tag("system")
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void comparesNewPairsUnlessALinkIsRejected() throws Exception {
    Run run = run(Map.of(), STORM);
    assertThat(run.exitCode()).as("%s", run).isZero();
    List<String> contenders = List.of("beacon", "haproxy", "go");
    List<List<String>> rows =
        run.report()
            .lines()
            .filter(line -> line.startsWith("| "))
            .map(line -> List.of(line.substring(2).split(" +\\| ?", -1)))
            .filter(cells -> contenders.contains(cells.getFirst()))
            .toList();
    assertThat(rows).map(List::getFirst).containsSequence(contenders).hasSize(6);

    List<String> go = rows.get(2);
    for (List<String> figures : rows.subList(0, 3)) {
      for (int column : List.of(1, 2)) { // cold and warm; their ratios follow
        double millis = median(figures.get(column));
        assertThat(millis).as("%s", run).isBetween(0.1, 1000.0);
        assertThat(median(figures.get(column + 2)))
            .isCloseTo(millis / median(go.get(column)), withinPercentage(5));
      }
      assertThat(median(figures.get(5))).as("peak memory, MiB").isBetween(2.0, 1000.0);
    }

    assertThat(List.of(rows.get(3).get(1), rows.get(5).get(1))).containsOnly("X25519MLKEM768");
    String ofHaproxy = rows.get(4).get(1); // depends on its OpenSSL
    assertThat(ofHaproxy).isIn("X25519", "X25519MLKEM768");
    assertThat(run.report().contains("Not the same work: haproxy has negotiated X25519,"))
        .isEqualTo(ofHaproxy.equals("X25519"));

    Run rejected = run(Map.of("BEACON_ALLOW_FROM", "127.0.0.1/32"), STORM);
    assertThat(rejected.exitCode()).as("%s", rejected).isOne();
    assertThat(rejected.errors()).contains("beacon has failed: ").doesNotContain("Traceback");
    assertThat(rejected.report()).isEmpty();
  }

  /// @param cell a median, and its range behind it
  private static double median(String cell) {
    return Double.parseDouble(cell.substring(0, cell.indexOf(' ')));
  }

  @Test
  @Tag("system")
  void measuresKeepalive() throws Exception {
    assertThat(rows("./keepalive", "--links=50", "--keepalive=2,1,2"))
        .hasSize(4)
        .allMatch(row -> row.matches("\\| [\\w, ]+ +\\| [0-9].*"));
  }

  @Test
  @Tag("system")
  @Needs(
      value = {"ip", "nsenter", "openssl"},
      root = true)
  @Timeout(value = 8, unit = TimeUnit.MINUTES)
  void aMinuteOfFaultsDamagesNothing() throws Exception {
    assertThat(rows("./soak", "--minutes=1", "--lifetime=80s", "--bridges=2", "--replicas"))
        .anyMatch(row -> row.matches("\\| transfers whole +\\| [1-9].*"));
  }

  @Test
  @Needs({"ss", "openssl"})
  @Tag("system")
  void readersThatStandStillGoOnLater() throws Exception {
    assertThat(rows("./standstill", "--connections=300", "--pause-after-kib=300", "--seconds=2"))
        .contains("failed connections: 0");
  }

  @Test
  @Needs(
      value = {"ip", "nsenter", "openssl"},
      root = true)
  @Tag("system")
  void aCrowdFailsIfATransferIsTooSlow() throws Exception {
    assertThat(
            failure(
                Map.of(),
                "./crowd",
                "--crowd=queue",
                "--connections=20",
                "--round-trip-ms=2",
                "--rounds=1",
                "--max-ratio=0"))
        .contains("times as long as alone")
        .doesNotContain("Traceback");
  }

  @Test
  @Needs({"ss", "openssl"})
  @Tag("system")
  void aStandstillFailsIfCallersAreReset() throws Exception {
    assertThat(failure(RESETTING, "./standstill", "--connections=20", "--seconds=2"))
        .contains("a caller has failed")
        .doesNotContain("Traceback");
  }

  @Test
  @Needs(
      value = {"ip", "nsenter", "haproxy"},
      root = true)
  @Tag("system")
  void comparesOnAPath() throws Exception {
    // Not through ./compare, which would build the modules again while other tests use them.
    assertThat(
            rows(
                "./on-path",
                "20,10,0",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                CompareCommand.class.getName(),
                "--path=20,10,0",
                "--scenario=busy-line",
                "--contender=chain-haproxy,direct",
                "--rounds=1",
                "--set=warmup=0s",
                "--set=duration=1s"))
        .anyMatch(row -> row.matches("\\| small request, median( +\\| [\\d.]+ [mu]?s){2} +\\|"));
  }

  @Test
  @Tag("system")
  void attacksRelaysWithAndWithoutTls() throws Exception {
    assertThat(rows("./hostile", "--seconds=1", "--attack=many_hashes", "--attack=tls_garbage"))
        .hasSize(4)
        .allMatch(row -> row.matches("\\| (off|self-signed) +\\| \\w+ +\\| [1-9].*"));
  }

  @Test
  @Needs("openssl")
  @Tag("system")
  void measuresABurst() throws Exception {
    assertThat(rows(BURST)).singleElement().asString().matches(".*\\| 0 \\(0-0\\) +\\|");
  }

  @Test
  @Needs("openssl")
  @Tag("system")
  void aBurstFailsIfCallersAreReset() throws Exception {
    assertThat(failure(RESETTING, BURST)).contains("callers got no answer through chain-beacon");
  }

  @Test
  @Needs("git")
  void publishesOnlyWhatWasMeasuredWithoutAFailure() throws Exception {
    // In a copy, because the tool replaces the published figures.
    Path copy = folder.resolve("checkout");
    Path result = Files.createDirectories(copy.resolve("perf/results")).resolve("load.txt");
    rows("cp", "-r", "tools", copy.resolve("perf").toString());
    rows("git", "init", copy.toString());
    rows(
        "git",
        "-C",
        copy.toString(),
        "-c",
        "user.name=test",
        "-c",
        "user.email=test@example.com",
        "commit",
        "--allow-empty",
        "--no-gpg-sign",
        "--message=empty");
    String measure = copy.resolve("perf/tools/measure.py").toString();

    rows(measure, "load", "--beacon=/bin/echo");
    String published = Files.readString(result);
    assertThat(published)
        .containsPattern("\ntcp +congestion control \\w+ on loopback\n")
        .contains("$ beacon load idle-pairs\n\nload idle-pairs\n");

    assertThat(failure(Map.of(), measure, "load", "--beacon=/bin/false")).contains("failed: load");
    assertThat(result).hasContent(published);

    Path failing =
        Files.writeString(copy.resolve("failing"), "#!/bin/sh\necho '| --- |'; exit 1\n");
    assertThat(failing.toFile().setExecutable(true)).isTrue();
    assertThat(failure(Map.of(), measure, "load", "--beacon=" + failing)).contains("failed: load");
    assertThat(result).content().contains("| --- |\n\nIt has failed, with exit code 1.\n");
  }

  @Test
  @Tag("system")
  @Needs("openssl")
  void connectionsSurviveAnOutage() throws Exception {
    assertThat(rows(OUTAGES))
        .anyMatch(row -> row.matches("\\| each asks once more +\\| 20 +\\| 0 .*"));
  }

  @Test
  @Tag("system")
  @Needs("openssl")
  void anOutageFailsIfCallersAreReset() throws Exception {
    assertThat(failure(RESETTING, OUTAGES)).contains("18 connections have failed");
  }

  @Test
  @Tag("system")
  @Needs({"git", "openssl"})
  @Timeout(value = 12, unit = TimeUnit.MINUTES)
  void measuresARestart() throws Exception {
    assertThat(rows("./restart", "--rounds=1"))
        .singleElement()
        .asString()
        .matches("\\| \\p{XDigit}+ +\\| [0-9].*");
  }

  @Test
  @Tag("system")
  @Needs("openssl")
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void brokersFollowTheirBridges() throws Exception {
    Run run = run(Map.of(), "./bridges", "--faults=5");
    assertThat(run.report()).as("%s", run).containsPattern("the whole run +\\| 0 of [1-9]");
    // Only this row depends on the speed of the machine.
    assertThat(run.report().lines().filter(row -> row.contains("MISSED")))
        .allMatch(row -> row.contains("30 s at most"));
    assertThat(run.exitCode()).isEqualTo(run.report().contains("MISSED") ? 1 : 0);
  }

  @Test
  @Tag("system")
  @Needs(
      value = {"ip", "openssl"},
      root = true)
  @Timeout(value = 8, unit = TimeUnit.MINUTES)
  void aFleetSurvivesKilledAndReplacedProcesses() throws Exception {
    assertThat(rows(fleet("--brokers=20 kill-relay replace-bridge kill-bridge")))
        .anyMatch(row -> row.matches("\\| kill-relay +\\| 20 of 20 .*\\| 0 of 2 .*"))
        .anyMatch(row -> row.matches("\\| kill-bridge +\\| 20 of 20 .*"));
  }

  @Test
  @Tag("system")
  @Needs(
      value = {"ip", "openssl"},
      root = true)
  @Timeout(value = 8, unit = TimeUnit.MINUTES)
  void aFleetFollowsReloadsOfItsBridge() throws Exception {
    assertThat(rows(fleet("--brokers=20 add-service remove-service")))
        .anyMatch(row -> row.matches("\\| add-service +\\| 20 of 20 .*\\| 0 of 2 .*"))
        .anyMatch(row -> row.matches("\\| remove-service +\\| 20 of 20 .*\\| 0 of 2 .*"))
        .anyMatch(row -> row.matches("\\| remove-service +\\| \\d+\\.\\d .*"));
    assertThat(run(Map.of(), fleet("remove-service")).errors()).contains("begin with add-service");
  }

  @Test
  @Tag("system")
  @Needs(
      value = {"ip", "openssl"},
      root = true)
  @Timeout(value = 8, unit = TimeUnit.MINUTES)
  void aPlannedDeploymentFailsOnlyAboveItsCeiling() throws Exception {
    assertThat(rows(withJava("tools/ceilings.py connections")))
        .satisfiesExactly(
            below -> assertThat(below).contains("works"),
            above -> assertThat(above).contains("not served, by bridge: --max-connections"));
  }

  @Test
  @Tag("system")
  @Needs(
      value = {"ip", "openssl"},
      root = true)
  @Timeout(value = 8, unit = TimeUnit.MINUTES)
  void podsRenewTheirCertificates() throws Exception {
    assertThat(rows(fleet("--brokers=20 --kind=pods --addresses=1 --lifetime=60 renew")))
        .anyMatch(row -> row.matches("\\| renew +\\| 20 of 20 .*"));
  }

  @Test
  @Tag("system")
  @Needs(
      value = {"ip", "openssl"},
      root = true)
  @Timeout(value = 8, unit = TimeUnit.MINUTES)
  void aFleetFailsIfCallersAreReset() throws Exception {
    assertThat(
            failure(
                Map.of(),
                fleet("--brokers=2 --patience=20 --bridge-option=--service=unix:/missing")))
        .containsPattern("start: \\d+ callers have failed")
        .contains("start: 2 brokers do not answer");
  }

  @Test
  @Tag("system")
  @Needs(
      value = {"ip", "openssl"},
      root = true)
  @Timeout(value = 8, unit = TimeUnit.MINUTES)
  void aFleetFailsIfAnOpenConnectionIsLost() throws Exception {
    assertThat(
            failure(
                Map.of(),
                fleet("--brokers=11 --patience=20 --bridge-option=--max-connections=1 kill-relay")))
        .containsPattern("kill-relay: [12] open connections are lost");
  }

  @Test
  @Tag("system")
  @Needs({"qemu-system-x86_64", "cpio", "gcc"})
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void holdsLinksInAnEmulatedMachine() throws Exception {
    assertThat(rows("./million", "--links", "20000")).contains("all checks passed");
  }

  @ParameterizedTest
  @CsvSource({"3.0.19, true", "3.5.0, false"})
  void namesTheLibraryThatAPeerRunsOnAndWarnsOfASlowOne(String version, boolean warns)
      throws Exception {
    Path haproxy =
        Files.writeString(
            folder.resolve("haproxy"),
            """
            #!/bin/sh
            echo 'HAProxy version 3.2.1-1 2025/06/11'
            echo 'Built with SSL library version : OpenSSL 3.0.2 15 Mar 2022'
            echo 'Running on SSL library version : OpenSSL %s 8 Apr 2025'
            """
                .formatted(version));
    assertThat(haproxy.toFile().setExecutable(true)).isTrue();

    Run run =
        run(
            Map.of("PATH", folder + ":" + System.getenv("PATH")),
            "peers/versions",
            "beacon=/old/haproxy",
            "haproxy",
            "chain-haproxy");

    assertThat(run.report()).isEqualTo("HAProxy 3.2.1 on OpenSSL %s\n", version);
    assertThat(run.errors().contains("warning: a peer runs on OpenSSL 3.0")).isEqualTo(warns);
  }

  @Test
  void plotsReadTimesInAnyUnit() throws Exception {
    List<MeasuredRun> runs =
        Stream.of(83.0, 497_000.0, 1_240_000.0)
            .map(us -> new MeasuredRun("churn", Map.of(), "beacon", Map.of(Figure.P99, us)))
            .toList();
    String read =
        "import sys; from lib.results import cell, tables;"
            + " print(*map(round, cell(tables(sys.argv[1])[0], 'latency p99', 'beacon')))";
    String table = new MeasuredRuns(Map.of(), runs).toText();

    assertThat(run(Map.of("PYTHONPATH", "tools"), "python3", "-c", read, table).report())
        .isEqualToIgnoringNewLines("497000 83 1240000");
  }

  @Test
  void thePublishedPlotsShowThePublishedResults() throws Exception {
    Path published = PERF.resolve("results");
    for (String name : List.of("compare.txt", "compare-from-start.txt")) {
      Files.copy(published.resolve(name), folder.resolve(name));
    }
    String draw =
        "import pathlib, sys, lib.picture; lib.picture.draw_plots(pathlib.Path(sys.argv[1]))";

    rows("env", "PYTHONPATH=tools", "python3", "-c", draw, folder.toString());

    for (String name : List.of("compare.svg", "short-pairs.svg", "chain.svg")) {
      assertThat(published.resolve(name)).hasSameTextualContentAs(folder.resolve(name));
    }
  }
}
