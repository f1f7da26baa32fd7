package org.beaconrelay.app.troubleshooting;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.app.terminal.ExitCode.CONFIGURATION;
import static org.beaconrelay.app.terminal.ExitCode.UNAVAILABLE;
import static org.beaconrelay.app.terminal.ExitCode.USAGE;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.beaconrelay.app.commands.prove.PinnedTls;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.CheckResult;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.InvitationFile;
import org.beaconrelay.app.fixtures.LoopbackServer;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.Replicas;
import org.beaconrelay.app.fixtures.Secrets;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.pki.CertificateAuthority;
import org.beaconrelay.base.pki.KeyedCertificate;
import org.beaconrelay.base.pki.Sha256;
import org.beaconrelay.endpoint.dial.DialledLink;
import org.beaconrelay.endpoint.dial.LinkDialler;
import org.beaconrelay.endpoint.dial.Replica;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.net.LinkHandler;
import org.beaconrelay.endpoint.tls.EndToEndTls;
import org.beaconrelay.endpoint.tls.EndpointIdentity;
import org.beaconrelay.endpoint.tls.RelayTrust;
import org.beaconrelay.identity.InvitedBrokers;
import org.beaconrelay.identity.Logins;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.invitation.BrokerMembership;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.BridgeTag;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestCertificates.Issued;
import org.beaconrelay.testing.TestHostNames;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Breaks each hop in turn. Relay, bridge and broker are processes; the check runs in this JVM.
@Tag("slow")
final class CheckIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String PASSWORD = "open-sesame";
  private static final String ESCAPE = "\u001b";
  private static final List<AutoCloseable> STARTED = new ArrayList<>();
  private static final List<String> SECRETS = new ArrayList<>(List.of(PASSWORD, "PRIVATE KEY"));

  @TempDir private static Path folder;
  private static RelayJar relay;
  private static Issued vaultCertificate;
  private static LoopbackServer vault;
  private static LoopbackServer plain;

  /// Reusable, and only for the service `vault`.
  private static String invitation;

  @BeforeAll
  static void start() throws Exception {
    relay = closing(RelayJar.readyWithTls(folder));
    Issued ca = TestCertificates.ca(wanted -> wanted.subject = "CN=store " + ESCAPE + "[2J");
    Files.writeString(folder.resolve("store-ca.pem"), keyed(ca).certificatePem());
    vaultCertificate =
        TestCertificates.leaf(ca, Role.BRIDGE, wanted -> wanted.dnsNames.add("vault.test"));
    vault = closing(LoopbackServer.startTls(vaultCertificate));
    plain =
        closing(
            LoopbackServer.start(
                client -> {
                  send(client, "220 no TLS is spoken here\r\n");
                  client.shutdownOutput();
                  LoopbackServer.READING.serve(client);
                }));
    String services =
        "--service=vault=%s,plain=%s,down=%s".formatted(vault.address(), plain.address(), unused());
    run("bridge", relayOption(), pinOption(), services, identity("bridge")).awaitReady();
    invitation = invite("pods", "--reusable", "--services=vault");
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable started : STARTED) {
      started.close();
    }
  }

  // ---- a path that works

  @Test
  void printsEachHopAndTheRootsOfTrust() throws Exception {
    CheckResult result = check(invitation, "--tls-name=vault.test", storeCa()).assertPasses();

    assertThat(String.join(" ", result.hops("ok")))
        .isEqualTo(
            "configuration certificate name tcp outer-tls proof pairing end-to-end access enrolment"
                + " offer service service-tls");
    assertThat(result.roots("service")).containsExactly(Sha256.hex(vaultCertificate.der()));
    assertThat(result.roots("bridge-ca"))
        .containsExactly(Sha256.hex(Invitation.parse(textOf(invitation)).bridgeCa().getEncoded()));
    assertThat(result.roots("relay")).containsExactly(relay.readyLine().certificateSha256());
    assertThat(result.roots("broker")).hasSize(1);
    assertThat(result.roots("program")).hasSize(1);
  }

  @Test
  void takesTheFileAndVariablesOfABrokerAndBindsNothing() throws Exception {
    Path file =
        Files.write(
            folder.resolve("broker.properties"),
            List.of("listen=%s=vault".formatted(plain.address())));
    Outcome outcome =
        hidingSecrets(
            Outcome.of(
                Map.of("BEACON_INVITE", textOf(invitation)),
                new byte[0],
                "check",
                "--config=" + file,
                "--json"));

    assertThat(CheckResult.of(outcome).assertPasses().hops("ok")).contains("service");
  }

  @Test
  void namesInCertificatesStayTextInTheTerminal() throws Exception {
    Outcome outcome = run("check", invitation, "--tls-name=vault.test").awaitEnd();

    assertThat(hidingSecrets(outcome).exitCode()).as(outcome.out()).isZero();
    assertThat(outcome.out())
        .contains("\\u{1b}[2J")
        .containsPattern("(?m)^warn  service-tls ")
        .containsPattern("(?m)^program +[0-9a-f]{64}$")
        .endsWith(
            "\n"
                + "Callers are served if the broker runs with these options. Not tested: the"
                + " running broker, without --admin.");
  }

  // ---- each hop, broken

  @Test
  void configuration() throws Exception {
    check(invitation, "--relay-tls=maybe").assertFails(CONFIGURATION, "configuration", "relay-tls");
    check(invitation, "--relay=" + textOf(invitation).replace("1_eJ", "1_"))
        .assertFails(CONFIGURATION, "configuration", "looks like a secret");
    check(invitation, "--service=" + plain.address())
        .assertFails(CONFIGURATION, "configuration", "--as broker");
    Outcome misplaced = Outcome.of("check", textOf(invitation).substring(31));
    assertThat(hidingSecrets(misplaced).exitCode()).isEqualTo(USAGE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"pool=4", "buffer-memory=lots", "tls-name=vault.test"})
  void fileWithWhichABrokerDoesNotStart(String line) throws Exception {
    Path file = Files.writeString(folder.resolve("wrong.conf"), line);
    check(invitation, "--config=" + file)
        .assertFails(CONFIGURATION, "configuration", line.substring(0, line.indexOf('=')));
  }

  @Test
  void identityThatCannotBeReadIsNotCalledDamaged() throws Exception {
    Path loop = Files.createDirectory(folder.resolve("loop")).resolve("broker");
    Files.createSymbolicLink(loop, loop);
    assertThat(check(identity("loop")).outcome().out())
        .contains("cannot be read")
        .doesNotContain("Delete");
  }

  @Test
  void serviceCertificatesThatClientsReject() throws Exception {
    Issued ca = TestCertificates.ca(_ -> {});
    Issued expired =
        TestCertificates.ca(wanted -> wanted.notAfter = Instant.now().minusSeconds(60));
    assertRejected(
        ca,
        TestCertificates.leaf(ca, Role.BRIDGE, wanted -> wanted.subject = "CN=a.test"),
        "subjectAltName");
    assertRejected(
        ca,
        TestCertificates.leaf(ca, Role.BROKER, wanted -> wanted.dnsNames.add("a.test")),
        "chain is not valid");
    assertRejected(
        expired,
        TestCertificates.leaf(expired, Role.BRIDGE, wanted -> wanted.dnsNames.add("a.test")),
        "CA is not valid now");
  }

  private static void assertRejected(Issued ca, Issued shown, String why) throws Exception {
    Path trusted = Files.writeString(folder.resolve("trusted.pem"), keyed(ca).certificatePem());
    try (LoopbackServer service = LoopbackServer.startTls(shown)) {
      check(
              relayOption(),
              pinOption(),
              identity("bridge"),
              "--service=" + service.address(),
              "--tls-name=a.test",
              "--tls-ca=" + trusted)
          .assertFails(UNAVAILABLE, "service-tls", why);
    }
  }

  @Test
  void expiredCertificateFile() throws Exception {
    Issued ca = TestCertificates.ca(_ -> {});
    Issued expired =
        TestCertificates.leaf(
            ca, Role.BROKER, wanted -> wanted.notAfter = Instant.now().minusSeconds(60));

    check(ofFiles(ca, expired)).assertFails(CONFIGURATION, "configuration", "expired", "clock");
  }

  @Test
  void name() throws Exception {
    check(invitation, "--relay=%s:443".formatted(TestHostNames.UNKNOWN))
        .assertFails(UNAVAILABLE, "name", "no such host", "--relay");
  }

  @Test
  void proxy() throws Exception {
    check(invitation, proxyOption(unused())).assertFails(UNAVAILABLE, "proxy", "refused");
    check(invitation, proxyAnswering("407 No\r\nProxy-Authenticate: Basic"))
        .assertFails(UNAVAILABLE, "proxy", "rejects this user and password");
    check(invitation, proxyAnswering("502 Bad Gateway"))
        .assertFails(UNAVAILABLE, "tcp", "cannot connect");
    assertThat(check(invitation, proxyAnswering("200 OK")).assertPasses().hops("ok"))
        .contains("proxy", "service");
  }

  @Test
  void tcpAtOneOfTwoRelays() throws Exception {
    CheckResult result =
        check(invitation, "--relay=" + unused(), relayOption())
            .assertFails(UNAVAILABLE, "tcp", "connection refused", "firewall");

    assertThat(result.hops("skip")).startsWith("outer-tls").endsWith("service", "answers");
    assertThat(result.conclusion())
        .matches(
            "Callers are served if .*\\. Degraded: relay [\\d.:]+ \\(tcp\\)\\. Not tested: .*");
    assertThat(check(invitation, "--relay=" + unused()).conclusion())
        .startsWith("Callers are not served with these options. Failed: relay ");
    assertThat(result.hops("ok")).endsWith("service");
  }

  @Test
  void asksTheRunningBrokerAlthoughARelayIsDown() throws Exception {
    String[] options = {
      invitation,
      relayOption(),
      "--relay=" + unused(),
      "--listen=127.0.0.1:0=vault",
      "--admin=" + unused()
    };
    CheckResult beforeStart = check(options);
    assertThat(beforeStart.hops("fail")).containsExactly("tcp", "process");
    assertThat(beforeStart.conclusion())
        .startsWith("Callers may not be served: the path works, but no broker runs");
    try (BeaconProcess broker = run(join(List.of("broker"), options))) {
      broker.awaitReady();
      assertThat(check(options).conclusion())
          .startsWith("Callers are served, as far as tested. Degraded: relay ");
    }
  }

  @Test
  void namesAFirewallThatInspectsTls() throws Exception {
    Issued ca = TestCertificates.ca(wanted -> wanted.subject = "CN=Gatekeeper" + ESCAPE);
    Issued shown = TestCertificates.leaf(ca, Role.BRIDGE, _ -> {});
    SSLContext onward = PinnedTls.trusting(relay.readyLine().certificateSha256());
    try (LoopbackServer firewall =
        LoopbackServer.startTls(
            shown, client -> forwardToRelay(client, onward.getSocketFactory()))) {
      String through = "--relay=" + firewall.address();
      check(invitation, through).assertFails(UNAVAILABLE, "outer-tls", "Gatekeeper", "inspection");
      check(invitation, through, "--relay-ca=" + folder.resolve("store-ca.pem"))
          .assertFails(UNAVAILABLE, "outer-tls", "Gatekeeper", "inspection");
      check(invitation, through, "--relay-pin=" + Sha256.hex(shown.der()))
          .assertFails(UNAVAILABLE, "proof", "PROOF_INVALID", "Gatekeeper", "inspection");
    }
  }

  @Test
  void namesAWebServer() throws Exception {
    LoopbackServer.Handler refusing =
        client -> {
          client.getInputStream().readNBytes(1);
          send(client, "HTTP/1.1 400 Bad Request\r\n\r\n");
          LoopbackServer.READING.serve(client);
        };
    LoopbackServer.Handler onlyHttp =
        client -> {
          SSLSocket tls = (SSLSocket) client;
          SSLParameters parameters = tls.getSSLParameters();
          parameters.setApplicationProtocols(new String[] {"h2"});
          tls.setSSLParameters(parameters);
          LoopbackServer.READING.serve(client);
        };
    String pin = "--relay-pin=" + Sha256.hex(vaultCertificate.der());
    try (LoopbackServer lenient = LoopbackServer.startTls(vaultCertificate, refusing);
        LoopbackServer strict = LoopbackServer.startTls(vaultCertificate, onlyHttp)) {
      check(invitation, "--relay=" + lenient.address(), pin)
          .assertFails(UNAVAILABLE, "proof", "web server", "status 400", "store");
      check(invitation, "--relay=" + strict.address(), pin)
          .assertFails(UNAVAILABLE, "outer-tls", "web server", "forward TCP");
    }
  }

  @Test
  void outerTls() throws Exception {
    check(invitation, "--relay-pin=" + "0".repeat(64))
        .assertFails(
            UNAVAILABLE, "outer-tls", relay.readyLine().certificateSha256(), "--relay-pin");
    check(invitation, "--relay=" + plain.address())
        .assertFails(UNAVAILABLE, "outer-tls", "does not speak TLS");
  }

  @Test
  void warnsOfAPinThatTheNextRenewalBreaks() throws Exception {
    CheckResult result =
        check(
            "--relay=" + vault.address(),
            "--relay-pin=" + Sha256.hex(vaultCertificate.der()),
            identity("new-bridge"),
            "--service=" + plain.address());

    assertThat(result.assertPasses().hops("warn")).containsExactly("outer-tls");
  }

  @Test
  void proof() throws Exception {
    Issued ca = TestCertificates.ca(_ -> {});
    Issued named = TestCertificates.leaf(ca, Role.BROKER, wanted -> wanted.dnsNames.add("a.test"));
    check(ofFiles(ca, named)).assertFails(UNAVAILABLE, "proof", "--show-names on");

    Path others = Files.writeString(folder.resolve("allowed"), "1".repeat(64) + "\n");
    try (RelayJar strict = RelayJar.readyWithTls(folder, "--allow-hash-file=" + others)) {
      check(
              invitation,
              "--relay=127.0.0.1:" + strict.address().getPort(),
              "--relay-pin=" + strict.readyLine().certificateSha256())
          .assertFails(UNAVAILABLE, "proof", "NOT_ALLOWED", "--allow-hash-file");
    }
  }

  @Test
  void pairing() throws Exception {
    Issued ca = TestCertificates.ca(_ -> {});
    Issued broker = TestCertificates.leaf(ca, Role.BROKER, _ -> {});

    check(ofFiles(ca, broker, "--wait-timeout=100ms"))
        .assertFails(UNAVAILABLE, "pairing", "no bridge waits", "same bridge CA");
  }

  /// A bridge that proves its role to the relay, and shows the broker a certificate of another CA.
  @Test
  void endToEnd() throws Exception {
    Issued ca = TestCertificates.ca(_ -> {});
    Issued bridge = TestCertificates.leaf(ca, Role.BRIDGE, _ -> {});
    CertificateAuthority other = CertificateAuthority.create("other", InstantSource.system());
    KeyedCertificate wrong = other.issueBridge(Duration.ofHours(1));
    EndToEndTls tls =
        new EndToEndTls(
            Role.BRIDGE,
            new EndpointIdentity(ca.certificate(), wrong.chain(), wrong.key()),
            InstantSource.system(),
            false,
            false);
    IoLoops loops = IoLoops.start("false-bridge");
    try (DialledLink link =
        new LinkDialler(
                loops,
                new RelayTrust.Pins(Set.of(relay.readyLine().certificateSha256())),
                Role.BRIDGE,
                new EndpointIdentity(ca.certificate(), List.of(bridge.certificate()), bridge.key()))
            .dial(
                new Replica(
                    new HostPort("127.0.0.1", relay.address().getPort()), relay.address(), null))) {
      FutureTask<?> serving =
          new FutureTask<>(
              () -> {
                link.awaitPaired(BridgeTag.NONE, 0, () -> {});
                return link.secure(tls, _ -> new SilentTunnel());
              });
      Thread.ofVirtual().start(serving);

      check(ofFiles(ca, TestCertificates.leaf(ca, Role.BROKER, _ -> {})))
          .assertFails(UNAVAILABLE, "end-to-end", "is not issued by this bridge CA");
    } finally {
      loops.stop();
    }
  }

  @Test
  void access() throws Exception {
    String revoked = invite("revoked", "--reusable");
    assertThat(Outcome.of("revoke", "revoked", identity("bridge")).exitCode()).isZero();

    check(revoked).assertFails(UNAVAILABLE, "access", "it was revoked", "beacon invite");
  }

  @Test
  void offer() throws Exception {
    check(invitation, "--listen=127.0.0.1:0=plain")
        .assertFails(
            UNAVAILABLE, "offer", "wants plain, but the bridge offers vault", "`beacon change`");
  }

  @Test
  void service() throws Exception {
    String all = invite("all", "--reusable");

    CheckResult result = check(all).assertFails(UNAVAILABLE, "service", "--service");
    assertThat(result.hops("ok")).endsWith("offer", "service", "service");
    assertThat(result.conclusion())
        .startsWith("Callers of down are not served with these options, but the others can be. ");
    assertThat(check(all, "--listen=127.0.0.1:0=vault").assertPasses().hops("warn"))
        .contains("service");
  }

  @Test
  void eachOfTwoBridgesWithDifferentServices() throws Exception {
    List<String> both = List.of("bridge", relayOption(), pinOption(), identity("two"));
    run(join(both, "--service=a=" + vault.address())).awaitReady();
    run(join(both, "--service=%s,b=%s".formatted(plain.address(), plain.address()))).awaitReady();
    String pods = inviteAt("two", "pods", "--reusable");

    CheckResult result = check(pods, "--listen=127.0.0.1:0=a,127.0.0.1:0=b").assertPasses();

    assertThat(result.hops("ok")).containsOnlyOnce("proof", "enrolment");
    assertThat(result.objects())
        .filteredOn(line -> "service".equals(line.get("hop")))
        .hasSize(3)
        .allSatisfy(line -> assertThat(line.get("result")).endsWith("beacon-tunnel/3"))
        .allSatisfy(line -> assertThat(line.get("bridge")).matches("[0-9a-f]{8}"));
  }

  @Test
  void someCallersGetTheBridgeWithTheWrongCertificate() throws Exception {
    List<String> both = List.of("bridge", relayOption(), pinOption(), identity("mixed"));
    run(join(both, "--service=a=" + vault.address())).awaitReady();
    run(join(both, "--service=a=" + plain.address())).awaitReady();
    String pods = inviteAt("mixed", "pods", "--reusable");
    assertThat(check(pods, "--tls-name=vault.test", storeCa()).conclusion())
        .startsWith("Some callers may not be served")
        .endsWith("(service-tls a).");
  }

  @Test
  void serviceTls() throws Exception {
    check(invitation, "--tls-name=other.test", storeCa())
        .assertFails(UNAVAILABLE, "service-tls", "other.test", "--tls-name");
    Path otherCa =
        Files.writeString(
            folder.resolve("other-ca.pem"), keyed(TestCertificates.ca(_ -> {})).certificatePem());
    check(invitation, "--tls-name=vault.test", "--tls-ca=" + otherCa)
        .assertFails(UNAVAILABLE, "service-tls", "no known CA", "--tls-ca");
    check(invite("plain", "--reusable", "--services=plain"), "--tls-name=plain=plain.test")
        .assertFails(UNAVAILABLE, "service-tls", "begins with TLS");
  }

  @Test
  void endsWhenItsTimeIsUp() throws Exception {
    try (LoopbackServer silent = LoopbackServer.start(LoopbackServer.READING)) {
      CheckResult result = check(invitation, "--relay=" + silent.address(), "--timeout=1s");

      assertThat(result.hops("fail")).hasSize(1);
      assertThat(result.outcome().out()).contains("Raise --timeout");
      assertThat(result.conclusion()).startsWith("Unknown whether");
    }
  }

  // ---- no effect on brokers

  @Test
  void neverLocksABrokerOut() throws Exception {
    String once = invite("once", "--services=plain");
    Path directory = folder.resolve("once");

    assertThat(check(once, identity("once")).assertPasses().hops("skip"))
        .containsExactly("offer", "service");
    assertThat(directory).doesNotExist();
    assertThat(brokers()).containsPattern("once +invited ");

    InetSocketAddress listening =
        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), StablePorts.next());
    String listen = "--listen=127.0.0.1:%d=plain".formatted(listening.getPort());
    BeaconProcess broker = run("broker", once, identity("once"), listen);
    broker.awaitReady();
    assertThat(greeting(listening)).startsWith("220 ");
    Map<Path, String> kept = contents(directory);

    CheckResult used = check(once).assertPasses();
    assertThat(used.conclusion()).startsWith("Unknown whether");
    assertThat(used.hops("skip")).containsExactly("offer", "service");
    assertThat(used.hops("warn")).containsExactly("access");
    assertThat(used.outcome().out()).contains("locks both out").doesNotContain("Add --identity");
    assertThat(check(once, identity("once")).assertPasses().hops("ok"))
        .contains("service")
        .doesNotContain("enrolment");
    assertThat(check(identity("once")).assertPasses().hops("skip")).containsOnly("answers");

    assertThat(contents(directory)).isEqualTo(kept);
    assertThat(brokers()).containsPattern("once +enrolled ");
    assertThat(greeting(listening)).startsWith("220 ");
  }

  @Test
  void enrolsOnlyInMemory() throws Exception {
    assertThat(check(invitation, identity("pod")).assertPasses().hops("ok")).contains("enrolment");
    assertThat(folder.resolve("pod")).doesNotExist();
  }

  @Test
  void doesNotRenewAnExpiredCertificate() throws Exception {
    Path directory = folder.resolve("expired");
    Invitation once = Invitation.parse(textOf(invite("expired")));
    InstantSource past = InstantSource.offset(InstantSource.system(), Duration.ofMinutes(-10));
    InvitedBrokers issuer =
        new InvitedBrokers(
            BridgeFolder.open(folder.resolve("bridge"), past),
            Logins.NONE,
            Duration.ofMinutes(1),
            past,
            _ -> {});
    BrokerMembership.open(directory, once, Instant.now())
        .renew(
            (shown, request) -> issuer.certify(shown.certificate(), request.create()).answer(),
            past);
    Map<Path, String> kept = contents(directory);

    CheckResult result =
        check(identity("expired"))
            .assertFails(CONFIGURATION, "certificate", "expired at", "start the broker");
    assertThat(result.hops("ok")).endsWith("access");
    assertThat(contents(directory)).isEqualTo(kept);
  }

  // ---- beside a bridge

  @Test
  void besideABridgeTestsTheRelaysTlsAndTheServices() throws Exception {
    String[] options = {
      relayOption(),
      pinOption(),
      identity("new-bridge"),
      "--service=vault=%s,down=%s".formatted(vault.address(), unused()),
      "--tls-name=vault=vault.test",
      storeCa()
    };
    CheckResult result = check(options).assertFails(UNAVAILABLE, "service", "connection refused");

    assertThat(result.hops("ok"))
        .containsExactly("configuration", "name", "tcp", "outer-tls", "service", "service-tls");
    assertThat(result.hops("skip")).containsExactly("proof", "certificate");
    assertThat(folder.resolve("new-bridge")).doesNotExist();
  }

  @Test
  void besideABridgeAsksTheHealthChecksAndShowsNoQuery() throws Exception {
    try (LoopbackServer healthy = answering(200);
        LoopbackServer sealed = answering(503)) {
      CheckResult result =
          check(
              relayOption(),
              pinOption(),
              identity("bridge"),
              "--service=a=%s,b=%s".formatted(healthy.address(), sealed.address()),
              "--health-check=a=http://" + healthy.address(),
              "--health-check=b=http://%s/?token=hush".formatted(sealed.address()));

      result.assertFails(UNAVAILABLE, "health", "status 503", "--health-check");
      assertThat(result.hops("ok")).endsWith("service", "health", "service");
      assertThat(result.conclusion())
          .startsWith("Callers of b may not be served through this bridge");
      assertThat(result.toString()).doesNotContain("hush");
    }
  }

  @Test
  void aHealthCheckAtAnotherPortIsNoAnswerOfTheService() throws Exception {
    try (LoopbackServer own = answering(200);
        LoopbackServer other = answering(200)) {
      CheckResult result =
          check(
              relayOption(),
              pinOption(),
              identity("bridge"),
              "--service=a=%s,b=%s".formatted(own.address(), other.address()),
              "--health-check=a=http://" + own.address(),
              "--health-check=b=http://" + own.address());

      assertThat(result.conclusion()).contains("Not tested: whether b answers");
    }
  }

  private static LoopbackServer answering(int status) throws IOException {
    byte[] answer =
        "HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n"
            .formatted(status)
            .getBytes(StandardCharsets.US_ASCII);
    return LoopbackServer.start(
        client -> {
          if (client.getInputStream().read() >= 0) {
            client.getOutputStream().write(answer);
            LoopbackServer.READING.serve(client);
          }
        });
  }

  @Test
  void besideABridgeTheDefaultServiceIsCalledByItsPort() throws Exception {
    CheckResult result =
        check(
            relayOption(),
            pinOption(),
            identity("bridge"),
            "--service=%s,plain=%s".formatted(vault.address(), plain.address()),
            "--tls-name=%d=vault.test".formatted(vault.listener().getLocalPort()),
            storeCa());

    assertThat(result.assertPasses().hops("ok")).endsWith("service", "service-tls", "service");
  }

  @Test
  void besideABridgeSendsTheProxyHeaderInFrontOfTls() throws Exception {
    String header = "PROXY UNKNOWN\r\n";
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    try (LoopbackServer service =
        LoopbackServer.start(
            client -> {
              received.add(
                  new String(client.getInputStream().readNBytes(header.length()), US_ASCII));
              client.shutdownOutput();
            })) {
      CheckResult result =
          check(
              relayOption(),
              pinOption(),
              identity("bridge"),
              "--service=" + service.address(),
              "--send-proxy=v1",
              "--tls-name=vault.test",
              "--caller-addresses=10.0.0.0/8");
      assertThat(result.hops("ok")).contains("service");
      Patience.until(PATIENCE, "the connection has ended", () -> !received.isEmpty());
      assertThat(received).containsExactly(header);
    }
  }

  @Test
  void besideABridgeLeavesNoFailureAtTheRelay() throws Exception {
    try (RelayJar own = RelayJar.readyWithTls(folder, "--admin", "127.0.0.1:0")) {
      CheckResult result =
          check(
              "--relay=127.0.0.1:" + own.address().getPort(),
              "--relay-pin=" + own.readyLine().certificateSha256(),
              identity("bridge"),
              "--service=" + plain.address());
      assertThat(result.assertPasses().hops("ok")).contains("proof");
      Patience.until(
          PATIENCE,
          "the link is withdrawn",
          () -> Replicas.metric(own, "beacon_links_closed_total{reason=\"withdrawn\"}") == 1);
    }
  }

  @Test
  void besideABridgeAnnouncesNothingThatABrokerCouldMeet() throws Exception {
    BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
    try (LoopbackServer plainRelay =
        LoopbackServer.start(
            client -> received.add(client.getInputStream().readNBytes(Announce.LENGTH)))) {
      check(
              "--relay=" + plainRelay.address(),
              "--relay-tls=off",
              identity("bridge"),
              "--service=" + plain.address())
          .assertFails(UNAVAILABLE, "proof", "leads to a relay");
      InfoHash hash = InfoHash.of(Invitation.parse(textOf(invitation)).bridgeCa());
      assertThat(received)
          .containsExactly(new Announce(Role.BROKER, true, hash, 0).toBytes(BridgeTag.LIST));
    }
  }

  // ---- commands

  private static CheckResult check(String... options) throws IOException {
    return CheckResult.of(hidingSecrets(Outcome.of(join(List.of("check", "--json"), options))));
  }

  private static Outcome hidingSecrets(Outcome outcome) {
    Secrets.assertHidden(outcome.out() + outcome.err(), SECRETS);
    assertThat(outcome.out() + outcome.err()).doesNotContain(ESCAPE);
    return outcome;
  }

  private static String[] join(List<String> first, String... rest) {
    return Stream.concat(first.stream(), Stream.of(rest)).toArray(String[]::new);
  }

  private static BeaconProcess run(String... arguments) throws IOException {
    return closing(BeaconProcess.start(List.of(), folder, List.of(arguments)));
  }

  private static <T extends AutoCloseable> T closing(T started) {
    STARTED.add(started);
    return started;
  }

  /// @return the option `--invite`
  private static String invite(String... arguments) {
    return inviteAt("bridge", arguments);
  }

  private static String inviteAt(String bridge, String... arguments) {
    Outcome outcome = Outcome.of(join(List.of("invite", identity(bridge)), arguments));
    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    SECRETS.add(outcome.out().strip());
    return "--invite=" + InvitationFile.of(folder, outcome.out());
  }

  private static String textOf(String option) throws IOException {
    return Files.readString(Path.of(option.substring("--invite=@".length()))).strip();
  }

  private static String brokers() {
    return Outcome.of("brokers", identity("bridge")).out();
  }

  // ---- options

  private static String identity(String name) {
    return "--identity=" + folder.resolve(name);
  }

  private static String relayOption() {
    return "--relay=127.0.0.1:" + relay.address().getPort();
  }

  private static String pinOption() {
    return "--relay-pin=" + relay.readyLine().certificateSha256();
  }

  private static String storeCa() {
    return "--tls-ca=" + folder.resolve("store-ca.pem");
  }

  private static String unused() {
    return "127.0.0.1:" + StablePorts.next();
  }

  private static KeyedCertificate keyed(Issued issued) {
    return new KeyedCertificate(issued.key(), List.of(issued.certificate()));
  }

  /// The options of a broker with certificate files.
  private static String[] ofFiles(Issued ca, Issued broker, String... further) throws IOException {
    EndpointFiles files = new EndpointFiles(Files.createTempDirectory(folder, "files"));
    Files.writeString(files.folder().resolve("ca.pem"), keyed(ca).certificatePem());
    files.write("broker", keyed(broker));
    List<String> options = new ArrayList<>(files.options("broker"));
    options.addAll(List.of(relayOption(), pinOption()));
    return join(options, further);
  }

  private static String proxyOption(String address) throws IOException {
    String login = "user:" + PASSWORD;
    SECRETS.add(Base64.getEncoder().encodeToString(login.getBytes(US_ASCII)));
    Path config = Files.createTempFile(folder, "proxy", ".conf");
    return "--config=" + Files.writeString(config, "proxy=http://%s@%s".formatted(login, address));
  }

  /// Starts a proxy that leads to the relay if its status is 200.
  private static String proxyAnswering(String status) throws IOException {
    LoopbackServer proxy =
        LoopbackServer.start(
            client -> {
              skipRequest(client.getInputStream());
              send(client, "HTTP/1.1 %s\r\n\r\n".formatted(status));
              if (status.startsWith("200")) {
                forwardToRelay(client, SocketFactory.getDefault());
              }
            });
    return proxyOption(closing(proxy).address());
  }

  // ---- sockets and files

  private static void skipRequest(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    for (int next = 0; next >= 0 && head.indexOf("\r\n\r\n") < 0; ) {
      next = in.read();
      head.append((char) next);
    }
  }

  private static void forwardToRelay(Socket client, SocketFactory sockets) throws IOException {
    try (Socket onward =
        sockets.createSocket(relay.address().getAddress(), relay.address().getPort())) {
      Thread.ofVirtual()
          .start(
              new FutureTask<>(() -> onward.getInputStream().transferTo(client.getOutputStream())));
      client.getInputStream().transferTo(onward.getOutputStream());
    }
  }

  private static void send(Socket client, String text) throws IOException {
    client.getOutputStream().write(text.getBytes(US_ASCII));
  }

  private static String greeting(InetSocketAddress broker) throws IOException {
    try (Socket caller = new Socket(broker.getAddress(), broker.getPort())) {
      caller.setSoTimeout((int) PATIENCE.toMillis());
      return new String(caller.getInputStream().readAllBytes(), US_ASCII);
    }
  }

  private static Map<Path, String> contents(Path directory) throws IOException {
    Map<Path, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        contents.put(file, Files.getLastModifiedTime(file) + Sha256.hex(Files.readAllBytes(file)));
      }
    }
    return contents;
  }

  private static final class SilentTunnel implements LinkHandler {
    @Override
    public void onReceived(ByteBuf data) {
      data.release();
    }

    @Override
    public void onInputEnd() {}

    @Override
    public void onFailure(Throwable problem) {}
  }
}
