package org.beaconrelay.app.admin.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.beaconrelay.app.terminal.ExitCode;
import org.beaconrelay.app.terminal.Terminal;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.testing.StablePorts;
import org.junit.jupiter.api.Test;

final class AdminClientTest {
  private static HostPort port(ServerSocket listener) {
    return new HostPort("127.0.0.1", listener.getLocalPort());
  }

  /// A port that the kernel has chosen could go to another socket as soon as it is closed.
  private static ServerSocket listen() throws IOException {
    return new ServerSocket(StablePorts.next(), 1, InetAddress.ofLiteral("127.0.0.1"));
  }

  /// `beacon status` without `--admin`, on a host with only some of the services.
  @Test
  void findsTheServiceThatRuns() throws IOException {
    try (ServerSocket broker = listen();
        ServerSocket relay = listen()) {
      HostPort bridge;
      try (ServerSocket stopped = listen()) {
        bridge = port(stopped);
        assertThat(AdminClient.firstOpen(bridge, List.of(port(broker)))).isEqualTo(bridge);
      }
      assertThat(AdminClient.firstOpen(bridge, List.of(port(broker), port(relay))))
          .isEqualTo(port(broker));
      broker.close();
      assertThat(AdminClient.firstOpen(bridge, List.of(port(broker), port(relay))))
          .isEqualTo(port(relay));
      relay.close();
      assertThat(AdminClient.firstOpen(bridge, List.of(port(relay)))).isEqualTo(bridge);
    }
  }

  @Test
  void saysThatAnAnswerWasCutOff() throws Exception {
    assertThat(failureAfter("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\na\n\r\n"))
        .contains("was cut off", "output is incomplete");
  }

  @Test
  void aHeaderThatIsCutOffIsNoEmptyPage() throws Exception {
    String status = "HTTP/1.1 200 OK\r\n";
    for (String length : List.of("Transfer-Encoding: chunked", "Content-Length: 12")) {
      String header = status + "Content-Type: text/plain\r\n" + length + "\r\n\r\n";
      for (int end = status.length(); end <= header.length(); end++) {
        assertThat(failureAfter(header.substring(0, end)))
            .contains(end <= header.indexOf(length) ? "was cut off in its header" : "was cut off");
      }
    }
  }

  private static String failureAfter(String answer) throws Exception {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream print = new PrintStream(printed, true, UTF_8);
    Terminal terminal = new Terminal(Map.of(), InputStream.nullInputStream(), print, print, false);
    try (ServerSocket relay = listen()) {
      FutureTask<Integer> exitCode =
          new FutureTask<>(() -> AdminClient.show(port(relay), "/", terminal, terminal::copy));
      Thread.ofPlatform().daemon().start(exitCode);

      try (Socket client = relay.accept()) {
        client.getOutputStream().write(answer.getBytes(UTF_8));
        client.shutdownOutput();

        assertThat(exitCode.get()).isEqualTo(ExitCode.FAILURE);
      }
    }
    return printed.toString(UTF_8);
  }
}
