package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.transport.TlsServer;
import org.beaconrelay.testing.CapturedLog;
import org.beaconrelay.testing.Seeded;
import org.beaconrelay.testing.TestProver;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Hostile clients send records inside outer TLS that no honest endpoint sends. None of them
/// receives a byte of another link, and honest pairs are not affected.
/// `-Dbeacon.hostile.rounds=100` runs a hundred times as many rounds.
@ExtendWith(Seeded.class)
@Timeout(value = 1, unit = TimeUnit.DAYS) // each read has a timeout
@Tag("slow")
final class HostileTlsIT {
  private static final int ROUNDS = Integer.getInteger("beacon.hostile.rounds", 1);

  /// The number of links that send concurrently.
  private static final int CONCURRENT_LINKS = 100;

  /// How long the links stay open after the disturbance.
  private static final int PAUSE_MS = 50;

  /// Enough to detect reliably that two threads share buffers.
  private static final int SECOND_HELLOS = 500;

  private static TlsServer identity;

  @BeforeAll
  static void makeIdentity() throws Exception {
    identity = TestIdentity.make("relay");
  }

  private static TestRelay start(int eventLoops, boolean requireProof) throws Exception {
    return TestRelay.start(
        settings -> {
          settings.outerTls = () -> identity;
          settings.eventLoops = eventLoops;
          settings.requireProof = requireProof;
          settings.handshakeTimeout = Duration.ofSeconds(30);
          settings.maxWait = Duration.ofSeconds(30);
          settings.idleTimeout = Duration.ofSeconds(30);
        });
  }

  @ParameterizedTest
  @CsvSource({"2,false", "2,true", "4,false"})
  void keepsTheBytesOfLinksApart(int eventLoops, boolean requireProof, Random random)
      throws Exception {
    List<Disturbance> disturbances = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      disturbances.addAll(Disturbance.ofEachType(requireProof, random));
    }
    disturb(eventLoops, requireProof, disturbances, random);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4})
  void keepsTheBytesOfLinksApartDespiteSecondClientHellos(int eventLoops, Random random)
      throws Exception {
    disturb(
        eventLoops,
        false,
        Collections.nCopies(ROUNDS * SECOND_HELLOS, Disturbance.secondHello()),
        random);
  }

  private static void disturb(
      int eventLoops, boolean requireProof, List<Disturbance> disturbances, Random random)
      throws Exception {
    List<TestProver> provers = new ArrayList<>();
    for (int i = 0; requireProof && i < CONCURRENT_LINKS; i++) {
      provers.add(TestProver.create());
    }
    try (CapturedLog netty = new CapturedLog("io.netty");
        TestRelay relay = start(eventLoops, requireProof);
        ExecutorService threads = Executors.newCachedThreadPool();
        AutoCloseable _ = threads::shutdownNow) {
      HonestPairs honest = new HonestPairs(relay.address(), requireProof, threads);
      for (int from = 0; from < disturbances.size(); from += CONCURRENT_LINKS) {
        int to = Math.min(from + CONCURRENT_LINKS, disturbances.size());
        disturb(relay, provers, disturbances.subList(from, to), random);
      }
      assertThat(honest.stop()).as("messages of honest pairs").allMatch(count -> count > 0);
      assertThat(relay.relay().count(Counter.BUGS)).as("bugs").isZero();
      assertThat(netty.exceptions()).as("exceptions on event loops").isEmpty();
    }
  }

  /// Sends all disturbances at the same time, to keep all shards busy.
  private static void disturb(
      TestRelay relay, List<TestProver> provers, List<Disturbance> disturbances, Random random)
      throws Exception {
    List<HostileAttempt> attempts = new ArrayList<>();
    try {
      for (Disturbance disturbance : disturbances) {
        TestProver prover = provers.isEmpty() ? null : provers.get(attempts.size());
        HostileAttempt attempt = new HostileAttempt(relay.address(), prover, disturbance);
        attempts.add(attempt);
        attempt.prepare(random);
      }
      attempts.forEach(HostileAttempt::disturb);
      Thread.sleep(PAUSE_MS);
      attempts.forEach(HostileAttempt::halfClose);
      for (HostileAttempt attempt : attempts) {
        attempt.awaitEnd();
      }
    } finally {
      for (HostileAttempt attempt : attempts) {
        attempt.close();
      }
    }
  }
}
