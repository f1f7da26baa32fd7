package org.beaconrelay.app.troubleshooting;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.app.fixtures.FaultySite.BRIDGE;
import static org.beaconrelay.app.fixtures.FaultySite.BROKER;
import static org.beaconrelay.app.fixtures.FaultySite.RELAY;
import static org.beaconrelay.app.fixtures.FaultySite.clockAhead;
import static org.beaconrelay.app.fixtures.FaultySite.unusedAddress;
import static org.beaconrelay.base.pki.KeyedCertificate.pemOf;

import java.io.Closeable;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.beaconrelay.app.fixtures.CheckResult;
import org.beaconrelay.app.fixtures.FaultySite;
import org.beaconrelay.app.fixtures.LoopbackServer;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.StandInStore;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestCertificates.Issued;
import org.beaconrelay.testing.TestHostNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Breaks a running deployment in each way of the first table of docs/troubleshooting.md, and
/// repairs it as the check says.
@Needs("faketime")
@Tag("system")
final class TroubleshootingIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /// More than the week for which a certificate lasts.
  private static final Duration TOO_LATE = Duration.ofDays(8);

  private static final List<String> IMPATIENT = List.of("--timeout=4s");

  @TempDir private static Path folder;
  private static FaultySite site;

  /// How the check is started. A fault of the broker's host affects it too.
  private static List<String> launcher = List.of();

  private static List<String> checkOptions = List.of();

  /// The resources that a fault has opened, and its repair closes.
  private static final List<Closeable> sockets = new ArrayList<>();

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

  /// A part is restarted with a wrong option.
  private static Fault option(
      String row, String hop, String part, String key, String value, String remedy) {
    return new Fault(
        row,
        hop,
        List.of(part),
        remedy,
        () -> {
          site.set(part, key, value);
          site.start(part, List.of());
        },
        undoing(part, key));
  }

  /// For an option with which the part still gets ready.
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
    Path foreign = folder.resolve("foreign-hashes");
    return List.of(
        option("`configuration`", "configuration", BROKER, "relay-tls", "maybe", "relay-tls"),
        option(
            "`configuration`",
            "configuration",
            BROKER,
            "relay-ca",
            folder + "/missing",
            "no such file"),
        new Fault(
            "`certificate`",
            "certificate",
            broker,
            "clock",
            () -> launcher = clockAhead(TOO_LATE),
            () -> launcher = List.of()),
        new Fault(
            "`certificate`",
            "certificate",
            bridge,
            "backup",
            TroubleshootingIT::damageIdentity,
            TroubleshootingIT::restoreIdentity),
        option(way, "name", BRIDGE, "relay", TestHostNames.UNKNOWN + ":443", "DNS"),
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
              String pin = FaultySite.succeed("info-hash", folder + "/replicas.pem");
              String pins = site.option(BRIDGE, "relay-pin") + "," + pin;
              applying(BRIDGE, "relay-pin", pins).run();
              applying(BROKER, "relay-pin", pins).run();
            }),
        new Fault(
            "`outer-tls`",
            "outer-tls",
            bridge,
            "intermediate",
            TroubleshootingIT::omitIntermediate,
            TroubleshootingIT::addIntermediate),
        option("`outer-tls`", "outer-tls", BROKER, "relay", site.webServer(), "its port"),
        new Fault(
            notAllowed,
            "proof",
            both,
            "--allow-hash-file",
            () ->
                applying(
                        RELAY,
                        "allow-hash-file",
                        Files.writeString(foreign, "0".repeat(64)).toString())
                    .run(),
            withEndpoints(undoing(RELAY, "allow-hash-file"))),
        new Fault(
            notAllowed,
            "proof",
            both,
            "--deny-from",
            applying(RELAY, "deny-from", "127.0.0.0/8"),
            withEndpoints(undoing(RELAY, "deny-from"))),
        new Fault(
            notAllowed,
            "proof",
            both,
            "--allow-from",
            applying(RELAY, "allow-from", "127.9.0.0/16"),
            withEndpoints(undoing(RELAY, "allow-from"))),
        new Fault(
            "`proof`, with PROOF_INVALID",
            "proof",
            both,
            "clocks",
            () -> {
              site.start(RELAY, clockAhead(TOO_LATE)).awaitReady();
              checkOptions = IMPATIENT;
            },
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
            TroubleshootingIT::revoke,
            site::inviteBroker),
        new Fault(
            "`access`, `enrolment`",
            "access",
            broker,
            "two keys",
            TroubleshootingIT::useInvitationTwice,
            site::inviteBroker),
        new Fault(
            "`access`, `enrolment`",
            "enrolment",
            broker,
            "the role",
            TroubleshootingIT::joinWithoutRole,
            () -> {
              site.store.acceptsPods = true;
              awaitPassing(BROKER);
              site.reset(BROKER, "token-file");
              site.inviteBroker();
            }),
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
            "`service-tls`",
            "service-tls",
            both,
            "expired",
            () -> {
              applying(BRIDGE, "service", "vault=" + site.expiredService.address()).run();
              checkOptions = List.of("--tls-name=vault.test");
            },
            undoing(BRIDGE, "service")),
        option(
            "`health`",
            "health",
            BRIDGE,
            "health-check",
            "vault=http://" + unusedAddress(),
            "--health-check"),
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
        new Fault(
            store,
            "store",
            bridge,
            "token",
            () -> site.file("store-token", StandInStore.EXPIRED_TOKEN),
            () -> site.file("store-token", "token")),
        // Only the check reads a valid token.
        new Fault(
            store,
            "list-age",
            bridge,
            "beacon status",
            () -> {
              site.file("store-token", StandInStore.EXPIRED_TOKEN);
              checkOptions = List.of("--store-token-file=" + site.file("own-token", "token"));
            },
            () -> site.file("store-token", "token")),
        process(BROKER, "may hang", () -> site.freeze(BROKER)),
        process(BROKER, "restart it", earlierOption("relay", unusedAddress(), "no connection")),
        process(
            BROKER,
            "refuses callers",
            earlierOption("listen", "127.0.0.1:0=db", "connected to bridge")),
        process(
            BRIDGE,
            "restart it",
            () -> {
              site.stop(BROKER);
              applying(RELAY, "deny-from", "127.0.0.0/8").run();
              // A further link could be cut before its rejection, and would soon try again.
              site.set(BRIDGE, "pool", "1");
              site.start(BRIDGE, List.of()).awaitErr("NOT_ALLOWED");
              site.reset(BRIDGE, "pool");
              undoing(RELAY, "deny-from").run();
              site.start(BROKER, List.of());
            }),
        new Fault(
            "`answers`",
            "answers",
            both,
            "hangs",
            TroubleshootingIT::callHungService,
            () -> {
              while (!sockets.isEmpty()) {
                sockets.removeLast().close();
              }
              undoing(BRIDGE, "service").run();
            }));
  }

  /// Only the kernel accepts its connections.
  private static void callHungService() throws Exception {
    ServerSocket service = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress());
    sockets.add(service);
    applying(BRIDGE, "service", "vault=127.0.0.1:" + service.getLocalPort()).run();
    site.restart(BROKER).awaitErr("connected to bridge");
    int port = Integer.parseInt(site.option(BROKER, "listen").split("[:=]", -1)[1]);
    Socket caller = new Socket(InetAddress.getLoopbackAddress(), port);
    sockets.add(caller);
    caller.getOutputStream().write('?');
  }

  /// A fault that a restart of the part repairs.
  private static Fault process(String part, String remedy, Step cause) {
    Step impatient =
        () -> {
          cause.run();
          checkOptions = IMPATIENT;
        };
    return new Fault(
        "`process`", "process", List.of(part), remedy, impatient, () -> site.restart(part));
  }

  /// The broker's file is right again, but its process still has the wrong option.
  private static Step earlierOption(String key, String value, String message) {
    return () -> {
      site.set(BROKER, key, value);
      site.start(BROKER, List.of()).awaitErr(message);
      site.reset(BROKER, key);
    };
  }

  /// The bridge moves from the store to a directory, where its CA is then damaged.
  private static void damageIdentity() throws Exception {
    site.remove(RELAY, "allow-hash-file");
    site.restart(RELAY);
    site.remove(BRIDGE, "identity-store");
    site.remove(BRIDGE, "store-token-file");
    applying(BRIDGE, "identity", folder + "/identity").run();
    Files.copy(folder.resolve("identity/bridge-ca.pem"), folder.resolve("backup"));
    site.file("identity/bridge-ca.pem", "damaged");
  }

  private static void restoreIdentity() throws Exception {
    site.file("identity/bridge-ca.pem", Files.readString(folder.resolve("backup")));
    awaitPassing(BRIDGE);
    site.reset(BRIDGE, "identity-store");
    site.reset(BRIDGE, "store-token-file");
    undoing(BRIDGE, "identity").run();
    site.reset(RELAY, "allow-hash-file");
  }

  private static void omitIntermediate() throws Exception {
    Issued intermediate =
        TestCertificates.leaf(
            site.ca,
            Role.BRIDGE,
            wanted -> {
              wanted.subject = "CN=intermediate";
              wanted.certificateAuthority = true;
              wanted.keyUsage = KeyUsage.keyCertSign;
            });
    Issued leaf =
        TestCertificates.leaf(
            intermediate, Role.BRIDGE, wanted -> wanted.dnsNames.add("localhost"));
    site.file("fullchain.pem", pemOf(leaf.certificate()) + pemOf(intermediate.certificate()));
    KeyedCertificate alone = KeyedCertificate.of(leaf.key(), List.of(leaf.certificate()));
    site.set(RELAY, "tls-key", site.file("leaf.key", alone.keyPem()));
    applying(RELAY, "tls-cert", site.file("leaf.pem", alone.certificatePem())).run();
    site.remove(BRIDGE, "relay-pin");
    site.set(BRIDGE, "relay-ca", site.file("root.pem", pemOf(site.ca.certificate())));
    site.set(BRIDGE, "relay", site.option(BRIDGE, "relay").replace("127.0.0.1", "localhost"));
    site.start(BRIDGE, List.of());
  }

  /// Then returns to the pinned certificate, which the broker trusts.
  private static void addIntermediate() throws Exception {
    applying(RELAY, "tls-cert", folder + "/fullchain.pem").run();
    awaitPassing(BRIDGE);
    site.reset(RELAY, "tls-key");
    undoing(RELAY, "tls-cert").run();
    site.reset(BRIDGE, "relay-pin");
    site.reset(BRIDGE, "relay-ca");
    undoing(BRIDGE, "relay").run();
  }

  /// The site restarts a bridge by killing it, so the command cannot tell that those have ended.
  private static void revoke() {
    assertThat(Outcome.of("revoke", site.brokerName(), "--wait=0s", site.configOf(BRIDGE)).err())
        .contains("is revoked in the store");
  }

  private static void useInvitationTwice() throws Exception {
    String identity = site.option(BROKER, "identity");
    site.set(BROKER, "identity", folder + "/twin");
    site.start(BROKER, List.of()).awaitErr("two keys");
    site.set(BROKER, "identity", identity);
    site.start(BROKER, List.of());
  }

  private static void joinWithoutRole() throws Exception {
    String claims =
        "{\"aud\":\"beacon:%s\"}".formatted(Files.readString(folder.resolve("hashes")).strip());
    String token =
        "e30.%s.c2ln"
            .formatted(
                Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(US_ASCII)));
    site.set(BROKER, "token-file", site.file("jwt", token));
    site.remove(BROKER, "identity");
    site.file(
        "invitation",
        FaultySite.succeed(
            "invite", "pods", "--login=pods/broker", "--valid=1d", site.configOf(BRIDGE)));
    site.start(BROKER, List.of());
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
    awaitPassing(BRIDGE);
    awaitPassing(BROKER);
  }

  private static void awaitPassing(String part) throws Exception {
    awaitCheck(
        part, result -> result.outcome().exitCode() == 0 && result.hops("ok").contains("process"));
  }

  @Test
  void aStoreThatHangsIsNotBlamedOnAnotherHop() throws Exception {
    try (LoopbackServer silent = LoopbackServer.start(LoopbackServer.READING)) {
      checkOptions = List.of("--identity-store=http://" + silent.address(), "--timeout=2s");
      awaitCheck(BRIDGE, result -> result.hops("fail").equals(List.of("store")));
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
    List<String> hops = faults().stream().map(Fault::hop).toList();
    for (Fault fault : faults()) {
      assertThat(Pattern.compile("`(.*?)`").matcher(fault.row()).results().map(hop -> hop.group(1)))
          .isSubsetOf(hops);
    }
  }
}
