package org.beaconrelay.app.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.InvitationFile;
import org.beaconrelay.app.fixtures.Metrics;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.Processes;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.Secrets;
import org.beaconrelay.app.fixtures.Stalls;
import org.beaconrelay.app.fixtures.SteadyRequests;
import org.beaconrelay.identity.directory.BridgeFolder;
import org.beaconrelay.identity.invitation.Invitation;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Connects two sites with one line, as the README does.
///
/// `-Dbeacon.seconds=600` renews certificates for ten minutes under load, and `-Dbeacon.rounds=100`
/// kills the broker a hundred times.
@Timeout(value = 1, unit = TimeUnit.HOURS)
@ExtendWith(Stalls.class)
@Tag("slow")
final class InvitationIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int SERVICE_USER = 47_110;
  private static final int SECONDS = Integer.getInteger("beacon.seconds", 30);
  private static final int ROUNDS = Integer.getInteger("beacon.rounds", 4);

  @TempDir private Path folder;
  private Processes processes;
  private Processes.Command bridgeCommand;
  private final List<String> invitations = new ArrayList<>();
  private final StringBuilder logs = new StringBuilder();

  private RelayJar relay;
  private SteadyRequests requests;

  @BeforeEach
  void startRelay() throws Exception {
    processes = new Processes(folder);
    relay = processes.startRelay();
    requests = SteadyRequests.open();
    bridgeCommand =
        processes
            .command("bridge", "--service=" + requests.service(), identity("bridge"))
            .through(relay);
  }

  @AfterEach
  void stop() throws IOException {
    processes.close();
    requests.close();
  }

  private String identity(String name) {
    return "--identity=" + folder.resolve(name);
  }

  /// Runs a command on the identity of the bridge.
  private Outcome run(String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add(identity("bridge"));
    try (BeaconProcess command = BeaconProcess.start(List.of(), folder, all)) {
      Outcome outcome = command.awaitEnd();
      logs.append(outcome.err());
      return outcome;
    }
  }

  private String invite(String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of("invite"));
    all.addAll(List.of(arguments));
    Outcome outcome = run(all.toArray(String[]::new));
    assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    invitations.add(outcome.out());
    return outcome.out();
  }

  /// Asks the service something that it answers at once.
  private static String ask(InetSocketAddress broker) {
    return ask(broker, Duration.ZERO);
  }

  /// @param answer when the service answers
  /// @return the answer, or the refusal or reset; a timeout is thrown
  private static String ask(InetSocketAddress broker, Duration answer) {
    try (Socket caller = new Socket(broker.getAddress(), broker.getPort())) {
      long answerMs = Math.min(answer.toMillis(), PATIENCE.toMillis());
      caller.setSoTimeout((int) (PATIENCE.toMillis() + answerMs));
      String request = answer.toMillis() + "\n";
      caller.getOutputStream().write(request.getBytes(java.nio.charset.StandardCharsets.US_ASCII));
      return new String(
          caller.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.US_ASCII);
    } catch (SocketException e) {
      return e.toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Ends all processes.
  private void assertNoSecretIsLogged() throws Exception {
    logs.append(processes.killAndReadAll());
    List<String> secrets = new ArrayList<>(invitations);
    for (String invitation : invitations) {
      byte[] key = Invitation.parse(invitation).key().getEncoded();
      secrets.add(Base64.getEncoder().encodeToString(key));
    }
    Secrets.assertHidden(logs.toString(), secrets);
    assertThat(logs).contains("has a certificate until").doesNotContain("PRIVATE KEY");
  }

  @Test
  void oneLineConnectsTwoSites() throws Exception {
    BeaconProcess bridge = bridgeCommand.startReady();
    String invitation = invite("cluster-eu-1");
    BeaconProcess broker = processes.startBroker(invitation, identity("broker"));
    assertThat(ask(broker.awaitReady().address())).isEqualTo("done");
    bridge.awaitErr("broker cluster-eu-1 has a certificate until ");
    assertThat(run("brokers").out()).containsPattern("cluster-eu-1 +enrolled ");

    broker.kill();
    BeaconProcess again = processes.startBroker(invitation, identity("broker"));
    assertThat(ask(again.awaitReady().address())).isEqualTo("done");

    assertThat(run("revoke", "cluster-eu-1").exitCode()).isZero();
    again.awaitErr("ended a tunnel: the bridge denies access to this broker: it was revoked");
    bridge.awaitErr("the bridge denies access to broker cluster-eu-1: it was revoked");
    assertThat(run("brokers").out()).containsPattern("cluster-eu-1 +revoked ");
    assertNoSecretIsLogged();
  }

  @Test
  void aBrokerGetsALaterServiceOnlyByAChange() throws Exception {
    BeaconProcess bridge = bridgeCommand.startReady();
    Outcome invited = run("invite", "cluster");
    assertThat(invited.err()).containsPattern("cluster may use these services: default:\\d+\\.");
    assertThat(run("invite", "any", "--services=all").err()).contains("may use all services");
    bridge.kill();
    bridge =
        processes
            .command(
                "bridge",
                "--service=" + requests.service(),
                "--service=db=" + requests.service(),
                identity("bridge"))
            .through(relay)
            .startReady();
    InetSocketAddress db =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), StablePorts.next());
    String listen = "--listen=127.0.0.1:%d=db".formatted(db.getPort());
    processes
        .command("broker", "--invite=" + InvitationFile.of(folder, invited.out().strip()), listen)
        .startReady();

    assertThat(ask(db)).isNotEqualTo("done");
    bridge.awaitErr("it may not use the service \"db\"");
    assertThat(run("brokers").out())
        .containsPattern("(?s)any .* all +unknown\n.*cluster .* default:\\d+ ");

    assertThat(run("change", "cluster", "--services=all,db").exitCode()).isOne();
    Outcome wider = run("change", "cluster", "--services=db,mail");
    assertThat(wider.err()).contains("no bridge offers yet", "now use these services: db,mail");
    assertThat(wider.exitCode()).isZero();
    Patience.until(PATIENCE, "the new service", () -> ask(db).equals("done"));

    assertThat(run("change", "cluster", "--services=mail").exitCode()).isZero();
    Patience.until(PATIENCE, "the end of access", () -> !ask(db).equals("done"));
  }

  /// Root works on the identity of a service whose user it is not.
  @Test
  @Needs(value = "setpriv", root = true)
  void rootActsAsTheOwnerOfTheIdentity() throws Exception {
    Path bridge = Files.createDirectory(folder.resolve("bridge"));
    Files.setAttribute(bridge, "unix:uid", SERVICE_USER);
    bridgeCommand.startReady();
    BeaconProcess broker = processes.startBroker(invite("cluster"), identity("broker"));
    assertThat(ask(broker.awaitReady().address())).isEqualTo("done");
    try (Stream<Path> files = Files.walk(bridge)) {
      assertThat(files)
          .allSatisfy(
              file -> assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(SERVICE_USER));
    }

    List<String> withoutRight = List.of("setpriv", "--bounding-set", "-setuid");
    try (BeaconProcess refused =
        BeaconProcess.start(withoutRight, folder, List.of("brokers", identity("bridge")))) {
      assertThat(refused.awaitEnd().err())
          .isEqualTo(
              "beacon: %s: this process cannot act as the owner of the directory, who has the user id %d. Run the command as that user\n"
                  .formatted(bridge, SERVICE_USER));
    }
  }

  /// Such as the directory of a service, which belongs to its user.
  @Test
  @Needs(value = "setpriv", root = true)
  void saysThatTheIdentityMayNotBeRead() throws Exception {
    bridgeCommand.startReady();
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    List<String> somebody = List.of("setpriv", "--reuid=" + SERVICE_USER, "--clear-groups");
    for (String command : List.of("brokers", "invite a", "revoke a")) {
      List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
      arguments.add(identity("bridge"));
      try (BeaconProcess refused = BeaconProcess.start(somebody, folder, arguments)) {
        assertThat(refused.awaitEnd().err())
            .startsWith("beacon: %s: permission denied".formatted(folder.resolve("bridge")));
      }
    }
  }

  @Test
  void anInvitationThatIsUsedTwiceLocksBothOut() throws Exception {
    BeaconProcess bridge = bridgeCommand.startReady();
    String invitation = invite("cluster");
    BeaconProcess first = processes.startBroker(invitation);
    assertThat(ask(first.awaitReady().address())).isEqualTo("done");
    BeaconProcess thief = processes.startBroker(invitation);
    thief.awaitErr("denies access to this broker: its invitation was used with two keys");
    first.awaitErr("denies access to this broker: its invitation was used with two keys");
    bridge.awaitErr("denies access to broker cluster: its invitation was used with two keys");
    assertNoSecretIsLogged();
  }

  @Test
  @Tag("system")
  void aLockedOutBrokerDoesNotBlameTheClocksWhenItsCertificateEnds() throws Exception {
    bridgeCommand.startReady("--certificate-lifetime=10s");
    String invitation = invite("cluster");
    BeaconProcess broker = processes.startBroker(invitation, "--admin=127.0.0.1:0");
    assertThat(ask(broker.awaitReady().address())).isEqualTo("done");
    processes.startBroker(invitation);

    broker.awaitErr("the certificate has expired, so callers fail");
    broker.awaitErr("The certificate of this endpoint has expired");
    assertThat(broker.err()).doesNotContain("clocks");
    assertThat(Outcome.of("status", "--admin=" + broker.readyLine().value("admin")).out())
        .containsPattern("ready +no: the certificate has expired.*used with two keys");
  }

  @Test
  void openConnectionsEndWithAReusableInvitation() throws Exception {
    BeaconProcess bridge = bridgeCommand.startReady();
    BeaconProcess broker = processes.startBroker(invite("pods", "--reusable", "--valid=25s"));
    InetSocketAddress address = broker.awaitReady().address();
    assertThat(ask(address)).isEqualTo("done");
    assertThat(ask(address, Duration.ofHours(1))).endsWith("Connection reset");
    bridge.awaitErr("the bridge denies access to broker pods: its certificate has expired");
    broker.awaitErr("the bridge denies access to this broker: its certificate has expired");
  }

  @Test
  @Tag("system")
  void anExtendedInvitationKeepsOpenConnectionsBeyondItsFirstEnd() throws Exception {
    URI bridgeAdmin = adminOf(bridgeCommand.startReady("--admin=127.0.0.1:0"));
    int validS = 25;
    while (!keepsAConnectionIfExtendedInTime(validS, bridgeAdmin)) {
      validS *= 2; // soon longer than each wait, so a real fault fails the test
    }
    assertNoSecretIsLogged();
  }

  /// @return false if the host was too slow to extend the invitation before its end
  private boolean keepsAConnectionIfExtendedInTime(int validS, URI bridgeAdmin) throws Exception {
    String name = "pods-" + validS;
    String first = invite(name, "--reusable", "--valid=%ds".formatted(validS));
    Instant end = Invitation.parse(first).certificate().getNotAfter().toInstant();
    Path file = Files.writeString(folder.resolve(name), first);
    String metric = "beacon_endpoint_invitation_expiry_timestamp_seconds{broker=\"%s\"}";
    long laterS = end.plus(Duration.ofDays(364)).getEpochSecond();
    BeaconProcess broker = processes.startBroker("@" + file, "--admin=127.0.0.1:0");
    try (Socket open = new Socket()) {
      try {
        // A broker whose invitation ends before its enrolment never gets ready.
        FutureTask<InetSocketAddress> ready = new FutureTask<>(() -> broker.awaitReady().address());
        Thread.ofVirtual().start(ready);
        open.connect(ready.get(validS, TimeUnit.SECONDS), (int) PATIENCE.toMillis());
        Files.writeString(file, "not yet");
        broker.awaitErr("the old invitation stays in use");
        Files.writeString(file, invite(name, "--again", "--valid=365d"));
        Patience.until(
            PATIENCE,
            "the broker uses the new invitation",
            () -> valueOf(adminOf(broker), metric.formatted("")) > laterS);
      } catch (ExecutionException | TimeoutException | AssertionError e) {
        if (Instant.now().isBefore(end)) {
          throw e;
        }
      }
      if (!Instant.now().isBefore(end)) {
        return false;
      }
      // The bridge looks for ended certificates each second.
      Thread.sleep(Duration.between(Instant.now(), end.plusSeconds(3)));
      open.setSoTimeout((int) PATIENCE.toMillis());
      open.getOutputStream().write(new byte[] {'0', '\n'});
      assertThat(open.getInputStream()).hasContent("done");
    }
    assertThat(ask(broker.readyLine().address())).isEqualTo("done");
    assertThat(valueOf(bridgeAdmin, metric.formatted(name)))
        .isEqualTo(valueOf(adminOf(broker), metric.formatted("")));
    return true;
  }

  private static double valueOf(URI admin, String metric) {
    try {
      return Metrics.read(admin).get(metric);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void statusAndMetricsShowABridgeCaThatExpiresWithinWeeks() throws Exception {
    Instant created = Instant.now().minus(Duration.ofDays(3600));
    Instant end = BridgeFolder.openOrCreate(folder.resolve("bridge"), () -> created).caEnd();
    BeaconProcess bridge = bridgeCommand.startReady("--admin=127.0.0.1:0");

    assertThat(Outcome.of("status", "--admin=" + bridge.readyLine().value("admin")).out())
        .containsPattern("problem +the bridge CA expires at " + end);
    assertThat(Outcome.of("status", "--json", "--admin=" + bridge.readyLine().value("admin")).out())
        .containsPattern("\"bridge_ca_expires\": ?\"" + end);
    assertThat(Metrics.read(adminOf(bridge)).get("beacon_bridge_ca_expiry_timestamp_seconds"))
        .isEqualTo((double) end.getEpochSecond());
  }

  private static URI adminOf(BeaconProcess process) {
    return URI.create("http://" + process.readyLine().value("admin"));
  }

  @Test
  @Tag("system")
  void anInvitationThatIsIssuedAgainRevokesNothing() throws Exception {
    bridgeCommand.startReady();
    BeaconProcess first = processes.startBroker(invite("pods", "--reusable"));
    BeaconProcess second = processes.startBroker(invite("pods", "--again"));
    assertThat(ask(second.awaitReady().address())).isEqualTo("done");
    assertThat(ask(first.awaitReady().address())).isEqualTo("done");
  }

  @Test
  @Tag("system")
  void aBrokerCanGoBackToItsEarlierInvitation() throws Exception {
    bridgeCommand.startReady();
    String first = invite("first");
    for (String invitation : List.of(first, invite("second"), first)) {
      BeaconProcess broker = processes.startBroker(invitation, identity("broker"));
      assertThat(ask(broker.awaitReady().address())).isEqualTo("done");
      broker.terminate();
      broker.awaitEnd();
    }
  }

  @Test
  @Tag("system")
  void renewsCertificatesWithoutAFailedRequest() throws Exception {
    bridgeCommand.startReady("--certificate-lifetime=20s");
    BeaconProcess broker = processes.startBroker(invite("cluster"), identity("broker"));
    requests.startThrough(broker.awaitReady().address());
    Thread.sleep(Duration.ofSeconds(SECONDS));
    requests.assertNoneFailed();
  }

  @Test
  @Tag("system")
  void tellsBrokersWhereTheRelayIsNow() throws Exception {
    BeaconProcess bridge = bridgeCommand.startReady("--certificate-lifetime=10s");
    BeaconProcess broker = processes.startBroker(invite("cluster"), identity("broker"));
    InetSocketAddress address = broker.awaitReady().address();
    assertThat(ask(address)).isEqualTo("done");

    try (RelayJar next = RelayJar.readyWithTls(folder)) {
      bridge.terminate();
      bridge.awaitEnd();
      String nextAddress = "127.0.0.1:" + next.address().getPort();
      bridgeCommand.through(next).startReady("--certificate-lifetime=10s");
      // The first certificate can come before the bridge has connected to the next relay.
      broker.awaitErr(
          "are in use: 127.0.0.1:%d,%s".formatted(relay.address().getPort(), nextAddress));
      relay.kill();
      Patience.until(PATIENCE, "the new relay is in use", () -> ask(address).equals("done"));
    }
  }

  @Test
  @Tag("system")
  void continuesWhereverItIsKilled() throws Exception {
    bridgeCommand.startReady("--certificate-lifetime=10s");
    String invitation = invite("cluster");
    Random random = new Random(1);
    for (int round = 0; round < ROUNDS; round++) {
      BeaconProcess broker = processes.startBroker(invitation, identity("broker"));
      Thread.sleep(500 + random.nextInt(2_000));
      broker.kill();
    }
    InetSocketAddress address =
        processes.startBroker(invitation, identity("broker")).awaitReady().address();
    Patience.until(PATIENCE, "the broker is back", () -> ask(address).equals("done"));
  }
}
