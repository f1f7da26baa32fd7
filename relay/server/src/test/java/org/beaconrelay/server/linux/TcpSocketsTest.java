package org.beaconrelay.server.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.SourceAddresses;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TcpSocketsTest {
  private static final TcpSockets.TcpOptions OPTIONS = new TcpSockets.TcpOptions(30, 10, 3, 0);

  private static final List<Option> OPTION_VALUES =
      List.of(
          new Option(1, 9, 1), // SO_KEEPALIVE
          new Option(6, 1, 1), // TCP_NODELAY
          new Option(6, 4, OPTIONS.keepIdleSeconds()),
          new Option(6, 5, OPTIONS.keepIntervalSeconds()),
          new Option(6, 6, OPTIONS.keepCount()),
          new Option(6, 18, OPTIONS.userTimeoutMs()),
          new Option(6, 25, TcpSockets.UNSENT_BYTES));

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
  void linuxReportsTheEndOfAStream() {
    assertThat(socket.reportsEndOfStream()).isTrue();
  }

  /// As in gVisor, if the listening socket gets its options behind the handshake.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLinkGetsItsOptionsAlsoIfItDoesNotInheritThem(boolean inherits) throws IOException {
    int listenFd =
        socket.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), OPTIONS);
    if (!inherits) {
      OPTION_VALUES.forEach(option -> option.set(listenFd, option.value() == 1 ? 0 : 99));
    }
    try (SocketChannel _ = SocketChannel.open(socket.address(listenFd))) {
      Patience.until(Duration.ofSeconds(20), "the link waits", () -> socket.hasBacklog(listenFd));
      assertThat(socket.adopt(listenFd, OPTIONS)).isEqualTo(listenFd);
      int fd = socket.accept(listenFd);
      try {
        assertThat(OPTION_VALUES).allMatch(option -> option.get(fd) == option.value());
      } finally {
        socket.close(fd);
      }
    } finally {
      socket.close(listenFd);
    }
  }

  private record Option(int level, int name, int value) {
    void set(int fd, int other) {
      MemorySegment memory = Arena.ofAuto().allocateFrom(JAVA_INT, other);
      assertThat(new Libc().setsockopt(fd, level, name, memory, Integer.BYTES)).isZero();
    }

    int get(int fd) {
      MemorySegment memory = Arena.ofAuto().allocate(JAVA_INT);
      MemorySegment length = Arena.ofAuto().allocateFrom(JAVA_INT, Integer.BYTES);
      assertThat(new Libc().getsockopt(fd, level, name, memory, length)).isZero();
      return memory.get(JAVA_INT, 0);
    }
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
