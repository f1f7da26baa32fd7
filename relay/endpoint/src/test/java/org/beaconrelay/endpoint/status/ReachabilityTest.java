package org.beaconrelay.endpoint.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.beaconrelay.endpoint.RecordingObserver;
import org.beaconrelay.endpoint.net.MemorySocket;
import org.beaconrelay.endpoint.status.PeerStatus.Peer;
import org.beaconrelay.endpoint.status.PeerStatus.State;
import org.junit.jupiter.api.Test;

/// The reports about a relay that is lost and comes back.
final class ReachabilityTest {
  private static final String LOST = "no connection to relay r:443 (192.0.2.1): connection refused";
  private static final String CONNECTED = "connected to relay r:443 (192.0.2.1)";

  private final RecordingObserver said = new RecordingObserver();
  private final AtomicLong nowNs = new AtomicLong(-1);
  private final Reachability relay =
      new Reachability(new Peer("relay", "r:443", "192.0.2.1"), said, nowNs::get);

  private void pass(Duration time) {
    nowNs.addAndGet(time.toNanos());
  }

  @Test
  void reportsAnOutageAndItsEndOnce() {
    relay.onConnected();
    relay.onConnected();
    relay.onFailure("connection refused");
    pass(Duration.ofSeconds(62));
    relay.onFailure("connection refused");
    relay.onConnected();
    assertThat(said.changes()).containsExactly(CONNECTED, LOST, CONNECTED + " again after 62 s");
    assertThat(said.problems()).containsExactly(LOST);
  }

  @Test
  void reportsARelayThatIsStartedLater() {
    relay.onFailure("connection refused");
    pass(Duration.ofSeconds(5));
    relay.onConnected();
    assertThat(said.changes()).containsExactly(LOST, CONNECTED + " after 5 s");
  }

  @Test
  void reportsAChangedReasonIfItPersists() {
    relay.onFailure("connection refused");
    relay.reportNews();
    relay.onFailure("the relay closed the link");
    relay.onFailure("no answer in time");
    relay.reportNews();
    relay.reportNews();
    assertThat(said.problems()).containsExactly(LOST, "relay r:443 (192.0.2.1): no answer in time");
    assertThat(relay.status().problem()).isEqualTo("no answer in time");
  }

  @Test
  void isNotLostWhileAnotherLinkIsOpen() {
    MemorySocket one = new MemorySocket();
    MemorySocket other = new MemorySocket();
    relay.onLinkOpened(one);
    relay.onLinkOpened(other);
    relay.onLinkClosed(one);
    relay.onFailure("the relay closed the link");
    assertThat(relay.status().state()).isEqualTo(State.CONNECTED);
    assertThat(relay.status().links()).isEqualTo(1);
    assertThat(said.problems()).isEmpty();
    other.close();
    other.loop().runTasks();
    relay.onFailure("the relay closed the link");
    assertThat(relay.status().state()).isEqualTo(State.LOST);
    assertThat(said.changes()).hasSize(2);
  }

  @Test
  void reportsTheLatestStateWhenItChangesTooOften() {
    for (int i = 0; i < 100; i++) {
      relay.onConnected();
      relay.onFailure("connection refused");
    }
    relay.onConnected();
    assertThat(said.changes()).hasSize(Reachability.MAX_REPORTS_PER_MINUTE).last().isEqualTo(LOST);
    relay.reportNews();
    assertThat(said.changes()).hasSize(Reachability.MAX_REPORTS_PER_MINUTE);
    pass(Duration.ofMinutes(1));
    relay.reportNews();
    relay.reportNews();
    assertThat(said.changes())
        .hasSize(Reachability.MAX_REPORTS_PER_MINUTE + 1)
        .last()
        .asString()
        .startsWith(CONNECTED + " again");
  }
}
