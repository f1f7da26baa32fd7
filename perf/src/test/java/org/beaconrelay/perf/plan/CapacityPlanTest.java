package org.beaconrelay.perf.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.beaconrelay.app.endpoints.MaxTunnels;
import org.beaconrelay.perf.RelayConfiguration;
import org.beaconrelay.perf.load.Scenario;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CapacityPlanTest {
  private static final long GIB = 1L << 30;

  private static MeasuredRun run(String load, Map<Figure, Double> figures) {
    return new MeasuredRun(load, Map.of("load", load), "relay", figures);
  }

  private static MeasuredRun messages(double cpuUs) {
    return run("messages", Map.of(Figure.PER_SECOND, 10_000.0, Figure.CPU_EACH, cpuUs));
  }

  private static final MeasuredRun IDLE =
      run(
          "idle",
          Map.of(
              Figure.LINKS, 4000.0,
              Figure.PROCESS_MEMORY_EACH, 1000.0,
              Figure.KERNEL_MEMORY_EACH, 9000.0));

  private static CapacityPlan plan(Demand demand, Scenario.Kind kind, MeasuredRun... runs) {
    Cost cost = Cost.of(kind, List.of(runs)).orElseThrow();
    return plan(new Workload(demand, Fleet.NONE, OptionalDouble.of(0)), new Costs(List.of(cost)));
  }

  private static CapacityPlan plan(Workload workload, Costs costs) {
    return new CapacityPlan(
        workload,
        1,
        costs,
        100 << 20,
        CapacityPlan.Node.of(2, GIB, 0.5, RelayConfiguration.read(null).values()));
  }

  @Test
  void aPairThatCrossesCountsAtBothReplicas() {
    Demand demand = new Demand(Map.of(Scenario.Kind.MESSAGES, 100_000.0));
    Costs costs = Costs.of(List.of(messages(50)));
    // 5 cores, and 9 of 10 pairs cost twice.
    assertThat(plan(new Workload(demand, Fleet.NONE, OptionalDouble.empty()), costs).replicas())
        .isEqualTo(10);
    assertThat(plan(new Workload(demand, Fleet.NONE, OptionalDouble.of(0.3)), costs).replicas())
        .isEqualTo(7);
  }

  @Test
  void theLimitIsWhereTheAnswerStopsBeingTrue() {
    Demand demand = new Demand(Map.of(Scenario.Kind.MESSAGES, 2_000.0));
    assertThat(plan(demand, Scenario.Kind.MESSAGES, messages(50)).limit())
        .isCloseTo(10, within(1e-6));
  }

  /// 3,000 brokers with 2 tunnels to one bridge, at a relay whose work costs next to nothing.
  private static CapacityPlan largeFleet() {
    return largeFleet(1);
  }

  private static CapacityPlan largeFleet(int bridges) {
    return largeFleet(30, bridges);
  }

  private static CapacityPlan largeFleet(int clusters, int bridges) {
    return planOf(new Fleet(clusters, 3_000 / clusters, bridges, 1_000, 12_500));
  }

  private static CapacityPlan planOf(Fleet fleet) {
    List<MeasuredRun> runs =
        List.of(
            messages(1),
            IDLE,
            run("waiting", IDLE.figures()),
            run("pairing", Map.of(Figure.PER_SECOND, 100.0, Figure.CPU_EACH, 100.0)),
            run("bulk", Map.of(Figure.GIB_PER_SECOND, 1.0, Figure.CPU_PER_GIB, 0.945)));
    return plan(new Workload(new Demand(Map.of()), fleet, OptionalDouble.empty()), Costs.of(runs));
  }

  private static String report(CapacityPlan plan, int roundTripMs) {
    return new PlanText(
            plan, List.of(IDLE), RelayConfiguration.read(null), Duration.ofMillis(roundTripMs))
        .details()
        .toString()
        .replaceAll("\\s+", " ");
  }

  @Test
  void translatesAFleetIntoTheLoadOfARelay() {
    assertThat(Amounts.of(largeFleet().perReplica(1)))
        .isEqualTo(
            "75 pairings per second, 9,000 messages per second, 0.1 Gbit/s, 4 waiting links, 6,000"
                + " pairs");
    // Each broker asks each replica for the bridges.
    assertThat(largeFleet().perReplica(3).of(Scenario.Kind.PAIRING)).isEqualTo(75);
  }

  @Test
  void saysWhatLimitsTheReturnOfLinks() {
    assertThat(report(largeFleet(1, 1), 1))
        .contains("4,500 pairs end", "about 23 seconds. The limit is --announce-rate-per-address");
    // 4 turns in which the pool grows, and 70 with 64 links
    assertThat(report(largeFleet(), 100))
        .contains("about 30 seconds. The limit is the round trip to the bridges");
  }

  @Test
  void onlyBridgesThatARelayListsSpeedUpTheReturn() {
    assertThat(returnSeconds(32)).isLessThan(returnSeconds(8) / 2).isEqualTo(returnSeconds(64));
  }

  private static double returnSeconds(int bridges) {
    return Recovery.of(largeFleet(bridges), 200, Duration.ofSeconds(1)).orElseThrow().seconds();
  }

  @Test
  void theMixturesOfThisHostSayHowMuchLoadsShare() {
    List<MeasuredRun> runs = new ArrayList<>(List.of(mixed(100, 0, 0.1, 1), mixed(0, 10, 0.1, 1)));
    Demand both = new Demand(Map.of(Scenario.Kind.PAIRING, 10.0, Scenario.Kind.MESSAGES, 100.0));
    assertThat(Costs.of(runs).busyCores(both)).isCloseTo(0.164, within(0.001));
    runs.addAll(List.of(mixed(100, 10, 0.19, 1), mixed(100, 10, 0.19, 1), mixed(100, 10, 0.9, 1)));
    assertThat(Costs.of(runs).busyCores(both)).isCloseTo(0.19, within(0.002));
  }

  @Test
  void oneDisturbedRunOfThreeDoesNotCount() {
    assertThat(
            Cost.of(Scenario.Kind.MESSAGES, List.of(messages(90), messages(40), messages(50)))
                .orElseThrow()
                .of(10_000))
        .isCloseTo(0.5, within(1e-9));
  }

  @Test
  void saysWhichLimitForOneAddressIsTooLow() {
    assertThat(report(largeFleet(1, 1), 1))
        .contains("| --max-links-per-address | 12000 | 4096 | no: raise it |");
  }

  @Test
  void tunnelsDoNotCountForTheAddressOfABridge() {
    assertThat(report(largeFleet(), 1))
        .contains("| --max-links-per-address | 400 | 4096 | yes |", "| 10/s | 200/s | yes |");
  }

  @Test
  void givesTheMemoryOfABridge() {
    assertThat(report(largeFleet(), 1))
        .containsSubsequence(
            "Settings of each bridge",
            "holds up to 6,000 tunnels",
            "| LimitNOFILE, ulimit -n | 7836 |",
            "| memory limit of the container | 428 MiB |",
            "| --max-tunnels, by default derived from these | 6857 |")
        .doesNotContain("--max-tunnels-per-broker");
  }

  @Test
  void namesTheLimitOfOneInvitationOnlyIfItsDefaultIsTooLow() {
    assertThat(report(largeFleet(1, 1), 1)).contains("shares one invitation | 6000 |");
    assertThat(report(planOf(new Fleet(1, 100, 1, 1, 1)), 1))
        .contains("holds up to 200 tunnels")
        .doesNotContain("--max-tunnels-per-broker");
  }

  @Test
  void saysThatABridgeCannotHoldTooManyTunnels() {
    assertThat(report(planOf(new Fleet(1_400, 100, 1, 1, 1)), 1))
        .contains("would need 280,000 tunnels", "--max-tunnels is at most 200000")
        .doesNotContain("derived from these");
  }

  @ParameterizedTest
  @CsvSource({"1, 6000", "9, 6000", "17, 3000", "64, 1500"})
  void bridgesShareTheBrokersOnlyIfEachBrokerUsesSome(int bridges, int tunnels) {
    assertThat(largeFleet(bridges).workload().fleet().tunnelsOfBridge()).isEqualTo(tunnels);
  }

  @ParameterizedTest
  @ValueSource(ints = {1_024, 4_800, 6_857, 45_713, 200_000})
  void aBridgeDerivesThePlannedLimitFromThePlannedSettings(int maxTunnels) {
    long memoryBytes = MaxTunnels.memoryBytesFor(maxTunnels);
    long heapBytes = Math.min(4 * GIB, memoryBytes / 4 * 3);
    int openFiles = (int) MaxTunnels.openFilesFor(maxTunnels);
    assertThat(MaxTunnels.derive(heapBytes, memoryBytes, openFiles)).isEqualTo(maxTunnels);
  }

  @Test
  void warnsIfOtherMachinesHaveDisturbedTheMeasurement() {
    List<MeasuredRun> runs = List.of(run("messages", Map.of(Figure.STOLEN, 45.0)));
    assertThat(
            new PlanText(largeFleet(), runs, RelayConfiguration.read(null), Duration.ZERO)
                .answer()
                .text())
        .contains("took up to 45 % of the time");
  }

  @Test
  void usesTheLimitsOfTheConfiguredRelay(@TempDir Path folder) throws IOException {
    List<String> lines = List.of("max-links=1000", "pipe-budget=2GiB", "event-loops=3");
    RelayConfiguration relay =
        RelayConfiguration.read(Files.write(folder.resolve("relay.conf"), lines));
    assertThat(CapacityPlan.Node.of(8, 8 * GIB, 0.5, relay.values()))
        .isEqualTo(new CapacityPlan.Node(3, 8 * GIB, 0.5, 2 * GIB));
    assertThat(new PlanText(largeFleet(), List.of(IDLE), relay, Duration.ZERO).details().toString())
        .contains("--max-links, which is only 1000");
  }

  @Test
  void saysWhichRelayWasMeasured() {
    assertThat(report(largeFleet(), 1))
        .contains("measured without outer TLS and proofs", "0.11 cores for each");
  }

  @ParameterizedTest
  @CsvSource({"1434, 500, 3", "5735, 1000, 6", "0.07, 0.02, 4", "0, 0.2, 5"})
  void ticksAreRound(double highest, double step, int ticks) {
    assertThat(Axis.upTo(highest).step()).isCloseTo(step, within(1e-9));
    assertThat(Axis.upTo(highest).ticks()).isEqualTo(ticks);
  }

  @Test
  void calculatesReplicasFromCpu() {
    // 100,000 messages of 50 us keep 5 cores busy, and each replica may use one.
    Demand demand = new Demand(Map.of(Scenario.Kind.MESSAGES, 100_000.0));
    assertThat(plan(demand, Scenario.Kind.MESSAGES, messages(40), messages(50)).replicas())
        .isEqualTo(5);
  }

  @Test
  void calculatesReplicasFromMemory() {
    // Half of 1 GiB, less 100 MiB for the process and 64 MiB for pipes, is room for 36,490 pairs.
    assertThat(
            plan(new Demand(Map.of(Scenario.Kind.IDLE, 36_000.0)), Scenario.Kind.IDLE, IDLE)
                .replicas())
        .isOne();
    assertThat(
            plan(new Demand(Map.of(Scenario.Kind.IDLE, 37_000.0)), Scenario.Kind.IDLE, IDLE)
                .replicas())
        .isEqualTo(2);
  }

  @Test
  void failsIfMoreReplicasDoNotHelp() {
    MeasuredRun waiting = run("waiting", IDLE.figures());
    Demand demand = new Demand(Map.of(Scenario.Kind.WAITING, 1_000_000.0));
    assertThatThrownBy(() -> plan(demand, Scenario.Kind.WAITING, waiting).replicas())
        .hasMessageContaining("more memory");
  }

  @Test
  void trustsRepeatedMeasurements() {
    Cost often =
        Cost.of(Scenario.Kind.MESSAGES, List.of(messages(40), messages(45), messages(50)))
            .orElseThrow();
    assertThat(Confidence.of(often, 10_000)).isEqualTo(Confidence.HIGH);
    assertThat(Confidence.of(often, 30_000)).isEqualTo(Confidence.MEDIUM);
    assertThat(Confidence.of(often, 31_000)).isEqualTo(Confidence.LOW);
    Cost once = Cost.of(Scenario.Kind.MESSAGES, List.of(messages(40))).orElseThrow();
    assertThat(Confidence.of(once, 10_000)).isEqualTo(Confidence.MEDIUM);
  }

  private static MeasuredRun mixed(int messages, int pairings, double cores, double latencyUs) {
    return new MeasuredRun(
        "mixed",
        Map.of(
            "load",
            "mixed",
            "messages",
            String.valueOf(messages),
            "pairings",
            String.valueOf(pairings),
            "relay-cores",
            "1"),
        "relay",
        Map.of(Figure.BUSY_CORES, cores, Figure.P99_TYPICAL, latencyUs));
  }

  private static final List<MeasuredRun> CALIBRATION =
      List.of(
          mixed(100, 0, 0.1, 1),
          mixed(10_000, 0, 1, 1),
          mixed(0, 10, 0.4, 1),
          mixed(100, 10, 0.4, 100),
          mixed(10_000, 10, 1.2, 1_000));

  private static final Costs COSTS =
      new Costs(
          List.of(
              Cost.of(Scenario.Kind.MESSAGES, CALIBRATION).orElseThrow(),
              Cost.of(Scenario.Kind.PAIRING, CALIBRATION).orElseThrow()));

  @Test
  void interpolatesTheCostOfMessages() {
    Cost cost = COSTS.all().getFirst();
    assertThat(cost.of(1_000)).isCloseTo(0.316, within(0.001)); // 1 ms, 0.316 ms and 0.1 ms each
    assertThat(cost.of(10)).isCloseTo(0.01, within(0.0001));
    assertThat(cost.of(20_000)).isCloseTo(2, within(0.0001));
    assertThat(cost.of(0)).isZero();
  }

  @Test
  void loadsShareWakeUps() {
    Demand alone = new Demand(Map.of(Scenario.Kind.PAIRING, 10.0));
    assertThat(COSTS.busyCores(alone)).isCloseTo(0.4, within(0.001));
    Demand both = new Demand(Map.of(Scenario.Kind.PAIRING, 10.0, Scenario.Kind.MESSAGES, 1_600.0));
    assertThat(COSTS.busyCores(both)).isGreaterThan(0.4).isLessThan(0.8);
  }

  @Test
  void latencyGrowsWithTheLoad() {
    Latency latency = Latency.of(CALIBRATION).orElseThrow();
    assertThat(latency.atUs(0.8)).isCloseTo(316, within(1.0));
    assertThat(Latency.of(CALIBRATION.subList(0, 4))).isEmpty();
  }

  @Test
  void comparesPredictionsWithMeasurements() {
    double cores =
        COSTS.busyCores(
            new Demand(Map.of(Scenario.Kind.PAIRING, 10.0, Scenario.Kind.MESSAGES, 100.0)));
    List<MeasuredRun> others =
        List.of(
            mixed(100, 10, 0.7 * cores, 80),
            mixed(100, 11, 3 * cores, 300),
            mixed(100, 10, 1.4 * cores, 160),
            mixed(100, 10, 1.1 * cores, 110));
    assertThat(new Checks(others, COSTS, Latency.of(CALIBRATION).orElseThrow()).section().text())
        .contains("beside 2 loads", "CPU time of 1 is within 15 %", "latency of 1 within 35 %")
        .contains("differ by 100 % in CPU time and 100 % in latency");
  }

  @Test
  void aPageShowsTheReportWithoutANetwork() {
    CapacityPlan plan =
        plan(
            new Demand(Map.of(Scenario.Kind.MESSAGES, 100_000.0)),
            Scenario.Kind.MESSAGES,
            messages(40));
    String page =
        new PlanPage(new PlanText(plan, CALIBRATION, RelayConfiguration.read(null), Duration.ZERO))
            .toHtml(List.of(), Map.of("cpu", "<4> cores"));
    assertThat(page)
        .containsSubsequence(
            "How many replicas", "Deploy 5 replicas", "<svg", "<circle", "cpu: &lt;4> cores")
        .doesNotContain("NaN", "http", "src=");
  }
}
