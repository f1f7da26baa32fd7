package org.beaconrelay.endpoint;

import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import org.beaconrelay.endpoint.tunnel.BrokerTunnel;
import org.jspecify.annotations.Nullable;

/// Tries relay settings that a broker does not use yet: it opens an enrolment tunnel, and ends it.
///
/// **Thread:** any; blocks.
final class RelayProbe {
  /// A relay that fails here is no outage of the broker.
  private static final EndpointObserver SILENT =
      new EndpointObserver() {
        @Override
        public void onReady() {}

        @Override
        public void onChange(boolean isLost, String change) {}

        @Override
        public void onProblem(String problem) {}
      };

  private final EventLoopGroup loops;

  /// Kept for the next attempt, because its TLS contexts hold native memory.
  private @Nullable Bridges bridges;

  RelayProbe(EventLoopGroup loops) {
    this.loops = loops;
  }

  /// See [Broker#probe].
  synchronized void check(Broker.Settings settings) throws IOException {
    if (bridges == null || !bridges.settings().equals(settings)) {
      bridges = new Bridges(settings, loops, SILENT, false);
    }
    BridgeSearch search =
        new BridgeSearch(bridges, loops.next(), new EnrolmentTunnel(), null, bridges.access());
    ((BrokerTunnel) search.findOnce()).retire();
  }
}
