package org.beaconrelay.app.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.metrics.Metric;
import org.beaconrelay.app.admin.metrics.ProcessMetrics;
import org.beaconrelay.app.admin.metrics.RelayMetrics;
import org.beaconrelay.app.admin.metrics.TeamMetrics;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.Metrics;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.Secrets;
import org.beaconrelay.app.log.JsonLine;
import org.beaconrelay.app.log.LinkField;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.Addresses;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.TestHostNames;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.beaconrelay.testing.Tools;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The admin port of the packaged relay.
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
final class AdminIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Pattern LABEL = Pattern.compile("[{,]([a-z_]+)=");

  /// Has outer TLS and never gets a link. Tests that only read share it, to save its start.
  private static RelayJar idle;

  @TempDir private Path folder;
  private final HttpClient client = HttpClient.newHttpClient();

  @BeforeAll
  static void startIdleRelay(@TempDir Path shared) throws IOException {
    idle = RelayJar.readyWithTls(shared, "--admin", "127.0.0.1:0");
  }

  @AfterAll
  static void stopIdleRelay() {
    idle.close();
  }

  @AfterEach
  void closeClient() {
    client.close();
  }

  private RelayJar relay(String... options) throws IOException {
    return RelayJar.readyWithAdmin(folder, options);
  }

  private HttpResponse<String> get(RelayJar relay, String path) throws Exception {
    URI address = relay.admin().resolve(path);
    return client.send(
        HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void isAliveAndReadyUntilItDrains() throws Exception {
    try (RelayJar relay = relay()) {
      assertThat(relay.admin().getHost()).isEqualTo("127.0.0.1");
      assertThat(get(relay, "/livez").statusCode()).isEqualTo(200);
      assertThat(get(relay, "/readyz").body()).isEqualTo("ok\n");
      try (TestPair pair = TestPair.open(relay.address())) {
        relay.terminate();
        relay.awaitLine("drain");
        HttpResponse<String> ready = get(relay, "/readyz");
        assertThat(ready.statusCode()).isEqualTo(503);
        assertThat(ready.body()).startsWith("draining: ");
        assertThat(get(relay, "/livez").statusCode()).isEqualTo(200);
        pair.exchange();
      }
      assertThat(relay.awaitEnd().exitCode()).isEqualTo(ExitCode.OK);
    }
  }

  // ---- metrics

  private Metrics metrics(RelayJar relay) throws Exception {
    return Metrics.parse(get(relay, "/metrics").body());
  }

  @Test
  void hasEveryMetricAndNoOther() throws Exception {
    Map<String, String> expected =
        Stream.of(ProcessMetrics.ALL, RelayMetrics.ALL, TeamMetrics.ALL)
            .<Metric<?>>flatMap(List::stream)
            .collect(
                Collectors.toMap(
                    Metric::key, metric -> metric.type().name().toLowerCase(Locale.ROOT)));
    assertThat(metrics(idle).types()).isEqualTo(expected);
    assertThat(get(idle, "/metrics").headers().firstValue("Content-Type"))
        .hasValue("text/plain; version=0.0.4; charset=utf-8");
  }

  @Test
  void countsLinksPairsAndBytes() throws Exception {
    InfoHash infoHash = InfoHashes.random();
    try (RelayJar relay = relay()) {
      try (TestPair pair = TestPair.open(relay.address());
          TestLink waiting = TestLink.announce(relay.address(), Role.BRIDGE, infoHash);
          TestLink malformed = TestLink.connect(relay.address())) {
        waiting.awaitWaiting();
        pair.broker().send(new byte[1000]);
        pair.bridge().receive(1000);
        pair.bridge().send(new byte[10]);
        pair.broker().receive(10);
        malformed.send("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
        malformed.awaitRejected();
        assertThat(malformed.isAtEnd()).isTrue();
        malformed.close();
        Patience.until(
            PATIENCE,
            "the rejected link is closed",
            () -> value(relay, "beacon_refusals_total{reason=\"malformed\"}") == 1);
        Patience.until(
            PATIENCE, "the first audit", () -> value(relay, "beacon_self_audits_total") > 0);

        Metrics metrics = metrics(relay);
        assertThat(metrics.get("beacon_ready")).isEqualTo(1);
        assertThat(metrics.get("beacon_links_opened_total")).isEqualTo(4);
        assertThat(metrics.get("beacon_links_closed_total{reason=\"malformed\"}")).isEqualTo(1);
        assertThat(metrics.get("beacon_links{state=\"waiting\"}")).isEqualTo(1);
        assertThat(metrics.get("beacon_waiting_brokers")).isZero();
        assertThat(metrics.get("beacon_links{state=\"paired\"}")).isEqualTo(2);
        assertThat(metrics.get("beacon_links{state=\"pending\"}")).isZero();
        assertThat(metrics.get("beacon_pairs")).isEqualTo(1);
        assertThat(metrics.get("beacon_pairs_opened_total")).isEqualTo(1);
        assertThat(metrics.get("beacon_bytes_total{direction=\"to_bridge\"}")).isEqualTo(1000);
        assertThat(metrics.get("beacon_bytes_total{direction=\"to_broker\"}")).isEqualTo(10);
        assertThat(metrics.get("beacon_spliced_bytes_total")).isEqualTo(1010);
        assertThat(metrics.get("beacon_copied_bytes_total")).isZero();
        assertThat(metrics.get("beacon_pipes_leased")).isZero();
        assertThat(metrics.get("beacon_handshake_seconds_count")).isEqualTo(3);
        assertThat(metrics.get("beacon_wait_seconds_count")).isEqualTo(1);
        assertThat(metrics.get("beacon_pairing_seconds_count")).isEqualTo(1);
        assertThat(metrics.get("beacon_pairing_seconds_bucket{le=\"+Inf\"}")).isEqualTo(1);
        assertThat(metrics.get("beacon_event_loop_delay_seconds_count")).isPositive();
        assertThat(metrics.get("beacon_self_audit_ok")).isEqualTo(1);
        assertThat(metrics.get("beacon_self_audit_failures_total")).isZero();

        assertThat(metrics.get("process_open_fds")).isBetween(4.0, metrics.get("process_max_fds"));
        assertThat(metrics.get("process_resident_memory_bytes")).isGreaterThan(10 << 20);
      }
      Patience.until(
          PATIENCE, "no link is open", () -> sum(metricsNow(relay), "beacon_links{") == 0);
      Metrics after = metrics(relay);
      assertThat(after.get("beacon_pairs_closed_total")).isEqualTo(1);
      assertThat(sum(after, "beacon_links_closed_total"))
          .isEqualTo(after.get("beacon_links_opened_total"));
    }
  }

  private static double sum(Metrics metrics, String prefix) {
    return metrics.samples().entrySet().stream()
        .filter(sample -> sample.getKey().startsWith(prefix))
        .mapToDouble(Map.Entry::getValue)
        .sum();
  }

  private double value(RelayJar relay, String sample) {
    return metricsNow(relay).get(sample);
  }

  private Metrics metricsNow(RelayJar relay) {
    try {
      return metrics(relay);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void showsTheLoadOfEachLoop() throws Exception {
    try (RelayJar relay = relay("--event-loops", "9");
        TestPair pair = TestPair.open(relay.address())) {
      assertThat(metrics(relay).get("beacon_pair_moves_total")).isZero();
      pair.broker().send(new byte[1000]);
      pair.bridge().receive(1000);
      Patience.until(
          PATIENCE, "the load is measured", () -> statusText(relay).contains("loops 0-7"));
      assertThat(statusText(relay))
          .containsPattern("\nloops 0-7 +CPU( +\\d+%){8}\nloop 8 +CPU +\\d+%\n");
      Metrics metrics = metrics(relay);
      assertThat(sum(metrics, "beacon_event_loop_pairs{")).isEqualTo(1);
      for (int loop = 0; loop < 9; loop++) {
        String label = "{loop=\"%d\"}".formatted(loop);
        assertThat(metrics.get("beacon_event_loop_bytes_total" + label))
            .isEqualTo(1000 * metrics.get("beacon_event_loop_pairs" + label));
        assertThat(metrics.get("beacon_event_loop_cpu_seconds_total" + label))
            .isPositive()
            .isLessThan(metrics.get("process_cpu_seconds_total"));
      }
    }
  }

  private static String statusText(RelayJar relay) {
    return Outcome.of("status", "--admin=" + relay.admin().getAuthority()).out();
  }

  @ParameterizedTest
  @CsvSource({"5, 5, 2 links of at most 5", "off, , '2 links, no limit'"})
  void showsTheBusiestSource(String option, @Nullable Double limit, String text) throws Exception {
    InetAddress shared = InetAddress.getLoopbackAddress();
    try (RelayJar relay = relay("--max-links-per-address", option, "--handshake-timeout", "2m")) {
      try (TestLink _ = TestLink.connectFrom(shared, relay.address());
          TestLink _ = TestLink.connectFrom(shared, relay.address());
          TestPair _ = TestPair.open(relay.address())) {
        Patience.until(
            PATIENCE, "all links are open", () -> sum(metricsNow(relay), "beacon_links{") == 4);
        assertThat(value(relay, "beacon_busiest_source_links")).isEqualTo(2);
        assertThat(metrics(relay).samples().get("beacon_source_links_limit")).isEqualTo(limit);
        assertThat(statusText(relay)).contains("\nbusiest source " + text + "\n");
      }
      Patience.until(
          PATIENCE, "no source has links", () -> value(relay, "beacon_busiest_source_links") == 0);
    }
  }

  @Test
  void statusSaysWhyLinksFail() throws Exception {
    try (RelayJar relay = relay("--deny-from", "127.0.0.0/8")) {
      assertThat(statusText(relay)).isNotEmpty().doesNotContain("failed links");
      TestLink.connectFrom(InetAddress.getLoopbackAddress(), relay.address()).close();

      Patience.until(
          PATIENCE,
          "the status has the rejected link",
          () -> statusText(relay).contains("\nfailed links   not_allowed: 1 in the last hour"));
    }
  }

  @Test
  void countsCopiedBytes() throws Exception {
    try (RelayJar relay = relay("--data-path", "copy");
        TestPair pair = TestPair.open(relay.address())) {
      pair.broker().send(new byte[1000]);
      pair.bridge().receive(1000);
      assertThat(value(relay, "beacon_copied_bytes_total")).isEqualTo(1000);
      assertThat(value(relay, "beacon_spliced_bytes_total")).isZero();
    }
  }

  @Test
  void countsLogRecords() throws Exception {
    Path log = Files.createDirectory(folder.resolve("logs")).resolve("log");
    try (RelayJar relay = relay("--connection-log", log.toString())) {
      TestPair.open(relay.address()).close();
      Patience.until(
          PATIENCE,
          "two records are written",
          () -> value(relay, "beacon_log_records_written_total") == 2);
      assertThat(value(relay, "beacon_log_records_dropped_total")).isZero();
    }
  }

  /// Covers open, closed and rejected links.
  @Test
  void countsBrokersWithoutABridge() throws Exception {
    try (RelayJar relay = relay();
        TestLink broker = TestLink.announce(relay.address(), Role.BROKER, InfoHashes.random())) {
      broker.awaitWaiting();
      assertThat(metrics(relay).get("beacon_waiting_brokers")).isEqualTo(1);
      assertThat(get(relay, "/status.txt").body())
          .contains("brokers        1 link waits, because no bridge with its info_hash is here\n");
    }
  }

  @Test
  void hasNoAddressOrHashInMetrics() throws Exception {
    InfoHash infoHash = InfoHashes.random();
    try (RelayJar relay = relay();
        TestLink gone = TestLink.announce(relay.address(), Role.BROKER, infoHash);
        TestLink waiting = TestLink.announce(relay.address(), Role.BROKER, infoHash)) {
      gone.awaitWaiting();
      waiting.awaitWaiting();
      List<String> secrets =
          List.of(
              infoHash.toHex(),
              infoHash.toHex().substring(0, 8), // as a log truncates it
              "127.",
              String.valueOf(relay.address().getPort()),
              String.valueOf(gone.source().getPort()),
              String.valueOf(waiting.source().getPort()));
      gone.close();
      Metrics metrics = metrics(relay);
      Secrets.assertHidden(String.join("\n", metrics.samples().keySet()), secrets);
      assertThat(labels(metrics))
          .containsOnly(
              "version",
              "commit",
              "jdk",
              "reason",
              "limit",
              "state",
              "direction",
              "port",
              "result",
              "loop",
              "ca",
              "name",
              "le");
    }
  }

  private static Set<String> labels(Metrics metrics) {
    return metrics.samples().keySet().stream()
        .flatMap(sample -> LABEL.matcher(sample).results())
        .map(match -> match.group(1))
        .collect(Collectors.toSet());
  }

  // ---- disclosure

  private static Outcome disclose(RelayJar relay, String... options) {
    List<String> arguments =
        new ArrayList<>(List.of("disclose", "--admin", relay.admin().getAuthority()));
    arguments.addAll(List.of(options));
    return Outcome.of(arguments.toArray(String[]::new));
  }

  private Outcome discloseInAProcess(RelayJar relay) throws Exception {
    List<String> arguments = List.of("disclose", "--admin", relay.admin().getAuthority());
    try (BeaconProcess process = BeaconProcess.start(List.of(), folder, arguments)) {
      return process.awaitEnd();
    }
  }

  @Test
  void disclosesEveryOpenLinkWithEveryField() throws Exception {
    InfoHash infoHash = InfoHashes.random();
    try (RelayJar relay = relay("--handshake-timeout", "5m")) {
      try (TestLink silent = TestLink.connect(relay.address());
          TestLink waiting = TestLink.announce(relay.address(), Role.BROKER, infoHash);
          TestPair pair = TestPair.open(relay.address())) {
        waiting.awaitWaiting();
        pair.broker().send(new byte[1000]);
        pair.bridge().receive(1000);
        Patience.until(
            PATIENCE,
            "all four links are open",
            () -> value(relay, "beacon_links{state=\"pending\"}") == 1);

        String json = get(relay, "/disclose").body();
        List<Map<String, String>> links =
            json.lines()
                .filter(line -> line.contains("pair_id"))
                .map(line -> JsonLine.parse(line.replaceFirst("^,", "")))
                .toList();
        assertThat(links).hasSize(4);
        assertThat(links)
            .allSatisfy(
                link -> {
                  assertThat(link.keySet())
                      .containsExactlyElementsOf(
                          LinkField.ALWAYS.stream().map(LinkField::key).toList());
                  assertThat(link.get("destination"))
                      .isEqualTo("127.0.0.1:" + relay.address().getPort());
                });
        assertThat(links)
            .extracting(link -> link.get("source"))
            .containsExactlyInAnyOrder(
                text(silent), text(waiting), text(pair.bridge()), text(pair.broker()));
        Map<String, String> broker = ofSource(links, text(pair.broker()));
        Map<String, String> bridge = ofSource(links, text(pair.bridge()));
        assertThat(broker).containsEntry("role", "broker").containsEntry("bytes_from", "1000");
        assertThat(bridge).containsEntry("role", "bridge").containsEntry("bytes_to", "1000");
        assertThat(bridge.get("pair_id")).hasSize(16).isEqualTo(broker.get("pair_id"));
        assertThat(ofSource(links, text(waiting))).containsEntry("info_hash", infoHash.toHex());

        Outcome table = discloseInAProcess(relay);
        assertThat(table.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(table.out())
            .contains(": 4 links open: 2 of pairs, 1 waiting, 1 others\n")
            .contains(infoHash.toHex(), text(silent), text(pair.broker()));
        assertThat(table.out().lines()).allMatch(line -> line.length() <= 80);
        assertThat(disclose(relay, "--json").out().lines())
            .filteredOn(line -> line.contains("pair_id"))
            .hasSize(4)
            .anyMatch(line -> line.contains(infoHash.toHex()));
      }
      Patience.until(
          PATIENCE, "no link is open", () -> !body(relay, "/disclose").contains("pair_id"));
      // The `beacon disclose` of 0.8.0 accepts nothing else.
      assertThat(body(relay, "/disclose"))
          .matches("\\{\"at\":\"[^\"]*\",\"links\":\\[\n],\"unwritten_records\":0}\n");
      assertThat(disclose(relay).out()).contains(": 0 links open: ");
    }
  }

  private String body(RelayJar relay, String path) {
    try {
      return get(relay, path).body();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static String text(TestLink link) throws IOException {
    return Addresses.format(link.source());
  }

  private static Map<String, String> ofSource(List<Map<String, String>> links, String source) {
    return links.stream().filter(link -> source.equals(link.get("source"))).findAny().orElseThrow();
  }

  /// Nothing is written until the FIFO has a reader.
  @Test
  void disclosesTheNumberOfUnwrittenRecords() throws Exception {
    Path log = folder.resolve("fifo");
    Programs.run(folder, Tools.find("mkfifo"), "-m", "600", log.toString());
    try (RelayJar relay = relay("--connection-log", log.toString())) {
      assertThat(disclose(relay).out()).contains(" in the byte rates of their bridge CA.\n");
      TestPair.open(relay.address()).close();
      awaitUnwritten(relay, 2);
      assertThat(disclose(relay).out())
          .contains(": 0 links open: ")
          .contains("\nIt also has 2 records of closed links, not yet written");
      try (BufferedReader reader = Files.newBufferedReader(log)) {
        assertThat(reader.readLine()).contains("\"pair_id\"");
        assertThat(reader.readLine()).contains("\"pair_id\"");
        awaitUnwritten(relay, 0);
      }
    }
  }

  private void awaitUnwritten(RelayJar relay, int records) {
    Patience.until(
        PATIENCE,
        records + " records are not written",
        () ->
            body(relay, "/disclose")
                .endsWith("\n],\"unwritten_records\":%d}\n".formatted(records)));
  }

  @Test
  void explainsItsConfiguration() throws Exception {
    Outcome outcome = disclose(idle, "--explain");
    assertThat(outcome.err()).isEmpty();
    assertThat(outcome.out())
        .contains(
            "| source and destination IP address and port | TCP socket metadata | while a link")
        .contains("Links are not logged")
        .contains("never enters the memory of this process")
        .containsPattern("relay binary \\| `[0-9a-f]{64}`");
    String sha256 = idle.readyLine().certificateSha256();
    assertThat(outcome.out()).contains("(self-signed) | `" + sha256 + "` | `openssl s_client");
  }

  @Test
  void explainsItsConnectionLog() throws Exception {
    Path log = Files.createDirectory(folder.resolve("logs")).resolve("log");
    try (RelayJar relay =
        relay(
            "--connection-log=" + log,
            "--log-address=truncated",
            "--log-hash=none",
            "--retention=30d",
            "--data-path=copy")) {
      assertThat(disclose(relay, "--explain").out())
          .contains("in memory | only the network (IPv4 /24, IPv6 /48) | `source` `destination` |")
          .contains("pairing | while a link is open, in memory | no | `role` `info_hash` |")
          .contains("The totals name no team.", "No record gets older than 30d.")
          .contains("This relay runs with `data-path copy`")
          .contains("none: links are plain TCP");
    }
  }

  @Test
  void reportsARefusedConnection() throws Exception {
    // A socket that does not listen refuses connections, and keeps other tests from its port.
    try (Socket holder = new Socket()) {
      holder.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String admin = "127.0.0.1:" + holder.getLocalPort();

      Outcome outcome = Outcome.of("disclose", "--admin", admin);

      assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
      assertThat(outcome.err())
          .startsWith("beacon: cannot reach the admin port at " + admin + ": ");
    }
  }

  @Test
  void reportsAnUnknownHost() {
    Outcome outcome = Outcome.of("disclose", "--admin", TestHostNames.UNKNOWN + ":9443");
    assertThat(outcome.err())
        .startsWith(
            "beacon: cannot reach the admin port at %s:9443: unknown host. "
                .formatted(TestHostNames.UNKNOWN));
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
  }

  /// Linux does not respond to new connections while the accept queue is full.
  @Test
  void reportsATimeout() throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket first = new Socket(listener.getInetAddress(), listener.getLocalPort());
        Socket second = new Socket(listener.getInetAddress(), listener.getLocalPort())) {
      assertThat(List.of(first, second)).allMatch(Socket::isConnected);
      String admin = "127.0.0.1:" + listener.getLocalPort();
      Outcome outcome = Outcome.of("disclose", "--admin", admin);
      assertThat(outcome.err())
          .startsWith(
              "beacon: cannot reach the admin port at %s: no answer in time. ".formatted(admin));
      assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
    }
  }

  @Test
  void reportsThatOutputCannotBeWritten() throws Exception {
    String admin = idle.admin().getAuthority();
    for (String option : List.of("--json", "--explain")) {
      Outcome outcome = Outcome.onFullDisk("disclose", "--admin", admin, option);
      assertThat(outcome.err()).isEqualTo("beacon: standard output: could not be written\n");
      assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILURE);
    }
  }

  @Test
  void reportsAnotherServiceAtThePort() throws Exception {
    try (RelayJar relay = RelayJar.ready(folder)) {
      Outcome outcome = Outcome.of("disclose", "--admin", "127.0.0.1:" + relay.address().getPort());
      assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILURE);
      assertThat(outcome.err()).startsWith("beacon: the admin port at 127.0.0.1:");
    }
  }

  @Test
  void reportsAPortInUse() throws Exception {
    String taken = idle.admin().getAuthority();
    try (RelayJar second = RelayJar.start(folder, "--listen", "127.0.0.1:0", "--admin", taken)) {
      Outcome outcome = second.awaitEnd();
      assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
      assertThat(outcome.err())
          .isEqualToIgnoringNewLines(
              "beacon: cannot listen on %s for the admin port: Address already in use. Choose"
                      .formatted(taken)
                  + " another address with --admin, or --admin off");
      assertThat(outcome.out()).doesNotContain("ready");
    }
  }

  @Test
  @Needs("ss")
  void canBeSwitchedOff() throws Exception {
    try (RelayJar relay = RelayJar.ready(folder, "--admin", "off")) {
      assertThat(relay.readyLine().text()).doesNotContain("admin");
      assertThat(listeningPorts(relay)).containsExactly(relay.address().getPort());
    }
    assertThat(listeningPorts(idle))
        .containsExactlyInAnyOrder(idle.address().getPort(), idle.admin().getPort());
  }

  private List<Integer> listeningPorts(RelayJar relay) throws Exception {
    return Pattern.compile(":(\\d+) .*pid=%d,".formatted(relay.figures().pid()))
        .matcher(Programs.run(folder, "ss", "--listening", "--tcp", "--numeric", "--processes"))
        .results()
        .map(found -> Integer.valueOf(found.group(1)))
        .toList();
  }
}
