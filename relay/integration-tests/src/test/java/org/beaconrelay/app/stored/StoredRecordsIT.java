package org.beaconrelay.app.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.beaconrelay.app.stored.StoredSite.FIXTURES;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.perf.plan.PlanCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's commands read the logs and the results that any release has stored.
final class StoredRecordsIT {
  private static final double GIB_PER_GBIT = 1e9 / 8 / (1 << 30);

  static List<String> logs() throws IOException {
    return StoredSite.find("**.log");
  }

  static List<String> connectionLogs() throws IOException {
    return StoredSite.find("*/connections.log");
  }

  static List<String> results() throws IOException {
    return StoredSite.find("*/load.json");
  }

  @ParameterizedTest
  @MethodSource("logs")
  void retentionCountsEachLine(String log) {
    new StoredLog(FIXTURES.resolve(log)).assertCounted();
  }

  @ParameterizedTest
  @MethodSource("connectionLogs")
  void theReportHasTheSums(String name) {
    StoredLog log = new StoredLog(FIXTURES.resolve(name));
    List<JsonNode> records = log.stored().stream().map(StoredLog::parse).toList();
    String day = records.getFirst().get("closed").asText().substring(0, 10);

    Outcome said =
        Outcome.of(
            "report", "transparency", "--json", "--from=" + day, "--to=" + day, "" + log.file());

    assertThat(said.exitCode()).as(said.err()).isZero();
    JsonNode report = StoredLog.parse(said.out());
    assertThat(report.get("lines_not_understood").asInt()).isZero();
    JsonNode total = report.get("total");
    assertThat(total.get("coverage").asText()).isEqualTo("incomplete");
    assertThat(total.get("links").asLong())
        .isEqualTo(records.stream().mapToLong(link -> link.path("links").asLong(1)).sum());
    assertThat(total.get("pairs").asLong())
        .isPositive()
        .isEqualTo(
            records.stream()
                .map(link -> link.get("pair_id"))
                .filter(JsonNode::isTextual)
                .distinct()
                .count());
    for (String role : List.of("bridge", "broker")) {
      assertThat(total.get("bytes_to_" + role + "s").asLong())
          .isPositive()
          .isEqualTo(
              records.stream()
                  .filter(link -> link.get("role").asText().equals(role))
                  .mapToLong(link -> link.get("bytes_to").asLong())
                  .sum());
    }
  }

  @ParameterizedTest
  @MethodSource("results")
  @Tag("slow")
  void thePlanHasAtLeastTheMeasuredCost(String name, @TempDir Path folder) throws Exception {
    Path result = FIXTURES.resolve(name);
    JsonNode figures = StoredLog.parse(Files.readString(result)).at("/runs/1/figures");
    // The plan leaves out the JIT compiler, if the result has its share.
    double compiler =
        figures.path("COMPILER_CORES").asDouble() / figures.path("BUSY_CORES").asDouble(1);
    double cores = figures.get("CPU_PER_GIB").asDouble() * (1 - compiler) * GIB_PER_GBIT;

    String plan =
        Programs.run(
            folder,
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            PlanCommand.class.getName(),
            result.toString(),
            "--gbit-per-second=1");

    Matcher cost = Pattern.compile("\\| ([\\d.]+) cores for each").matcher(plan);
    assertThat(cost.find()).as(plan).isTrue();
    // These results are from one-way streams, so they count only if they raise the cost.
    if (plan.replaceAll("\\s+", " ").contains("do not count (relay: Gbit/s)")) {
      assertThat(Double.parseDouble(cost.group(1))).isGreaterThan(0.99 * cores);
    } else {
      assertThat(Double.parseDouble(cost.group(1))).isCloseTo(cores, withinPercentage(1));
    }
  }
}
