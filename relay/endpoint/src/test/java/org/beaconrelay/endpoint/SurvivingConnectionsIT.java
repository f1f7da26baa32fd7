package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.Seeded;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Open connections while relays come and go.
@ExtendWith({LeakCheck.class, Seeded.class})
final class SurvivingConnectionsIT {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int CONNECTIONS = 40;

  /// Exchanges random bytes until it is told to stop.
  ///
  /// @return the number of bytes
  private static long converse(EndpointFixture rig, Random random, AtomicBoolean enough)
      throws IOException {
    long total = 0;
    try (Socket caller = rig.call()) {
      caller.setSoTimeout((int) PATIENCE.toMillis());
      while (!enough.get() || total == 0) {
        byte[] question = new byte[1 + random.nextInt(random.nextInt(10) == 0 ? 300_000 : 1_000)];
        random.nextBytes(question);
        Thread sender = Thread.ofVirtual().start(() -> write(caller, question));
        assertThat(caller.getInputStream().readNBytes(question.length)).isEqualTo(question);
        sender.join();
        total += question.length;
        Thread.sleep(random.nextInt(20));
      }
      caller.shutdownOutput();
      assertThat(caller.getInputStream().read()).isNegative();
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
    return total;
  }

  private static void write(Socket to, byte[] data) {
    try {
      to.getOutputStream().write(data);
    } catch (IOException e) {
      // The reader fails, too.
    }
  }

  private static List<Future<Long>> start(
      ExecutorService threads, EndpointFixture rig, Random random, AtomicBoolean enough) {
    List<Future<Long>> conversations = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      Random own = new Random(random.nextLong());
      conversations.add(threads.submit(() -> converse(rig, own, enough)));
    }
    return conversations;
  }

  private static void assertWhole(List<Future<Long>> conversations) throws Exception {
    for (Future<Long> conversation : conversations) {
      assertThat(conversation.get()).isPositive();
    }
  }

  @Test
  void aRestartOfTheOnlyRelayEndsNone(Random random) throws Exception {
    int port = StablePorts.next();
    RelayFixture relay = RelayFixture.startAt(port, true);
    AtomicBoolean enough = new AtomicBoolean();
    try (TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            EndpointFixture.of(
                EndpointFixture.bridge(
                    List.of(relay.address()), relay.trust(), service.address(), 2),
                EndpointFixture.broker(List.of(relay.address()), relay.trust()));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Long>> conversations = start(threads, rig, random, enough);
      for (int i = 0; i < 3; i++) {
        Patience.until(PATIENCE, "all are open", () -> rig.bridge.openConnections() == CONNECTIONS);
        Thread.sleep(random.nextInt(500));
        relay.close();
        Thread.sleep(random.nextInt(500));
        relay = RelayFixture.startAt(port, true);
      }
      enough.set(true);
      assertWhole(conversations);
      assertThat(service.accepted()).isEqualTo(CONNECTIONS);
      for (RecordingObserver said : List.of(rig.brokerSaid, rig.bridgeSaid)) {
        said.awaitChange("lost a tunnel through relay 127.0.0.1:%d: ".formatted(port));
        said.awaitChange("connections continued in another tunnel within ");
      }
      assertThat(rig.broker.status().sessions().moves()).isGreaterThanOrEqualTo(CONNECTIONS);
      assertThat(rig.bridge.status().sessions().moves()).isGreaterThanOrEqualTo(CONNECTIONS);
    } finally {
      relay.close();
    }
  }

  @Test
  void theEndOfOneOfTwoRelaysEndsNone(Random random) throws Exception {
    AtomicBoolean enough = new AtomicBoolean();
    try (RelayFixture one = RelayFixture.start(true);
        RelayFixture other = RelayFixture.start(true);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig =
            EndpointFixture.of(
                EndpointFixture.bridge(
                    List.of(one.address(), other.address()), one.trust(), service.address(), 4),
                EndpointFixture.broker(List.of(one.address(), other.address()), one.trust()));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Long>> conversations = start(threads, rig, random, enough);
      Patience.until(PATIENCE, "all are open", () -> rig.bridge.openConnections() == CONNECTIONS);
      Thread.sleep(random.nextInt(1_000));
      long movesBefore = rig.broker.status().sessions().moves();
      (carriedBytes(one) > carriedBytes(other) ? one : other).close();
      Patience.until(
          PATIENCE,
          "connections of the closed relay have moved",
          () -> rig.broker.status().sessions().moves() > movesBefore);
      enough.set(true);
      assertWhole(conversations);
      assertThat(service.accepted()).isEqualTo(CONNECTIONS);
    }
  }

  private static long carriedBytes(RelayFixture relay) {
    return relay.relay().count(Counter.BYTES_TO_BRIDGE);
  }
}
