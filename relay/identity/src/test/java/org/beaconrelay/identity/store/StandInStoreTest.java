package org.beaconrelay.identity.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import org.beaconrelay.testing.StandInStore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The behaviour of the stand-in that tests with a frozen bridge need.
final class StandInStoreTest {
  private static final int PATIENCE_MS = 30_000;

  @AutoClose private final StandInStore store = new StandInStore(null);

  @Test
  void aClientThatFreezesBeforeItsBodyHoldsUpNoOther() throws IOException {
    store.start("127.0.0.1", StandInStore.Role.ACTIVE);
    try (Socket frozen = new Socket(InetAddress.getLoopbackAddress(), store.port);
        Socket other = new Socket(InetAddress.getLoopbackAddress(), store.port)) {
      String write = "POST /v1/m/data/p HTTP/1.1\r\nContent-Length: 2\r\nExpect: 100-continue";

      assertThat(statusLine(frozen, write)).isEqualTo("HTTP/1.1 100 Continue");
      assertThat(statusLine(other, "GET /v1/sys/health HTTP/1.1")).isEqualTo("HTTP/1.1 200 OK");
    }
  }

  private static String statusLine(Socket client, String head) throws IOException {
    client.setSoTimeout(PATIENCE_MS);
    client.getOutputStream().write((head + "\r\nHost: store\r\n\r\n").getBytes(US_ASCII));
    return new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII)).readLine();
  }
}
