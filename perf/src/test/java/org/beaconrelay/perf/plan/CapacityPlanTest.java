package org.beaconrelay.perf.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.commands.bridge.MaxTunnels;
import org.beaconrelay.app.options.BridgeOptions;
import org.beaconrelay.app.options.BrokerOptions;
import org.beaconrelay.app.options.OptionReader;
import org.beaconrelay.app.options.OptionSet;
import org.beaconrelay.app.options.RelayOptions;
import org.beaconrelay.perf.RelayConfiguration;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.beaconrelay.perf.results.MeasuredRuns;
import org.beaconrelay.testing.MarkdownPage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Reports for a host with round costs.
final class CapacityPlanTest {
  private static final String PODS =
      "--brokers=5000 --requests-per-second=20000 --port-reuse --replicas=2 --bridges=2";

  @TempDir private Path folder;
  private final List<MeasuredRun> runs = new ArrayList<>(Runs.host());

  static String run(List<String> arguments) throws Exception {
    PlanCommand command = new PlanCommand();
    StringWriter out = new StringWriter();
    new CommandLine(command)
        .setOverwrittenOptionsAllowed(true)
        .setOut(new PrintWriter(out))
        .parseArgs(arguments.toArray(String[]::new));
    assertThat(command.call()).isZero();
    return out.toString();
  }

  private String lines(String question, String... more) throws Exception {
    Path file = folder.resolve("result.json");
    new MeasuredRuns(Map.of("cpu", "<4> cores"), runs).write(file);
    List<String> arguments =
        new ArrayList<>(List.of(file.toString(), "--cores=16", "--memory-mib=16384"));
    arguments.addAll(List.of(question.split(" ", -1)));
    arguments.addAll(List.of(more));
    return run(arguments);
  }

  /// The report as one line.
  private String report(String question, String... more) throws Exception {
    return lines(question, more).replaceAll("\\s+", " ");
  }

  private String config(String option, String text) throws IOException {
    return "%s=%s".formatted(option, Files.writeString(folder.resolve(option), text));
  }

  @Test
  void anOptionWithAUnitInItsNameAlsoTakesOtherUnits() throws Exception {
    String load = "--clusters=5 --requests-per-second=100 ";
    assertThat(
            report(
                load
                    + "--request-kib=0.5MiB --gbit-per-second=500Mbps --network-gbit=1.25GB/s"
                    + " --memory-mib=4Gi --bridge-memory-mib=1.5GiB"))
        .isEqualTo(
            report(
                load
                    + "--request-kib=512 --gbit-per-second=0.5 --network-gbit=10"
                    + " --memory-mib=4096 --bridge-memory-mib=1536"));
  }

  // ---- the answer

  @Test
  void aDistantTunnelNeedsLargerBuffersAtEachHostAndHasACeiling() throws Exception {
    String oneBroker = "--brokers=1 --gbit-per-second=1 --round-trip-ms=";
    assertThat(report(oneBroker + 5)).startsWith("## Answer Yes").doesNotContain("sysctl");
    String ofHost = "net.ipv4.tcp_wmem = 4096 16384 33554432";
    String ofPod = "net.ipv4.tcp_wmem: \"4096 16384 33554432\"";
    assertThat(report(oneBroker + 80))
        .containsSubsequence(
            "Yes",
            "set their sysctls",
            ofHost,
            ofPod,
            ofHost,
            ofPod,
            "Settings of each broker",
            ofHost,
            ofPod);
    assertThat(report(oneBroker + 150))
        .containsSubsequence("## Answer No", "(tunnel: bytes in one round trip)");
  }

  @Test
  void saysIfItCannotCheckTheBuffers() throws Exception {
    String unchecked = "TCP buffers are not checked";
    assertThat(report("--gbit-per-second=1")).contains(unchecked);
    assertThat(report("--gbit-per-second=1 --pairs=1")).doesNotContain(unchecked);
    assertThat(report("--waiting=100")).doesNotContain(unchecked);
  }

  @Test
  void aBrokerHasCostsOfItsOwnWithThoseOfTheCompiler() throws Exception {
    MeasuredRun run =
        Runs.with(Runs.requests(MeasuredRun.BROKER, 1e7, 800), Figure.BUSY_CORES, 0.8);
    runs.add(Runs.with(run, Figure.COMPILER_CORES, 0.4));
    assertThat(report("--brokers=1 --requests-per-second=500 --headroom=0"))
        .contains("| broker | 1 | 0.46 |");
  }

  @Test
  void thePortsOfClosedConnectionsAreACeiling() throws Exception {
    String question = "--clusters=20 --requests-per-second=5000";
    assertThat(report(question))
        .containsSubsequence("and 9 bridges", "Add --port-reuse", "10000 65535");
    assertThat(report(question, "--port-reuse")).contains("and 2 bridges").doesNotContain("sysctl");
  }

  @Test
  void namesTheCheaperLayoutIfBrokersAreMostOfTheCost() throws Exception {
    assertThat(report("--clusters=20 --brokers=250")).contains("--brokers 2 --connections 125");
    assertThatThrownBy(() -> report("--pods=250")).hasMessageContaining("Unknown option");
    assertThat(report("--clusters=20 --brokers=3")).doesNotContain("most of the cost");
  }

  @Test
  void theLowestCeilingStandsFirst() throws Exception {
    assertThat(report(PODS + " --bridge-cores=6 --recovery-seconds=60"))
        .startsWith("## Answer Yes. Deploy 2 replicas and 2 bridges")
        .containsSubsequence(
            "bridge: cores [####", "(bridge: cores)", "## Question", "| --- | | bridge: cores |");
  }

  @ParameterizedTest
  @CsvSource({
    "--clusters=20, bridge: memory limit",
    "--brokers=1 --gbit-per-second=0.3 --round-trip-ms=20, tunnel: bytes in one round trip",
    "--clusters=20 --requests-per-second=100, bridge: ports to the service"
  })
  void theLowestCeilingHasABarEvenIfItIsEnough(String question, String name) throws Exception {
    assertThat(report(question, "--network-gbit=100"))
        .containsSubsequence("Yes.", name + " [", "times this load (%s)".formatted(name));
  }

  /// Full buffers and Java take most of it.
  @Test
  void showsThatMostOfABridgesMemoryDoesNotGrow() throws Exception {
    assertThat(report("--clusters=20"))
        .containsPattern("bridge: memory limit \\[={22}#{1,2}[. ]")
        .containsPattern(
            "memory limit \\| [\\d.]+ \\| yes \\| 35\\d of 384 MiB \\| \\d\\.\\d+ MiB ");
    assertThat(report("--messages-per-second=100000 --cores=4 --replicas=2"))
        .contains("relay: cores [###", "| 4 | yes | 1 of 4 cores | 1 core |");
  }

  @Test
  void promisesMoreOnlyIfSettingsAreTheCeiling() throws Exception {
    String more = "carry more with higher settings";
    assertThat(report("--clusters=1 --brokers=100 --connections=50")).contains("Yes.", more);
    assertThat(report("--messages-per-second=100000 --cores=4 --replicas=2 --memory-mib=512"))
        .contains("at 4 times this load (relay: cores)")
        .doesNotContain(more);
  }

  @Test
  void answersAtOnceFromThePublishedMeasurements() throws Exception {
    assertThat(run(List.of("--clusters=2", "--requests-per-second=100")).replaceAll("\\s+", " "))
        .contains("The costs are not from your host", "| published costs |")
        .doesNotContain("measured costs", "(yours)");
    assertThat(report("--clusters=2 --requests-per-second=1000 --port-reuse"))
        .contains("| measured costs |")
        .doesNotContain("published");
  }

  @Test
  void aSlowRecoveryIsANo() throws Exception {
    assertThat(report("--clusters=50 --brokers=100 --bridge-cores=1 --bridges=2"))
        .contains("No, not with 2 bridges", "With --bridges 4, the answer is yes")
        .containsPattern("recovery: cores of the bridges \\| 0.59\\d \\| no \\| 51.\\d of 30 s");
  }

  @Test
  void aRelayThatHasJustStartedIsSlow() throws Exception {
    assertThat(report("--clusters=1 --brokers=100 --cores=1 --replicas=2"))
        .containsPattern("recovery: cores of the relays [^a-z]*yes \\| 6.6\\d* of 30 s");
  }

  @Test
  void aFewBrokersDoNotUseAllBridges() throws Exception {
    assertThat(
            report(
                "--clusters=1 --brokers=1 --bridges=33 --requests-per-second=8000 --request-kib=0"))
        .containsPattern("bridge: cores [^a-z]*yes \\| 0.15 of 16 cores");
  }

  @Test
  void aBridgeNeedsTimeForJavasCompiler() throws Exception {
    String question = "--brokers=1 --bridges=1 --gbit-per-second=0.25 --bridge-cores=";
    assertThat(report(question + 0.1)).contains("No,", "(bridge: cores)");
    assertThat(report(question + 0.15)).contains("Yes.");
  }

  @Test
  void aSmallBridgeGetsSmallerBuffers() throws Exception {
    assertThat(report(PODS)).doesNotContain("buffer-memory");
    assertThat(report("--clusters=50 --brokers=100 --bridge-memory-mib=640"))
        .contains("Yes.", "buffer-memory=64MiB");
    assertThat(
            report(
                "--clusters=1 --bridge-memory-mib=1280",
                config("--bridge-config", "buffer-memory=1GiB")))
        .contains("No,", "(bridge: memory)");
  }

  @Test
  void callersMayWaitLongerButOpenConnectionsDoNot() throws Exception {
    assertThat(report("--clusters=50 --brokers=100 --bridge-cores=2 --recovery-seconds=60"))
        .contains("Yes.", "of 60 s", "broker.conf wait-timeout=60s");
    assertThatThrownBy(() -> report(PODS + " --recovery-seconds=61"))
        .hasMessageContaining("open connections can be reset");
  }

  @Test
  void aHundredThousandPodsGetTheLayoutThatWorks() throws Exception {
    String fleet = "--clusters=100 --brokers=1000 --requests-per-second=20000 --port-reuse";
    assertThat(report(fleet))
        .contains("Yes.", "must dial each replica (--crossing 0)", "bridge: ports to the relay")
        .contains("needs more replicas", "needs more bridges");
    assertThat(report(fleet + " --bridges=2 --crossing=50"))
        .contains("No, not with 2 bridges")
        .containsPattern("With --bridges \\d+ --crossing 0, the answer is yes");
  }

  @Test
  void saysWhyItTakesManyBridges() throws Exception {
    assertThat(report("--brokers=100000"))
        .contains("Yes.", "(bridge: --max-tunnels-per-broker). Use more invitations");
  }

  @Test
  void aMillionPodsNeedSeveralGroups() throws Exception {
    assertThat(report("--clusters=1000 --brokers=1000"))
        .contains("No, not with one group of replicas", "Or divide the load among");
  }

  // ---- the purchase

  /// The report if no size of a node is named.
  private String sized(String question) throws Exception {
    Path file = folder.resolve("result.json");
    new MeasuredRuns(Map.of(), runs).write(file);
    return run(List.of((file + " " + question).split(" ", -1))).replaceAll("\\s+", " ");
  }

  @Test
  void aSmallFleetGetsTheLayoutOfTheGuideOnTheSmallestNodes() throws Exception {
    assertThat(sized("--brokers=50"))
        .startsWith("## Answer Yes. Deploy 3 replicas and 2 bridges")
        .containsSubsequence(
            "| relay | 3 | 2 | 1 GiB | 1 Gbit/s | 6 cores, 3 GiB |",
            "| bridge | 2 | 2 | 1 GiB | 1 Gbit/s |",
            "| broker | 50 | 0.05 | 128 MiB |",
            "relay: cores [",
            "The plan has sized the nodes",
            "1 cluster with 50 brokers");
  }

  @Test
  void bulkDataPassesRelaysBridgesAndBrokers() throws Exception {
    assertThat(sized("--brokers=4 --gbit-per-second=8"))
        .contains(
            "| bridge | 2 | 4 | 1 GiB | 25 Gbit/s |",
            "1.91 of 4 cores",
            "| broker | 4 | 0.72 |",
            "cpu: 720m");
    assertThat(sized("--brokers=4 --gbit-per-second=8 --cores=2 --bridges=2"))
        .contains("No, not with 2 bridges", "(bridge: cores)");
    assertThat(sized("--gbit-per-second=8"))
        .contains("only for the relays", "The load also takes 1.86 cores at the bridges");
    assertThat(sized("--gbit-per-second=8 --bridges=2 --bridge-cores=1"))
        .contains("No,", "(bridge: cores)");
    assertThat(sized("--brokers=2 --gbit-per-second=20 --cores=2"))
        .contains("No,", "(broker: cores)");
    assertThat(sized("--brokers=1 --gbit-per-second=40")).contains("No,", "(broker: network)");
  }

  @Test
  void pairsAndPairingsAreTunnelsOfTheBridges() throws Exception {
    assertThat(report("--brokers=1 --pairs=999 --pairings-per-second=200"))
        .containsPattern("its reserve [^a-z]*yes \\| 1,000 of")
        .containsPattern("bridge: cores [^a-z]*yes \\| 2.05 of 16");
    assertThat(report("--brokers=1 --pairs=999 --json"))
        .containsPattern("per-broker\", [^}]*\"needed\" : 1000.0,");
    assertThat(report("--bridges=2 --pairings-per-second=300 --round-trip-ms=200"))
        .contains("No,", "(bridge: dials for new pairs)");
  }

  @Test
  void countsTheMemoryOfAllBrokers() throws Exception {
    assertThat(sized("--brokers=5000")).contains("| 250 cores, 625 GiB |");
  }

  // ---- ceilings

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--config        | max-links=5000                  | 0.25  | relay: --max-links",
        "--config        | max-links-per-address=1000      | 0.1   | relay:"
            + " --max-links-per-address",
        "--config        | max-waiting-per-hash=1000       | 0.2   | relay: --max-waiting-per-hash",
        "--config        | byte-rate=16MiB                 | 0.102 | relay: --byte-rate",
        "--config        | announce-rate-per-address=50/s  | 0.3   | recovery:"
            + " --announce-rate-per-address",
        "--config        | max-pending-per-address=4       | 0.3   | recovery:"
            + " --max-pending-per-address",
        "--config        | max-pending=8                   | 0.3   | recovery: --max-pending",
        "--config        | byte-rate-per-pair=8KiB         | 0     | relay: --byte-rate-per-pair",
        "--bridge-config | max-tunnels=4000                | 0.7   | bridge: --max-tunnels, without"
            + " its reserve",
        "--bridge-config | max-tunnels-per-broker=1000     | 0.2   | bridge:"
            + " --max-tunnels-per-broker",
        "--bridge-config | max-connections=3300            | 0.5   | bridge: --max-connections"
      })
  void aLimitOfTheUserStaysAndIsNamed(String option, String line, String factor, String name)
      throws Exception {
    assertThat(report(PODS, config(option, line)))
        .contains(
            "No, not with this configuration. With 2 replicas",
            "is at %s times this load (%s)".formatted(factor, name))
        .contains(line.replace("=", ": \"") + '"') // for the chart
        .doesNotContain(line.substring(0, line.indexOf('=') + 1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--replicas=2 --cores=2 --brokers=9 --bridge-cores=9 --requests-per-second=50000           "
            + "      | relay: cores",
        "--replicas=2 --memory-mib=128 --bridge-memory-mib=4096      | relay: memory",
        "--replicas=2 --open-files=16384                             | relay: descriptors for"
            + " links",
        "--replicas=2 --network-gbit=1                               | relay: network",
        "--brokers=1 --bridges=9 --replicas=10 --network-gbit=1 | broker: network",
        "--bridge-cores=3 --brokers=9                                   | bridge: cores",
        "--bridge-memory-mib=256                                     | bridge: memory",
        "--brokers=1 --connections=15000                                | broker:"
            + " --max-connections",
        "--brokers=1 --round-trip-ms=200 --bridges=3 | broker: --max-connections",
        "--clusters=0 --requests-per-second=0 --pairs=1 --messages-per-second=200000 | relay: one"
            + " core for each pair",
        "--bridges=65                                                | relay: waiting links of one"
            + " bridge CA",
        "--local-ports=7000                                          | bridge: ports to the"
            + " service",
        "--local-ports=4000 --connections=0                          | bridge: ports to the relay",
        "--requests-per-second=1 --round-trip-ms=100                 | recovery: round trips",
        "--clusters=30000 --brokers=1 --round-trip-ms=1 --local-ports=65000 --bridge-cores=64 |"
            + " store: invitations"
      })
  void eachResourceCanBeTheLowestCeiling(String more, String name) throws Exception {
    assertThat(report(PODS + " " + more)).contains("No,", "times this load (" + name);
  }

  // ---- replicas

  @ParameterizedTest
  @CsvSource({"0, 5", "30, 7", "100, 9"})
  void aPairThatCrossesCountsAtBothReplicas(int crossing, int replicas) throws Exception {
    // 4 cores, and each replica may use one.
    assertThat(
            report("--messages-per-second=399000 --cores=2 --headroom=50 --crossing=" + crossing))
        .contains("Deploy %d replicas".formatted(replicas));
  }

  @Test
  void aRelayUsesNoMoreCoresThanItHasEventLoops() throws Exception {
    assertThat(
            report(
                "--messages-per-second=100000 --replicas=2", config("--config", "event-loops=3")))
        .contains("| relay: cores | 3 | yes | 1 of 3 cores |");
  }

  @Test
  void aGroupHasAtMostTenReplicas() throws Exception {
    assertThat(report("--messages-per-second=2000000 --cores=2"))
        .contains("No, not with one group of replicas on these nodes. With 10 replicas");
    assertThat(report("--messages-per-second=200000 --cores=2 --replicas=2"))
        .contains("No, not with 2 replicas", "Or add replicas");
    assertThat(report("--waiting=1000000 --memory-mib=1024 --replicas=2"))
        .contains("No,")
        .doesNotContain("add replicas");
  }

  @Test
  void failsIfNoNumberOfReplicasHelps() {
    assertThatThrownBy(() -> report("--waiting=1000000 --memory-mib=1024"))
        .hasMessageContaining("more memory");
  }

  @Test
  void aBrokerHasASecondTunnelOnlyWithASecondAddress() throws Exception {
    String fleet = "--clusters=1 --brokers=1000 --bridges=1 ";
    assertThat(report(fleet + "--replicas=2")).containsPattern("per-address [^a-z]*yes \\| 1,000 ");
    assertThat(report(fleet + "--replicas=2 --crossing=0"))
        .containsPattern("per-address [^a-z]*yes \\| 2,000 ");
    assertThat(report(fleet + "--replicas=1 --crossing=0"))
        .containsPattern("per-address [^a-z]*yes \\| 1,000 ");
  }

  @ParameterizedTest
  @CsvSource({"1, '3,000'", "9, '3,000'", "17, '1,500'", "64, 750"})
  void bridgesShareTheBrokersOnlyIfEachBrokerUsesSome(int bridges, String tunnels)
      throws Exception {
    assertThat(report("--clusters=30 --brokers=100 --bridges=" + bridges))
        .containsPattern("its reserve [^a-z]*yes \\| %s of".formatted(tunnels));
  }

  // ---- settings

  @Test
  void theProductReadsThePrintedLines() throws Exception {
    String report = lines(PODS + " --recovery-seconds=45");
    MarkdownPage page =
        MarkdownPage.of(Files.writeString(folder.resolve("plan.md"), report).toString());
    Map<String, OptionSet> roles =
        Map.of("relay", RelayOptions.ALL, "bridge", BridgeOptions.ALL, "broker", BrokerOptions.ALL);
    for (Map.Entry<String, OptionSet> role : roles.entrySet()) {
      String file =
          page.code("ini").stream()
              .filter(block -> block.matches("# [^\n]*/%s.conf\n[^`]+".formatted(role.getKey())))
              .findFirst()
              .orElseThrow();
      Path path = Files.writeString(folder.resolve("f"), file);
      RelayConfiguration.read(role.getValue(), path); // throws if a value is bad
      assertThat(
              OptionReader.load(
                      role.getValue(), Map.of(OptionSet.CONFIG, path.toString()), Map.of())
                  .warnings())
          .isEmpty();
    }
    assertThat(report)
        .contains("max-links-per-address=30000\n", "    max-links-per-address: \"30000\"\n")
        .contains("announce-rate-per-address=334/s\n", "delay-bursts=on\n")
        .contains("max-tunnels-per-broker=15000\n");
  }

  @Test
  void theSettingsHaveRoomForWhatTheUserHasSet() throws Exception {
    String links = config("--config", "max-links=500000");
    assertThat(report("--clusters=1", links, config("--bridge-config", "buffer-memory=1GiB")))
        .containsPattern("ulimit -n \\| 53\\d{4} ")
        .contains("memory: 662Mi", "memory: 2048Mi");
    assertThat(report("--clusters=1", config("--bridge-config", "max-tunnels=100000")))
        .contains("memory: 4259Mi");
    assertThatThrownBy(() -> report("--clusters=1 --open-files=20000", links))
        .hasMessageContaining("would not start");
  }

  @Test
  void theLimitOfOneServiceLeavesTheCommonOneToThePlan() throws Exception {
    assertThat(
            report(
                "--brokers=100 --connections=120",
                config("--bridge-config", "max-connections=db=20")))
        .startsWith("## Answer Yes.")
        .contains(" max-connections=36000 ", "max-connections: \"36000,db=20\"");
  }

  @Test
  void oneOfSeveralServicesDoesNotGetTheReserve() throws Exception {
    String question = "--brokers=100 --connections=98 --headroom=0 --bridges=2";
    String one = "max-connections=10000\nservice=db=127.0.0.1:1\n";
    String two = "service=db=127.0.0.1:1,web=127.0.0.1:2\n";

    assertThat(report(question, config("--bridge-config", one)))
        .contains("Yes.", "9,800 of 10,000");
    assertThat(report(question, config("--bridge-config", two + "max-connections=10000")))
        .contains("No, not with this configuration", "9,800 of 9,500");
    assertThat(report(question, config("--bridge-config", two)))
        .contains("Yes.", " max-connections=30947 ", "9,800 of 29,400");
  }

  @Test
  void aSmallFleetNeedsNoSetting() throws Exception {
    assertThat(report("--clusters=10 --requests-per-second=10"))
        .contains("memory: 512Mi", "memory: 384Mi")
        .doesNotContain("```ini", "options:", "sysctl");
  }

  @Test
  void onlyAStoreLimitsTheInvitations() throws Exception {
    String fleet = "--clusters=10 --brokers=100 --invitation-per-pod";
    assertThat(report(fleet)).contains("1,000 of 40,000");
    assertThat(report(fleet, config("--bridge-config", "identity=/var/lib/beacon")))
        .doesNotContain("store: invitations");
  }

  @ParameterizedTest
  @ValueSource(ints = {1_024, 4_800, 6_857, 45_713, 200_000})
  void aBridgeDerivesThePlannedLimitFromThePlannedSettings(int maxTunnels) {
    long memoryBytes = MaxTunnels.memoryBytesFor(maxTunnels);
    long heapBytes = Math.min(4L << 30, memoryBytes / 4 * 3);
    int openFiles = (int) MaxTunnels.openFilesFor(maxTunnels);
    assertThat(MaxTunnels.derive(heapBytes, memoryBytes, openFiles)).isEqualTo(maxTunnels);
  }

  // ---- the measurements

  /// Java's compiler can take more memory during a run than all its links do.
  @Test
  void theMemoryOfALinkIsThatOfTheProductsRule() throws Exception {
    Map<Figure, Double> figures =
        Map.of(Figure.LINKS, 2_000.0, Figure.PROCESS_MEMORY_EACH, 12_700.0);
    runs.add(Runs.of(MeasuredRun.RELAY, Map.of("load", "waiting"), figures));
    assertThat(report("--waiting=1048576", config("--config", "pipe-budget=64MiB")))
        .containsPattern("relay: memory [^a-z]*yes \\| 5,284 of ");
  }

  @Test
  void saysWhichRelayWasMeasured() throws Exception {
    assertThat(report(PODS))
        .contains("measured without outer TLS and proofs", "| 0.11 cores for each |");
  }

  @Test
  void aPageShowsTheReportWithoutANetwork() throws Exception {
    Path page = folder.resolve("plan.html");
    report(PODS, "--html=" + page);
    assertThat(Files.readString(page))
        .containsSubsequence("Deploy 2 replicas", "<figure>", "<table>", "<pre>", "&lt;4> cores")
        .doesNotContain("NaN", "http", "src=");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--cores=0",
        "--cores=NaN",
        "--bridge-cores=-1",
        "--bridge-memory-mib=0",
        "--network-gbit=0",
        "--open-files=10",
        "--local-ports=70000",
        "--replicas=11",
        "--p99-ms=0",
        "--recovery-seconds=0",
        "--connections=-1",
        "--clusters=100000 --brokers=100000",
        "--calibrate"
      })
  void refusesNonsense(String more) {
    assertThatThrownBy(() -> report(PODS + " " + more))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
