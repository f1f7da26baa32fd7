package org.beaconrelay.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.TestLink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A relay pairs a bridge with links that announce as brokers but cannot prove it.
@ExtendWith(LeakCheck.class)
@Tag("slow")
final class StrangersAtBridgeIT {
  private static final byte[] NO_TLS = "GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII);

  private static TestLink stranger(RelayFixture relay, byte... earlyData) throws IOException {
    return TestLink.announce(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), relay.port()),
        Role.BROKER,
        EndpointFixture.IDENTITIES.bridgeIdentity().infoHash(),
        earlyData);
  }

  /// @param maxConnections setting of the bridge
  private static EndpointFixture rig(
      RelayFixture relay, TestServer service, int pool, int maxConnections) throws Exception {
    EndpointFixture rig =
        EndpointFixture.of(
            EndpointFixture.bridgeSettings(
                List.of(relay.address()),
                relay.trust(),
                EndpointFixture.IDENTITIES.bridgeIdentity(),
                EndpointFixture.services(service.address()),
                null,
                pool,
                maxConnections),
            EndpointFixture.broker(List.of(relay.address()), relay.trust()));
    rig.bridgeSaid.awaitReady();
    return rig;
  }

  private static void assertAnswers(Socket caller) throws IOException {
    caller.getOutputStream().write("question".getBytes(US_ASCII));
    assertThat(caller.getInputStream().readNBytes(8)).isEqualTo("question".getBytes(US_ASCII));
  }

  private static void closeAll(Collection<TestLink> links) throws IOException {
    for (TestLink link : links) {
      link.close();
    }
  }

  /// Opens 20 links of strangers per second. Each stays open until the bridge closes it.
  private static final class Crowd implements AutoCloseable {
    private final Queue<TestLink> strangers = new ConcurrentLinkedQueue<>();
    private final FutureTask<Boolean> coming;
    private volatile boolean over;

    Crowd(RelayFixture relay, byte... earlyData) {
      this.coming =
          new FutureTask<>(
              () -> {
                while (!over) {
                  strangers.add(stranger(relay, earlyData));
                  Thread.sleep(50);
                }
                return true;
              });
      Thread.ofPlatform().start(coming);
    }

    void awaitMore(int count) {
      int before = strangers.size();
      Patience.until(
          EndpointFixture.WAIT, count + " more", () -> strangers.size() >= before + count);
    }

    @Override
    public void close() throws Exception {
      over = true;
      assertThat(coming.get()).isTrue();
      closeAll(strangers);
    }
  }

  @Test
  void silentStrangersDoNotCountAsConnections() throws Exception {
    List<TestLink> strangers = new ArrayList<>();
    try (RelayFixture relay = RelayFixture.withoutProof();
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = rig(relay, service, 1, 2)) {
      for (int i = 0; i < 2; i++) {
        TestLink stranger = stranger(relay);
        strangers.add(stranger);
        stranger.awaitPaired();
      }
      try (Socket caller = rig.call()) {
        assertAnswers(caller);
      }
    } finally {
      closeAll(strangers);
    }
  }

  /// The bridge closes links without TLS at once. Silent links accumulate beyond its limit on
  /// connections.
  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false"})
  void aBrokerConnectsDespiteTwentyStrangersPerSecond(boolean proof, boolean silent)
      throws Exception {
    try (RelayFixture relay = RelayFixture.plain(proof);
        TestServer service = TestServer.start(TestServer::echo);
        EndpointFixture rig = rig(relay, service, 2, 20);
        Crowd crowd = new Crowd(relay, silent ? new byte[0] : NO_TLS)) {
      for (int i = 0; i < 3; i++) {
        crowd.awaitMore(80);
        try (Socket caller = rig.call()) {
          assertAnswers(caller);
        }
      }
    }
  }

  @Test
  void theServiceNeverHasMoreConnectionsThanAllowed() throws Exception {
    AtomicInteger open = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    TestServer.Behaviour counting =
        socket -> {
          most.accumulateAndGet(open.incrementAndGet(), Math::max);
          try {
            // Otherwise each caller could finish before the next one begins.
            Patience.until(EndpointFixture.WAIT, "the limit is reached", () -> most.get() >= 3);

            TestServer.echo(socket);
          } finally {
            open.decrementAndGet(); // before the bridge sees the end
          }
        };
    try (RelayFixture relay = RelayFixture.start(false);
        TestServer service = TestServer.start(counting);
        EndpointFixture rig = rig(relay, service, 2, 3);
        ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Boolean>> answered = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        answered.add(
            callers.submit(
                () -> {
                  try (Socket caller = rig.call()) {
                    assertAnswers(caller);
                    return true;
                  }
                }));
      }
      for (Future<Boolean> one : answered) {
        assertThat(one.get()).isTrue();
      }
      assertThat(most).hasValue(3);
    }
  }
}
