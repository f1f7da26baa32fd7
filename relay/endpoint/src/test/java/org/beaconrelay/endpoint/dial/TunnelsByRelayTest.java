package org.beaconrelay.endpoint.dial;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.net.HostPort;
import org.junit.jupiter.api.Test;

final class TunnelsByRelayTest {
  private final TunnelsByRelay tunnels = new TunnelsByRelay();

  private Channel open(int port) {
    Channel tunnel = new EmbeddedChannel();
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    tunnel.attr(Relays.LEADS_TO).set(new Replica(new HostPort("relay", port), address, null));
    tunnels.add(tunnel);
    return tunnel;
  }

  @Test
  void countsAllAndSamplesAFewOfEachRelay() {
    List<Channel> many = Stream.generate(() -> open(1)).limit(1_000).toList();
    Channel single = open(2);
    assertThat(tunnels.counts().values()).containsExactly(1_000, 1);
    assertThat(tunnels.sample()).hasSize(TunnelsByRelay.SAMPLE_SIZE + 1).contains(single);

    many.forEach(Channel::close);
    assertThat(tunnels.counts().values()).containsExactly(1);
    assertThat(tunnels.sample()).containsExactly(single);
  }
}
