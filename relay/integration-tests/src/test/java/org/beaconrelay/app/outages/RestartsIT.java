package org.beaconrelay.app.outages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.app.fixtures.Deployment;
import org.beaconrelay.app.fixtures.Deployment.LongRequest;
import org.beaconrelay.app.fixtures.Deployment.Party;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Every process is killed and every host is cut off, again and again, and restored. The next
/// request is answered at the first attempt, requests in progress end, and no connection leaks.
///
/// `-Dbeacon.rounds=200` makes this a soak test of a thousand rounds. The time until each answer is
/// summarized in `target/restarts.txt`.
@Needs(
    value = {"ip", "sysctl", "python3", "curl"},
    root = true)
@Tag("system")
final class RestartsIT {
  private static final int ROUNDS = Integer.getInteger("beacon.rounds", 3);

  /// Many times the expected duration. The report has the measured one.
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(10);

  /// Longer than the relay needs to detect a dead endpoint.
  private static final Duration CUT_OFF_LIMIT = Duration.ofMinutes(3);

  /// After a peak, the broker keeps this many extra tunnels for some minutes. A soak test still
  /// detects a leak in every round.
  private static final int KEPT_TUNNELS = 6;

  /// The relay has two sockets for each.
  private static final int DESCRIPTORS_PER_TUNNEL = 2;

  private static final Path REPORT = Path.of("target", "restarts.txt");

  enum Fault {
    RELAY_KILLED,
    /// The network is cut first, so the relay gets no FIN or reset.
    BRIDGE_KILLED_UNHEARD,
    BROKER_KILLED,
    SERVICE_KILLED,
    NETWORK_CUT
  }

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void theNextRequestIsAnswered(Fault fault) throws Exception {
    List<LongRequest> underWay = new ArrayList<>();
    try (Deployment deployment = Deployment.withoutBridge(folder)) {
      deployment.startBridge("store");
      answerMs(deployment);
      Map<Party, Integer> descriptors = descriptors(deployment);
      long[] answersMs = new long[ROUNDS];
      for (int round = 0; round < ROUNDS; round++) {
        LongRequest request = deployment.startLongRequest();
        underWay.add(request);
        inject(deployment, fault, round);
        answersMs[round] = answerMs(deployment);
        if (fault == Fault.RELAY_KILLED || fault == Fault.NETWORK_CUT) {
          request.awaitMore(request.received(), REQUEST_LIMIT); // it has survived
          request.close();
          underWay.remove(request);
        }
      }
      for (LongRequest request : underWay) {
        request.awaitCutOff(CUT_OFF_LIMIT);
      }
      for (Map.Entry<Party, Integer> before : descriptors.entrySet()) {
        deployment
            .beacon(before.getKey())
            .awaitDescriptors(before.getValue() + KEPT_TUNNELS * DESCRIPTORS_PER_TUNNEL);
      }
      report(fault, answersMs);
    } finally {
      underWay.forEach(LongRequest::close);
    }
  }

  /// Causes a fault, and returns once everything is restored.
  private static void inject(Deployment deployment, Fault fault, int round) throws Exception {
    switch (fault) {
      case RELAY_KILLED -> {
        deployment.kill(Party.RELAY);
        deployment.startRelay();
      }
      case BRIDGE_KILLED_UNHEARD -> {
        deployment.networks().cut("store");
        deployment.kill(Party.BRIDGE);
        deployment.networks().restore("store");
        deployment.startBridge("store");
      }
      case BROKER_KILLED -> {
        deployment.kill(Party.BROKER);
        deployment.startBroker();
      }
      case SERVICE_KILLED -> {
        deployment.kill(Party.SERVICE);
        deployment.startService("store");
      }
      case NETWORK_CUT -> {
        String host = List.of("store", "relay", "cluster").get(round % 3);
        deployment.networks().cut(host);
        Thread.sleep(1000); // TCP loses a few segments
        deployment.networks().restore(host);
      }
    }
  }

  private static long answerMs(Deployment deployment) throws Exception {
    long startNs = System.nanoTime();
    assertThat(deployment.ask(REQUEST_LIMIT)).isEqualTo(Deployment.SECRET);
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
  }

  private static Map<Party, Integer> descriptors(Deployment deployment) {
    Map<Party, Integer> descriptors = new EnumMap<>(Party.class);
    for (Party party : List.of(Party.RELAY, Party.BRIDGE, Party.BROKER)) {
      descriptors.put(party, deployment.beacon(party).figures().openKernelObjects());
    }
    return descriptors;
  }

  private static void report(Fault fault, long[] answersMs) throws IOException {
    Arrays.sort(answersMs);
    String line =
        "%s: %d rounds, next request answered in ms: median %d, p99 %d, max %d%n"
            .formatted(
                fault,
                answersMs.length,
                answersMs[answersMs.length / 2],
                answersMs[(answersMs.length * 99 + 99) / 100 - 1],
                answersMs[answersMs.length - 1]);
    Files.writeString(REPORT, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }
}
