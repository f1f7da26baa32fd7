package org.beaconrelay.endpoint.broker.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.Set;
import org.beaconrelay.endpoint.machine.Alarm;
import org.beaconrelay.endpoint.net.ChannelLoop;
import org.beaconrelay.endpoint.tunnel.BridgeNotice;
import org.beaconrelay.endpoint.tunnel.FleetNotice;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.junit.jupiter.api.Test;

final class DialJitterTest {
  private static final long SPREAD_MS = 4_000;

  @Test
  void backgroundDialsLeaveTheFirstQuarterOfTheSpreadToTheHerd() {
    Random random = new Random(1);
    BridgeReport bridge =
        new BridgeReport(
            1,
            false,
            false,
            Set.of(),
            Set.of(),
            1,
            0,
            ServiceOffer.NONE,
            BridgeNotice.NONE,
            new FleetNotice(SPREAD_MS, false));
    LongSummaryStatistics waitsMs = new LongSummaryStatistics();
    for (int broker = 0; broker < 200; broker++) {
      DialJitter jitter =
          new DialJitter(
              random, new Alarm(new ChannelLoop(new EmbeddedChannel().eventLoop()), _ -> {}));
      jitter.onReports(List.of(bridge));
      long nowMs = 0;
      while (!jitter.allowsDial(nowMs)) {
        nowMs += 10;
      }
      waitsMs.accept(nowMs);
    }
    assertThat(waitsMs.getMin()).isBetween(SPREAD_MS / 4, SPREAD_MS / 2);
    assertThat(waitsMs.getMax()).isBetween(SPREAD_MS / 2, SPREAD_MS);
  }
}
