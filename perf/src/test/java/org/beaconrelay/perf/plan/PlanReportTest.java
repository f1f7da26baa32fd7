package org.beaconrelay.perf.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.perf.plan.Runs.with;
import static org.beaconrelay.perf.results.MeasuredRun.BRIDGE;
import static org.beaconrelay.perf.results.MeasuredRun.RELAY;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.beaconrelay.perf.ToolCommand;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The parts of an answer that let a reader trust it: its doubts, assumptions, origin and check.
final class PlanReportTest {
  private static final String FLEET = "--clusters=20 --requests-per-second=5000 --port-reuse";

  @TempDir private Path folder;
  private final List<MeasuredRun> runs = new ArrayList<>(Runs.host());

  private static String published(String question) throws Exception {
    return CapacityPlanTest.run(List.of(question.split(" ", -1))).replaceAll("\\s+", " ");
  }

  private String result(String name) throws IOException {
    Path file = folder.resolve(name);
    new MeasuredRuns(Map.of(), runs).write(file);
    return file.toString();
  }

  private String report(String question) throws Exception {
    return published(result("host.json") + " " + question);
  }

  private JsonNode json(String question) throws Exception {
    return new ObjectMapper().readTree(report(question + " --json"));
  }

  private String page(String... arguments) throws IOException {
    Path page = folder.resolve("plan.html");
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--html=" + page);
    assertThat(ToolCommand.run(new PlanCommand(), all.toArray(String[]::new))).isZero();
    return Files.readString(page);
  }

  // ---- the published costs

  /// On one host, 15 Gbit/s of one-way streams fill a core. Tunnels cost more.
  @Test
  void saysNoToMoreThanACoreHasCarriedOnAnyHost() throws Exception {
    assertThat(
            published(
                "--gbit-per-second=19 --cores=1 --replicas=2 --crossing=0 --network-gbit=400"))
        .startsWith("## Answer No,")
        .contains("(relay: cores)");
  }

  @Test
  void namesTheFileOfEachCostAndWhatAFasterHostSaves() throws Exception {
    String question = "--clusters=20 --requests-per-second=2000 --port-reuse --gbit-per-second=2";
    assertThat(published(question))
        .containsPattern("The fastest \\(\\S+\\.json\\) could save up to \\d+ % of the CPU time")
        .contains("add --calibrate");
    assertThat(
            new ObjectMapper().readTree(published(question + " --json")).findValuesAsText("file"))
        .hasSize(Work.values().length)
        .isSubsetOf(Source.published().stream().map(Source::name).toList());
  }

  @Test
  void saysThatOneWayStreamsDoNotLowerACost() throws Exception {
    runs.clear();
    runs.add(with(Runs.bulk(RELAY, 0.01), "load=bulk"));
    assertThat(report("--gbit-per-second=1")).contains("do not count (relay: Gbit/s)");
    assertThat(published("--gbit-per-second=1")).doesNotContain("do not count");
  }

  // ---- doubts

  @ParameterizedTest
  @CsvSource({
    "STOLEN, 45, 9, took up to 45 % of the time",
    "OTHER_CORES, 0.8, 0.2, kept 0.8 cores busy"
  })
  void aDisturbedMeasurementIsNoYes(Figure figure, double high, double low, String detail)
      throws Exception {
    runs.replaceAll(run -> with(run, figure, low));
    assertThat(report(FLEET)).startsWith("## Answer Yes.").doesNotContain("quiet host");
    assertThat(json(FLEET).get("answer").asText()).isEqualTo("yes");

    runs.set(0, with(runs.getFirst(), figure, high));
    String headline = "Not proven: the measurement was disturbed.";
    assertThat(report(FLEET)).startsWith("## Answer " + headline).contains(detail);
    assertThat(json(FLEET).get("answer").asText()).isEqualTo("not proven");
    assertThat(page((result("busy.json") + " " + FLEET).split(" ", -1)))
        .contains("<h2>Answer</h2>\n<p>" + headline)
        .doesNotContain("Yes");
    assertThat(report(FLEET + " --bridges=2 --bridge-cores=0.1"))
        .containsSubsequence(
            "## Answer No,", "not proven: the measurement was disturbed", "| part");
  }

  @Test
  void aMeasurementFarBelowTheQuestionIsNoYes() throws Exception {
    runs.removeIf(run -> run.target().equals(BRIDGE) && run.settings().containsKey("size"));
    runs.add(Runs.requests(BRIDGE, 286, 100));

    assertThat(report(FLEET))
        .startsWith("## Answer Not proven: the measured load is far below the question.")
        .contains("One bridge has to carry 5,000 requests per second", "measured at 286");
    assertThat(report(FLEET + " --bridges=4")).startsWith("## Answer Yes.");
  }

  // ---- assumptions

  @Test
  void statesWhatPortReuseSavesInBothReports() throws Exception {
    assertThat(report(FLEET))
        .containsSubsequence("and 2 bridges", "Without --port-reuse, you need 9 bridges");
    assertThat(report("--clusters=20 --requests-per-second=5000"))
        .containsSubsequence("and 9 bridges", "With --port-reuse, you need 2 bridges");
    assertThat(report("--clusters=20 --requests-per-second=5")).doesNotContain("--port-reuse");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--clusters=20 --requests-per-second=8000 --port-reuse | --request-kib",
        "--clusters=20                                         | --brokers",
        "--clusters=100 --brokers=1000                         | --invitation-per-pod",
        "--clusters=100 --connections=50                       | --connections",
        "--clusters=20 --requests-per-second=5000 --local-ports=9000 | --local-ports",
        "--brokers=1 --gbit-per-second=1                       | --round-trip-ms",
        "--gbit-per-second=1.2                                 | --crossing",
        "--clusters=40 --brokers=100                           | --recovery-seconds",
        "--messages-per-second=160000                          | --headroom"
      })
  void theOptionOfAnAssumptionGivesAnotherPurchase(String question, String option)
      throws Exception {
    JsonNode report = json(question);
    List<String> found =
        report.findValuesAsText("instead").stream().filter(each -> each.contains(option)).toList();
    assertThat(found).as(report.get("assumptions").toString()).hasSize(1);
    assertThat(report(question)).contains(found.getFirst() + ", ");

    JsonNode other = json(question + found.getFirst().substring("With".length()));
    assertThat(List.of(other.get("answer"), other.get("nodes")))
        .isNotEqualTo(List.of(report.get("answer"), report.get("nodes")));
  }

  @Test
  void saysHowClustersBecomeBrokers() throws Exception {
    assertThat(report(FLEET)).contains("That makes 40 brokers", "sidecar, set --brokers");
  }

  // ---- its origin

  @Test
  void hasTheDateAndTheCommandAsText() throws Exception {
    assertThat(page(result("it's <b> $HOME\033.json"), "--clusters", "2"))
        .containsPattern("Asked on \\d{4}-\\d\\d-\\d\\d")
        .contains(
            "<pre>beacon plan '%s/it'\\''s &lt;b> $HOME\\u{1b}.json' --clusters 2 "
                .formatted(folder))
        .doesNotContain("<b> $HOME", "\033");
  }

  @Test
  void foldsRemoteCeilings() throws Exception {
    String remote = "relay: --max-links-per-address";
    assertThat(report(FLEET))
        .containsPattern("Not shown: \\d+ ceilings over 1,000")
        .doesNotContain(remote);
    assertThat(page((result("host.json") + " " + FLEET).split(" ", -1)))
        .containsSubsequence("<td>bridge: cores", "<details>", remote, "</details>");
    assertThat(json(FLEET).get("ceilings").findValuesAsText("name")).contains(remote);
  }

  @Test
  void jsonHasNodesAndSettings() throws Exception {
    JsonNode report = json("--clusters=20 --requests-per-second=5000 --recovery-seconds=45");

    assertThat(report.at("/nodes/1/part").asText()).isEqualTo(BRIDGE);
    assertThat(report.at("/nodes/1/count").asInt()).isEqualTo(9);
    assertThat(report.at("/settings/bridge/sysctls/net.ipv4.ip_local_port_range").asText())
        .isEqualTo("10000 65535");
    assertThat(report.at("/settings/broker/options/wait-timeout").asText()).isEqualTo("45s");
  }

  // ---- the check

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--clusters=20 --requests-per-second=500 --gbit-per-second=0.3 --port-reuse"
            + " | chain brokers=40 requests=500 size=4096 connections=new mbit=300 streams=40",
        "--clusters=2 --requests-per-second=900 --request-kib=1 --bridges=4"
            + " | chain brokers=4 requests=300 size=512 connections=new mbit=0",
        "--brokers=1 --requests-per-second=1 --request-kib=65536"
            + " | chain brokers=1 requests=1 size=16777216 connections=new mbit=269 streams=4",
        "--clusters=3 | chain brokers=6 requests=1 mbit=0",
        "--gbit-per-second=2 | chain brokers=16 requests=0 mbit=1500 streams=16",
        "--pairings-per-second=100 | pairing rate=50",
        "--clusters=3 --p99-ms=50 | chain brokers=6 requests=1 mbit=0 p99=50ms",
        "--gbit-per-second=2 --p99-ms=50 | chain brokers=16 requests=0 mbit=1500 streams=16",
        "--pairings-per-second=100 --p99-ms=0.25 | pairing rate=50 p99=0.25ms",
        "--pairs=1000 --p99-ms=50 | idle-pairs links=500",
        "--pairs=1000 | idle-pairs links=500",
        "--waiting=1000 | waiting-links links=1000"
      })
  void theCheckHasTheShareOfOneProcess(String question, String check) throws Exception {
    String command = "beacon load " + check.replace(" ", " --set ");

    assertThat(json(question).at("/check/on_one_host/0").asText()).isEqualTo(command);
    assertThat(report(question)).contains(command);
  }

  @Test
  void saysWhetherTheCheckJudgesLatency() throws Exception {
    assertThat(report(FLEET)).contains("add a target such as --p99-ms").doesNotContain("p99=");
    assertThat(report(FLEET + " --p99-ms=1500"))
        .containsSubsequence("--set p99=1500ms", "--set p99=1500ms --broker", "at most 1.5 s");
    assertThat(report("--gbit-per-second=2 --p99-ms=50")).contains("does not judge latency");
  }

  @Test
  void aFleetThatNoHostCanRunIsCheckedInEachCluster() throws Exception {
    assertThat(report("--clusters=100 --brokers=30")).contains("brokers=2000 ", "of the 3,000");
    assertThat(report("--clusters=100 --requests-per-second=200000 --port-reuse --bridges=2"))
        .containsSubsequence(
            "One host cannot run", "beacon load --serve", "--set requests=2000 ", "--broker BROKER")
        .doesNotContain("--set brokers=");
  }
}
