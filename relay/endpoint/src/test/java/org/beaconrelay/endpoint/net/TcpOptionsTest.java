package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import org.junit.jupiter.api.Test;

final class TcpOptionsTest {
  /// The kernel resets a connection if all its probes are lost.
  @Test
  void aPauseOf45SecondsCannotCoverAllKeepaliveProbesOfACaller() {
    Epoll.ensureAvailability();
    EpollSocketChannel caller = new EpollSocketChannel();
    try {
      TcpOptions.applyToLocal(caller);
      EpollSocketChannelConfig options = caller.config();
      assertThat(options.isKeepAlive()).isTrue();
      assertThat((options.getTcpKeepCnt() - 1) * options.getTcpKeepIntvl()).isGreaterThan(45);
    } finally {
      caller.unsafe().closeForcibly();
    }
  }
}
