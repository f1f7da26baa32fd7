package org.beaconrelay.endpoint.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.beaconrelay.endpoint.status.PeerStatus.Peer;
import org.beaconrelay.endpoint.status.PeerStatus.State;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Test;

final class EndpointStatusTest {
  private static List<PeerStatus> peer(String kind, State state) {
    return List.of(new PeerStatus(new Peer(kind, "", ""), state, Instant.EPOCH, 0, ""));
  }

  @SuppressWarnings("NullAway") // a fault depends on no counter and no certificate
  private static String faultWithoutTunnel(State bridge, boolean defersDials) {
    return new EndpointStatus(
            Role.BROKER,
            "",
            peer("relay", State.CONNECTED),
            peer("bridge", bridge),
            List.of(),
            List.of(),
            "",
            TreeMap::new,
            0,
            defersDials,
            Collections.emptySortedMap(),
            TreeMap::new,
            null,
            null,
            0,
            0,
            null,
            null)
        .fault();
  }

  /// A load balancer would otherwise keep away the caller that makes it dial.
  @Test
  void aBrokerThatDefersItsDialsIsReadyUntilOneFails() {
    assertThat(faultWithoutTunnel(State.CONNECTED, true)).isEmpty();
    assertThat(faultWithoutTunnel(State.CONNECTED, false)).contains("no tunnel");
    assertThat(faultWithoutTunnel(State.LOST, true)).contains("no connection");
  }
}
