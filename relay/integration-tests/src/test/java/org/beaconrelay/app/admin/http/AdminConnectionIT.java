package org.beaconrelay.app.admin.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The time for a response. Its fixed part is zero here, so a short response is cut off when the
/// timeout for the request ends.
@Tag("slow")
final class AdminConnectionIT {
  private static final int MIB = 1 << 20;
  private static final String LAST_CHUNK = "\r\n0\r\n\r\n";

  @Test
  void aLongResponseGetsMoreTime() throws Exception {
    try (Socket client = ask(30, AdminConnection.REQUEST_TIMEOUT.plusSeconds(2))) {
      assertThat(endOfResponse(client)).isEqualTo(LAST_CHUNK);
    }
  }

  @Test
  void aResponseThatStallsIsCutOff() throws Exception {
    try (Socket client = ask(1, Duration.ofSeconds(40))) {
      assertThat(endOfResponse(client)).isNotEqualTo(LAST_CHUNK);
    }
  }

  /// Asks for a page that pauses before its end.
  private static Socket ask(int mib, Duration pause) throws IOException {
    Response.Writer body =
        out -> {
          for (int i = 0; i < mib; i++) {
            out.write(new byte[MIB]);
          }
          sleep(pause);
        };
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Socket client = new Socket(listener.getInetAddress(), listener.getLocalPort());
      client
          .getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
      AdminConnection connection =
          new AdminConnection(
              listener.accept(),
              true,
              _ -> Response.stream(Response.TEXT, body, () -> {}),
              Duration.ZERO);
      Thread.ofPlatform().daemon().start(connection::run);
      return client;
    }
  }

  private static void sleep(Duration time) throws InterruptedIOException {
    try {
      Thread.sleep(time);
    } catch (InterruptedException _) {
      throw new InterruptedIOException();
    }
  }

  private static String endOfResponse(Socket client) throws IOException {
    byte[] all = client.getInputStream().readAllBytes();
    return new String(all, all.length - LAST_CHUNK.length(), LAST_CHUNK.length(), US_ASCII);
  }
}
