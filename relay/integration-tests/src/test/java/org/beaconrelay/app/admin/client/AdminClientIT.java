package org.beaconrelay.app.admin.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// How long the client waits for a port at another address of its host.
@Tag("slow")
final class AdminClientIT {
  private static final Duration SILENCE = Duration.ofSeconds(4);
  private static final int PAGE_BYTES = 45;

  @AutoClose
  private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));

  AdminClientIT() throws IOException {}

  @Test
  void aPageMayTakeAnyTimeWhileItsBytesArrive() throws Exception {
    FutureTask<byte[]> page = ask();

    try (Socket port = listener.accept()) {
      OutputStream out = beginPage(port);
      for (int i = 0; i < PAGE_BYTES; i++) {
        Thread.sleep(SILENCE.dividedBy(20));
        out.write('x');
      }

      assertThat(page.get()).hasSize(PAGE_BYTES);
    }
  }

  @Test
  void silenceEndsAPage() throws Exception {
    FutureTask<byte[]> page = ask();

    try (Socket port = listener.accept()) {
      beginPage(port).write('x');

      assertThatThrownBy(page::get).hasCauseInstanceOf(SocketTimeoutException.class);
    }
  }

  private FutureTask<byte[]> ask() {
    URI address = URI.create("http://127.0.0.1:" + listener.getLocalPort() + "/");
    FutureTask<byte[]> page =
        new FutureTask<>(
            () -> {
              try (InputStream in = AdminClient.getFromLoopback(address, "127.0.0.1", SILENCE)) {
                return in.readAllBytes();
              }
            });
    Thread.ofPlatform().daemon().start(page);
    return page;
  }

  private static OutputStream beginPage(Socket port) throws IOException {
    OutputStream out = port.getOutputStream();
    out.write(
        "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n".formatted(PAGE_BYTES).getBytes(US_ASCII));
    return out;
  }
}
