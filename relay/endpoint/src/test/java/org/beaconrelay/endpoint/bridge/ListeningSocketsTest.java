package org.beaconrelay.endpoint.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.SourceAddresses;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Programs that listen on this host.
final class ListeningSocketsTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, 127.0.0.1, true",
    "0.0.0.0, 127.0.0.1, true",
    "'::', 127.0.0.1, true",
    "'::1', '::1', true",
    "127.0.0.2, 127.0.0.1, false",
    "0.0.0.0, 203.0.113.77, false",
    "'::', '2001:db8::77', false",
    "0.0.0.0, 127.0.0.2, true",
    "'::1', 127.0.0.1, false"
  })
  void containTheAddressOfAProgram(String listens, String asked, boolean isFound)
      throws IOException {
    assumeTrue(!listens.contains(":") || SourceAddresses.hasIpv6Loopback(), "IPv6");
    // With port 0, another test could get the same port, at another address or after the close.
    try (ServerSocket server =
        new ServerSocket(StablePorts.next(), 1, InetAddress.ofLiteral(listens))) {
      InetSocketAddress address =
          new InetSocketAddress(InetAddress.ofLiteral(asked), server.getLocalPort());
      assertThat(ListeningSockets.contain(address)).isEqualTo(isFound);
      server.close();
      assertThat(ListeningSockets.contain(address)).isFalse();
    }
  }

  @Test
  void doNotContainAnAddressOfIpv6ForAProgramWithOnlyIpv4() throws IOException {
    int port = StablePorts.next();
    try (ServerSocketChannel _ =
        ServerSocketChannel.open(StandardProtocolFamily.INET)
            .bind(new InetSocketAddress("0.0.0.0", port))) {
      assertThat(
              ListeningSockets.contain(
                  new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port)))
          .isTrue();
      assertThat(
              ListeningSockets.contain(new InetSocketAddress(InetAddress.ofLiteral("::1"), port)))
          .isFalse();
    }
  }

  @Test
  void containAUnixSocket(@TempDir Path folder) throws Exception {
    String path = folder.resolve("socket").toString();
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(path);
    assertThat(ListeningSockets.contain(path)).isFalse();
    try (ServerSocketChannel server =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address, 1)) {
      assertThat(ListeningSockets.contain(path)).isTrue();
      try (SocketChannel _ = SocketChannel.open(address)) {
        assertThat(ListeningSockets.contain(path)).as("it accepts nothing").isFalse();
        server.accept().close();
      }
    }
    assertThat(ListeningSockets.contain(path)).isFalse();
  }

  /// Java cannot give a socket such a name.
  @Test
  @Needs("python3")
  void canBeReadBesideANameThatIsNotUtf8(@TempDir Path folder) throws Exception {
    String script =
        "import socket, sys; s = socket.socket(socket.AF_UNIX); s.bind(b'\\xff');"
            + " print(flush=True); sys.stdin.read()";
    Process other = new ProcessBuilder("python3", "-c", script).directory(folder.toFile()).start();
    try {
      assertThat(other.inputReader().readLine()).as("it has bound the socket").isEmpty();
      assertThat(ListeningSockets.contain(folder.resolve("absent").toString())).isFalse();
    } finally {
      other.destroyForcibly().waitFor();
      new ProcessBuilder("find", folder.toString(), "-type", "s", "-delete").start().waitFor();
    }
  }

  @Test
  void doNotContainAProgramThatAcceptsNothing() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket _ = new Socket(server.getInetAddress(), server.getLocalPort())) {
      InetSocketAddress address = (InetSocketAddress) server.getLocalSocketAddress();
      assertThat(ListeningSockets.contain(address)).isFalse();
    }
  }
}
