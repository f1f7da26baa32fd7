package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

final class TcpOptionsTest {
  /// The kernel resets a connection if all its probes are lost.
  @Test
  void aPauseOf45SecondsCannotCoverAllKeepaliveProbesOfACaller() throws IOException {
    IoLoops loops = IoLoops.start("test", 1);
    try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Descriptor caller =
          RealSockets.connect(loops.next(), peer.getLocalSocketAddress()).descriptor;
      int probes = caller.get(Descriptor.IPPROTO_TCP, TcpOptions.TCP_KEEPCNT);
      int intervalS = caller.get(Descriptor.IPPROTO_TCP, TcpOptions.TCP_KEEPINTVL);
      assertThat(caller.isKeepAlive()).isTrue();
      assertThat((probes - 1) * intervalS).isGreaterThan(45);
    } finally {
      loops.stop();
    }
  }
}
