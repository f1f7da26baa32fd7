package org.beaconrelay.endpoint.tunnel.shared;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.machine.Timeouts;
import org.junit.jupiter.api.Test;

final class PathProbeTest {
  private static final long ONE_WAY_MS = 20;

  @Test
  void theEndThatLeadsSendsMostPingsAndAtItsTicks() {
    PathProbe leader = new PathProbe(123);
    PathProbe peer = new PathProbe(123 + ONE_WAY_MS);
    leader.setLeading(true);
    List<Long> aloneMs = new ArrayList<>();

    for (int round = 0; round < 32; round++) {
      long pingMs = leader.deadlineMs(Alarm.NEVER);
      if (pingMs + ONE_WAY_MS < peer.deadlineMs(Alarm.NEVER)) {
        aloneMs.add(pingMs);
      }
      leader.onPinged(pingMs);
      peer.onReceived(pingMs + ONE_WAY_MS);
      leader.onReceived(pingMs + 2 * ONE_WAY_MS);
    }

    assertThat(aloneMs).hasSize(30).allMatch(ms -> ms % Timeouts.KEEPALIVE_TICK_MS == 0);
  }
}
