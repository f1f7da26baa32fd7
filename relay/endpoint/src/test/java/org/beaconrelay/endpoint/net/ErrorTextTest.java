package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.channel.unix.DomainSocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import javax.net.ssl.SSLException;
import org.beaconrelay.endpoint.ClosedPort;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every failure has a reason in words, whatever message its exception has.
final class ErrorTextTest {
  private static final IoLoops LOOPS = IoLoops.start("error-text");

  @AfterAll
  static void stop() {
    LOOPS.stop();
  }

  private static String connect(SocketAddress address) {
    return ErrorText.of(catchThrowable(() -> RealSockets.connect(LOOPS.next(), address)));
  }

  @Test
  void namesTheReasonWhyAConnectionFails() throws Exception {
    try (ClosedPort closed = new ClosedPort()) {
      int closedPort = closed.address().port();
      assertThat(connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), closedPort)))
          .isEqualTo("connection refused");
      // The kernel has no route for TCP to a broadcast address, and sends nothing.
      assertThat(
              connect(new InetSocketAddress(InetAddress.ofLiteral("127.255.255.255"), closedPort)))
          .isEqualTo("no route to the host");
    }
  }

  @Test
  void namesTheReasonWhyAUnixSocketCannotBeUsed(@TempDir Path folder) throws Exception {
    Path file = Files.createFile(folder.resolve("file"));
    assertThat(connect(new DomainSocketAddress(folder.resolve("missing").toFile())))
        .isEqualTo("no such socket");
    assertThat(connect(new DomainSocketAddress(file.toFile()))).isEqualTo("connection refused");
    assertThat(connect(new DomainSocketAddress(file.resolve("socket").toFile())))
        .isEqualTo("not a directory");
  }

  @Test
  void givesOnlyTheReasonOfBoringSsl() {
    String error = "error:1e000065:Cipher functions:OPENSSL_internal:BAD_DECRYPT";
    String wrapped =
        "io.netty.handler.ssl.ReferenceCountedOpenSslEngine$OpenSslException: " + error;
    assertThat(ErrorText.of(new SSLException(error))).isEqualTo("TLS failed: bad decrypt");
    assertThat(ErrorText.of(new SSLException(wrapped))).isEqualTo("TLS failed: bad decrypt");
  }

  @Test
  void doesNotBlameTheHandshakeForADamagedRecord() {
    String error = "error:100003fc:SSL routines:OPENSSL_internal:SSLV3_ALERT_BAD_RECORD_MAC";

    assertThat(ErrorText.of(new SSLException(error)))
        .isEqualTo("TLS failed: the peer got a damaged record");
  }

  @Test
  void isNeverNull() {
    assertThat(ErrorText.of(new ClosedChannelException())).isEqualTo("the connection was closed");
    assertThat(ErrorText.of(new UnknownHostException())).isEqualTo("no such host, or DNS fails");
    assertThat(ErrorText.of(new CancellationException())).isEqualTo("CancellationException");
  }
}
