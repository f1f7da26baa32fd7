package org.beaconrelay.app.commands.relay;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.fixtures.BeaconProcess;
import org.beaconrelay.app.fixtures.EndpointFiles;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.app.fixtures.ReplicaSpy;
import org.beaconrelay.app.fixtures.Replicas;
import org.beaconrelay.app.fixtures.Stalls;
import org.beaconrelay.app.fixtures.SteadyRequests;
import org.beaconrelay.app.fixtures.TestPki;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.Seeded;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Three relay processes that act as one. Each test leaves all three running.
@ExtendWith({Seeded.class, Stalls.class})
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
final class ReplicasIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /// `-Dbeacon.pairs=10000` for a long run.
  private static final int PAIRS = Integer.getInteger("beacon.pairs", 500);

  @TempDir private static Path folder;

  private static Replicas replicas;

  @BeforeAll
  static void start() throws Exception {
    replicas = Replicas.start(folder, 3, "--drain-timeout", "7s");
  }

  @BeforeEach
  void awaitJoined() {
    replicas.awaitJoined();
  }

  @AfterAll
  static void stop() {
    replicas.close();
  }

  /// A pair of a bridge at one replica and a broker at another.
  private static TestPair pair(int bridgeAt, int brokerAt) throws IOException {
    InfoHash infoHash = InfoHashes.random();
    TestLink bridge = TestLink.announce(replicas.address(bridgeAt), Role.BRIDGE, infoHash);
    bridge.awaitWaiting();
    TestLink broker = TestLink.announce(replicas.address(brokerAt), Role.BROKER, infoHash);
    long pairId = broker.awaitPaired();
    assertThat(bridge.awaitPaired()).isEqualTo(pairId);
    return new TestPair(bridge, broker, infoHash, pairId);
  }

  @Test
  void pairsBridgesOfOneWithBrokersOfAnother(Random random) throws Exception {
    byte[] large = new byte[3_000_000];
    random.nextBytes(large);
    for (int i = 0; i < 30; i++) {
      try (TestPair pair = pair(0, 1)) {
        pair.exchange();
        if (i == 0) {
          Thread sender = Thread.ofVirtual().start(() -> send(pair.broker(), large));
          assertThat(pair.bridge().receive(large.length)).isEqualTo(large);
          sender.join();
        }
        if (i % 2 == 0) {
          pair.broker().halfClose();
          assertThat(pair.bridge().isAtEnd()).isTrue();
          pair.bridge().send(new byte[] {4});
          pair.bridge().halfClose();
          assertThat(pair.broker().receive(1)).containsExactly(4);
          assertThat(pair.broker().isAtEnd()).isTrue();
        } else {
          pair.bridge().reset();
          assertThat(pair.broker().isReset()).isTrue();
        }
      }
    }
  }

  private static void send(TestLink link, byte[] bytes) {
    try {
      link.send(bytes);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void pairsLinksThatArriveAtTheSameTime(Random random) throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
      List<Future<?>> endpoints = new ArrayList<>();
      for (int i = 0; i < PAIRS; i++) {
        InfoHash infoHash = InfoHashes.random();
        for (Role role : Role.values()) {
          int at = random.nextInt(replicas.count());
          endpoints.add(
              threads.submit(
                  () -> {
                    try (TestLink link = TestLink.announce(replicas.address(at), role, infoHash)) {
                      link.awaitPaired();
                      link.send(new byte[] {7});
                      assertThat(link.receive(1)).containsExactly(7);
                    }
                    return null;
                  }));
        }
      }
      for (Future<?> endpoint : endpoints) {
        endpoint.get();
      }
    }
  }

  @Test
  void losesOnlyTheLinksOfAKilledReplica() throws Exception {
    try (TestPair unaffected = pair(0, 1);
        TestPair lostBridge = pair(2, 0);
        TestPair lostBroker = pair(1, 2)) {
      replicas.get(2).kill();
      assertThat(hasEnded(lostBridge.broker())).isTrue();
      assertThat(hasEnded(lostBroker.bridge())).isTrue();
      unaffected.exchange();
      Replicas.awaitMembers(replicas.get(0), 2);
      assertThat(Replicas.metric(replicas.get(0), "beacon_replicas_absent")).isEqualTo(1);
      assertThat(Outcome.of("status", "--admin=" + replicas.get(0).admin().getAuthority()).out())
          .contains("no connection to replica " + Replicas.clusterAddress(2).getHostString());
      pair(0, 1).close();
      InfoHash infoHash = InfoHashes.random();
      try (TestLink bridge = TestLink.announce(replicas.address(0), Role.BRIDGE, infoHash)) {
        bridge.awaitWaiting();
        replicas.restart(2);
        try (TestLink broker = TestLink.announce(replicas.address(2), Role.BROKER, infoHash)) {
          assertThat(bridge.awaitPaired()).isEqualTo(broker.awaitPaired());
        }
      }
      unaffected.exchange();
    }
  }

  /// The kernel closes the connections of a killed process with a FIN, or with a reset if there are
  /// unread bytes.
  private static boolean hasEnded(TestLink link) throws IOException {
    try {
      return link.isAtEnd();
    } catch (SocketException _) {
      return true;
    }
  }

  @Test
  void missesNoReplicaWhileAllRun() {
    Patience.until(
        PATIENCE,
        "no replica is absent",
        () -> Replicas.metric(replicas.get(0), "beacon_replicas_absent") == 0);
  }

  @Test
  void continuesWhileAReplicaHangs() throws Exception {
    InfoHash infoHash = InfoHashes.random();
    try (TestLink older = TestLink.announce(replicas.address(0), Role.BRIDGE, infoHash);
        TestLink hanging = TestLink.announce(replicas.address(2), Role.BRIDGE, infoHash)) {
      older.awaitWaiting();
      hanging.awaitWaiting();
      replicas.get(2).signal("STOP");
      for (int i = 0; i < 50; i++) {
        pair(i % 2, 1 - i % 2).close();
      }
      try (TestLink broker = TestLink.announce(replicas.address(1), Role.BROKER, infoHash)) {
        assertThat(older.awaitPaired()).isEqualTo(broker.awaitPaired());
      }
      Replicas.awaitMembers(replicas.get(0), 2);
      Replicas.awaitMembers(replicas.get(1), 2);
      replicas.get(2).signal("CONT");
      replicas.awaitJoined();
      try (TestLink broker = TestLink.announce(replicas.address(0), Role.BROKER, infoHash)) {
        assertThat(hanging.awaitPaired()).isEqualTo(broker.awaitPaired());
      }
    }
  }

  /// docs/trust-model.md, "Between replicas".
  @Test
  @Needs("openssl")
  void tellsOtherReplicasInfoHashesButNoAddress() throws Exception {
    InfoHash infoHash = InfoHashes.random();
    byte[] wanted = new byte[InfoHash.LENGTH];
    infoHash.write(wanted, 0);
    try (TestLink early = TestLink.announce(replicas.address(0), Role.BRIDGE, infoHash)) {
      early.awaitWaiting();
      InfoHash laterHash = InfoHashes.random();
      byte[] later = new byte[InfoHash.LENGTH];
      laterHash.write(later, 0);
      try (ReplicaSpy spy = ReplicaSpy.join(folder, Replicas.clusterAddress(0))) {
        Patience.until(PATIENCE, "it receives the earlier info_hash", () -> spy.hasHeard(wanted));
        try (TestLink bridge = TestLink.announce(replicas.address(0), Role.BRIDGE, laterHash)) {
          Patience.until(PATIENCE, "it receives the later info_hash", () -> spy.hasHeard(later));
          for (TestLink link : List.of(early, bridge)) {
            InetAddress source = link.source().getAddress();
            assertThat(spy.hasHeard(source.getAddress())).isFalse();
            assertThat(spy.hasHeard(source.getHostAddress().getBytes(US_ASCII))).isFalse();
          }
        }
      }
    }
  }

  /// The replicas share one file of CAs, so each loses the others.
  @Test
  void disconnectsReplicasWhoseCaIsRemoved() throws Exception {
    Path authorities = folder.resolve("ca.pem");
    String before = Files.readString(authorities);
    Path other = TestPki.create(Files.createDirectory(folder.resolve("other"))).directory();
    try (TestPair pair = pair(0, 1)) {
      Files.writeString(authorities, Files.readString(other.resolve("ca.pem")));
      for (int i = 0; i < replicas.count(); i++) {
        replicas.get(i).hangUp();
      }
      Replicas.awaitMembers(replicas.get(0), 1);
      pair.exchange();
    } finally {
      Files.writeString(authorities, before);
      for (int i = 0; i < replicas.count(); i++) {
        replicas.get(i).hangUp();
      }
    }
  }

  @Test
  void keepsStrangersOut() throws Exception {
    int strangers = 200;
    double before = strangersOf(replicas.get(0));
    List<Socket> open = new ArrayList<>();
    try {
      for (int i = 0; i < strangers; i++) {
        Socket stranger = new Socket();
        stranger.connect(Replicas.clusterAddress(0));
        open.add(stranger);
        if (i % 3 == 0) {
          stranger.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
        } else if (i % 3 == 1) {
          stranger.close();
        }
      }
      pair(1, 0).close();
      replicas.restart(1);
      replicas.awaitJoined();
      Patience.until(
          PATIENCE,
          "all strangers are counted",
          () -> strangersOf(replicas.get(0)) >= before + strangers);
    } finally {
      for (Socket stranger : open) {
        stranger.close();
      }
    }
  }

  private static double strangersOf(RelayJar relay) {
    return Replicas.metric(relay, "beacon_replica_strangers_total{port=\"cluster\"}");
  }

  /// As behind a load balancer, the bridge does not know all replicas that the broker uses.
  @Test
  @Tag("system")
  void noRequestFailsWhileAllRestart() throws Exception {
    Path own = Files.createDirectories(folder.resolve("endpoints"));
    EndpointFiles files = EndpointFiles.make(own);
    try (SteadyRequests requests = SteadyRequests.open();
        BeaconProcess bridge =
            endpoint(files, "bridge", List.of(0, 1), "--service", requests.service());
        BeaconProcess broker =
            endpoint(files, "broker", List.of(2, 1), "--listen", "127.0.0.1:0")) {
      bridge.awaitReady();
      broker.awaitReady();
      requests.startThrough(broker.readyLine().address());
      requests.awaitAnswers(100);
      for (int i = 0; i < replicas.count(); i++) {
        replicas.get(i).terminate();
        assertThat(replicas.get(i).awaitEnd().exitCode()).isEqualTo(ExitCode.OK);
        replicas.restart(i);
        replicas.awaitJoined();
        requests.awaitAnswers(100);
      }
      requests.assertNoneFailed(bridge, broker);
    }
  }

  private static BeaconProcess endpoint(
      EndpointFiles files, String role, List<Integer> known, String option, String value)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of(role, option, value, "--relay-tls", "off"));
    for (int index : known) {
      arguments.addAll(List.of("--relay", "127.0.0.1:" + replicas.address(index).getPort()));
    }
    arguments.addAll(files.options(role));
    return BeaconProcess.start(List.of(), files.folder(), arguments);
  }
}
