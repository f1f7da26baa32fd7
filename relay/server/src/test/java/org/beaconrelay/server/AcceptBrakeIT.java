package org.beaconrelay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.beaconrelay.protocol.Announce;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.admission.LinkRefusal;
import org.beaconrelay.server.transport.TlsServer;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.TestCertificates;
import org.beaconrelay.testing.TestLink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A relay that gets more links at once than it can serve.
@Tag("slow")
final class AcceptBrakeIT {
  private static final int MAX_PENDING = 20;
  private static final int LINKS = 3 * MAX_PENDING;

  /// Longer than the time after which a limit applies to links that nobody serves.
  private static final Duration LONG = Duration.ofSeconds(3);

  private static TestLink waitInTls(TestRelay relay) throws Exception {
    TestLink link = TestLink.connect(relay.address()).secure();
    link.send(Announce.of(Role.BRIDGE, InfoHashes.random()).toBytes());
    link.accepted().awaitWaiting();
    return link;
  }

  @Test
  void refusesNewLinksAtOnceWhileOthersStall() throws Exception {
    TlsServer identity = TestIdentity.make("relay");
    List<TestLink> links = new ArrayList<>();
    try (TestRelay relay =
        TestRelay.start(
            settings -> {
              settings.outerTls = () -> identity;
              settings.eventLoops = 4;
              settings.maxPending = MAX_PENDING;
              settings.handshakeTimeout = Duration.ofMinutes(5);
            })) {
      for (int i = 0; i < MAX_PENDING + 400; i++) {
        links.add(relay.connect());
      }
      relay.awaitRecords(400);
      for (TestLink link : links) {
        link.close();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void rejectsNoLinkWhileItServesOthers(int loops) throws Exception {
    BlockingIdentity identity =
        new BlockingIdentity(TestCertificates.ca(wanted -> wanted.keyUsage = 0));
    try (TestRelay relay =
            TestRelay.start(
                settings -> {
                  settings.outerTls = identity;
                  settings.eventLoops = loops;
                  settings.maxPending = MAX_PENDING;
                });
        ExecutorService endpoints = Executors.newVirtualThreadPerTaskExecutor()) {
      waitInTls(relay).close(); // the first handshake of a JVM takes a second
      identity.block();
      List<Future<TestLink>> links = new ArrayList<>();
      try {
        for (int i = 0; i < LINKS; i++) {
          links.add(endpoints.submit(() -> waitInTls(relay)));
          identity.awaitBlocked(); // the relay is busy before it reaches the limit
        }
        Patience.until(
            Duration.ofSeconds(10),
            "the limit is reached",
            () -> relay.relay().pendingLinks() == MAX_PENDING);
        Thread.sleep(LONG);
        assertThat(relay.relay().count(LinkRefusal.MAX_PENDING)).isZero();
      } finally {
        identity.release();
      }
      // From here on the relay waits for the endpoints. On a busy host they count as slow.
      int served = 0;
      for (Future<TestLink> link : links) {
        try {
          link.get().close();
          served++;
        } catch (ExecutionException e) {
          assertThat(e).hasCauseInstanceOf(IOException.class);
        }
      }
      assertThat(served).isGreaterThanOrEqualTo(MAX_PENDING);
      assertThat(relay.relay().count(LinkRefusal.MAX_PENDING)).isEqualTo(LINKS - served);
    }
  }
}
