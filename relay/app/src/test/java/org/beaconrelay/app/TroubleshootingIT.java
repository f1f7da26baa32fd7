package org.beaconrelay.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.app.FaultySite.BRIDGE;
import static org.beaconrelay.app.FaultySite.BROKER;
import static org.beaconrelay.app.FaultySite.RELAY;
import static org.beaconrelay.app.FaultySite.clockAhead;
import static org.beaconrelay.app.FaultySite.unusedAddress;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.beaconrelay.app.store.StandInStore;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Breaks a running deployment in each way of the first table of docs/troubleshooting.md, and
/// repairs it as the check says.
@Needs("faketime")
final class TroubleshootingIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /// More than the week for which a certificate lasts.
  private static final Duration TOO_LATE = Duration.ofDays(8);

  @TempDir private static Path folder;
  private static FaultySite site;

  /// How the check is started. A fault of the broker's host affects it too.
  private static List<String> launcher = List.of();

  private static List<String> checkOptions = List.of();

  interface Step {
    void run() throws Exception;
  }

  /// @param row how its row of the table begins
  /// @param beside the parts beside which the check has to fail
  /// @param remedy a part of the line or its advice
  record Fault(
      String row, String hop, List<String> beside, String remedy, Step cause, Step repair) {
    @Override
    public String toString() {
      return "%s at %s beside %s".formatted(row, hop, beside);
    }
  }

  @BeforeAll
  static void start() throws Exception {
    site = new FaultySite(folder);
  }

  @AfterAll
  static void stop() throws Exception {
    site.close();
  }

  /// An option in the file of a part, whose process has not read it yet.
  private static Fault option(
      String row, String hop, String part, String key, String value, String remedy) {
    return new Fault(
        row,
        hop,
        List.of(part),
        remedy,
        () -> site.set(part, key, value),
        () -> site.reset(part, key));
  }

  /// The same with a restart.
  private static Step applying(String part, String key, String value) {
    return () -> {
      site.set(part, key, value);
      site.restart(part);
    };
  }

  private static Step undoing(String part, String key) {
    return () -> {
      site.reset(part, key);
      site.restart(part);
    };
  }

  static List<Fault> faults() {
    List<String> broker = List.of(BROKER);
    List<String> bridge = List.of(BRIDGE);
    List<String> both = List.of(BROKER, BRIDGE);
    String way = "`name`, `proxy`, `tcp`";
    String store = "`store`, `list-age`";
    String notAllowed = "`proof`, with NOT_ALLOWED";
    Path empty = folder.resolve("empty");
    return List.of(
        option("`configuration`", "configuration", BROKER, "relay-tls", "maybe", "relay-tls"),
        new Fault(
            "`certificate`",
            "certificate",
            broker,
            "clock",
            () -> launcher = clockAhead(TOO_LATE),
            () -> launcher = List.of()),
        // A label of more than 63 characters cannot be put into a query.
        option(way, "name", BRIDGE, "relay", "a".repeat(64) + ".invalid:443", "DNS"),
        option(way, "proxy", BROKER, "proxy", "http://" + unusedAddress(), "--proxy"),
        new Fault(
            way, "tcp", both, "the relay runs", () -> site.stop(RELAY), () -> site.restart(RELAY)),
        new Fault(
            "`outer-tls`",
            "outer-tls",
            both,
            "--relay-pin",
            () -> {
              site.set(RELAY, "tls-key", folder + "/replicas.key");
              applying(RELAY, "tls-cert", folder + "/replicas.pem").run();
            },
            () -> {
              site.reset(RELAY, "tls-key");
              undoing(RELAY, "tls-cert").run();
            }),
        new Fault(
            notAllowed,
            "proof",
            both,
            "--allow-hash-file",
            () -> applying(RELAY, "allow-hash-file", Files.writeString(empty, "").toString()).run(),
            withEndpoints(undoing(RELAY, "allow-hash-file"))),
        new Fault(
            notAllowed,
            "proof",
            both,
            "--deny-from",
            applying(RELAY, "deny-from", "127.0.0.0/8"),
            withEndpoints(undoing(RELAY, "deny-from"))),
        new Fault(
            "`proof`, with PROOF_INVALID",
            "proof",
            broker,
            "clocks",
            () -> site.start(RELAY, clockAhead(TOO_LATE)).awaitReady(),
            withEndpoints(() -> site.restart(RELAY))),
        new Fault(
            "`proof`, with a limit",
            "proof",
            both,
            "--max-links-per-address",
            applying(RELAY, "max-links-per-address", "1"),
            undoing(RELAY, "max-links-per-address")),
        new Fault(
            "`pairing`",
            "pairing",
            broker,
            "the bridge runs",
            () -> {
              site.stop(BRIDGE);
              checkOptions = List.of("--wait-timeout=200ms");
            },
            () -> {
              site.restart(BRIDGE);
              checkOptions = List.of();
            }),
        new Fault(
            "`end-to-end`",
            "end-to-end",
            broker,
            "clocks",
            () -> {
              applying(RELAY, "require-proof", "off").run();
              site.start(BRIDGE, clockAhead(TOO_LATE)).awaitReady();
            },
            withEndpoints(undoing(RELAY, "require-proof"))),
        new Fault(
            "`access`, `enrolment`",
            "access",
            broker,
            "beacon invite",
            () ->
                FaultySite.succeed("revoke", site.brokerName(), "--wait=0s", site.configOf(BRIDGE)),
            site::inviteBroker),
        option("`offer`", "offer", BROKER, "listen", "127.0.0.1:0=db", "--service"),
        new Fault(
            "`service`",
            "service",
            both,
            "--service",
            applying(BRIDGE, "service", "vault=" + unusedAddress()),
            undoing(BRIDGE, "service")),
        new Fault(
            "`service-tls`",
            "service-tls",
            both,
            "--tls-name",
            () -> checkOptions = List.of("--tls-name=other.test"),
            () -> checkOptions = List.of("--tls-name=vault.test")),
        new Fault(
            "`health`",
            "health",
            both,
            "--health-check",
            () -> site.healthStatus.set(503),
            () -> site.healthStatus.set(200)),
        new Fault(
            store,
            "store",
            bridge,
            "unsealed",
            () -> site.node.role = StandInStore.Role.SEALED,
            () -> site.node.role = StandInStore.Role.ACTIVE),
        // The file is right again, but the process still has the wrong option.
        new Fault(
            "`process`",
            "process",
            broker,
            "restart it",
            () -> {
              site.set(BROKER, "relay", unusedAddress());
              site.start(BROKER, List.of()).awaitErr("no connection");
              site.reset(BROKER, "relay");
              checkOptions = List.of("--timeout=6s");
            },
            () -> {
              site.restart(BROKER);
              checkOptions = List.of();
            }));
  }

  /// After a final rejection, endpoints return within 90 s, or at once after a restart.
  private static Step withEndpoints(Step repair) {
    return () -> {
      repair.run();
      site.restart(BRIDGE);
      site.restart(BROKER);
    };
  }

  @ParameterizedTest
  @MethodSource("faults")
  void theCheckFailsAtTheRightHopUntilTheRepair(Fault fault) throws Exception {
    checkOptions = List.of();
    try {
      fault.cause().run();
      for (String part : fault.beside()) {
        CheckResult broken =
            awaitCheck(part, result -> result.hops("fail").indexOf(fault.hop()) == 0);
        assertThat(broken.outcome().exitCode()).isIn(69, 78);
        Map<String, String> line =
            broken.objects().stream()
                .filter(each -> "fail".equals(each.get("status")))
                .findFirst()
                .orElseThrow();
        assertThat(line.get("result") + " " + line.get("advice")).contains(fault.remedy());
      }
    } finally {
      fault.repair().run();
    }
    for (String part : List.of(BRIDGE, BROKER)) {
      assertThat(awaitCheck(part, result -> result.outcome().exitCode() == 0).hops("ok"))
          .endsWith("process");
    }
  }

  /// The processes need a moment to notice a change.
  private static CheckResult awaitCheck(String part, Predicate<CheckResult> isExpected)
      throws Exception {
    long endNs = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      CheckResult result = site.check(part, launcher, checkOptions);
      if (isExpected.test(result)) {
        return result;
      }
      assertThat(System.nanoTime() - endNs)
          .as("beside the %s: %s", part, result.outcome())
          .isNegative();
      Thread.sleep(Duration.ofMillis(300));
    }
  }

  @Test
  void hasAFaultForEachRowOfThePage() throws Exception {
    assertThat(
            ProjectFiles.table("docs/troubleshooting.md", "## A caller fails").stream()
                .skip(2)
                .map(row -> row.split(" \\| ", 2)[0].substring(2))
                .filter(first -> first.startsWith("`")))
        .containsExactlyElementsOf(faults().stream().map(Fault::row).distinct().toList());
  }
}
