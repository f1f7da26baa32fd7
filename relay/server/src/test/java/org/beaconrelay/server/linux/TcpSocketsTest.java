package org.beaconrelay.server.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.SourceAddresses;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TcpSocketsTest {
  private static final TcpSockets.TcpOptions OPTIONS = new TcpSockets.TcpOptions(30, 10, 3, 0);

  private final TcpSockets socket = new TcpSockets();

  /// A relay with `--cluster-listen 0.0.0.0:7800` has two ports for its replicas, the first one of
  /// the JDK. Replicas reach both with the same address.
  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "::"})
  void oneSocketAcceptsBothFamilies(String any) throws IOException {
    assumeTrue(socket.allowsIpv6() && SourceAddresses.hasIpv6Loopback(), "IPv6");
    int fd = socket.listenForBoth(new InetSocketAddress(InetAddress.ofLiteral(any), 0), OPTIONS);
    assertThat(fd).isPositive();
    int port = socket.address(fd).getPort();
    for (String host : new String[] {"127.0.0.1", "::1"}) {
      try (Socket client = new Socket(InetAddress.ofLiteral(host), port)) {
        assertThat(client.isConnected()).as(host).isTrue();
      }
    }
    socket.close(fd);
  }

  @Test
  void tellsWhetherALinkWaitsInTheBacklog() throws IOException {
    TcpSockets own = new TcpSockets();
    int listenFd =
        own.listen(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new TcpSockets.TcpOptions(30, 10, 3, 0));
    assertThat(own.hasBacklog(listenFd)).isFalse();
    try (SocketChannel _ = SocketChannel.open(own.address(listenFd))) {
      Patience.until(Duration.ofSeconds(20), "the link waits", () -> own.hasBacklog(listenFd));
      own.close(own.accept(listenFd));
      assertThat(own.hasBacklog(listenFd)).isFalse();
    } finally {
      own.close(listenFd);
    }
  }
}
