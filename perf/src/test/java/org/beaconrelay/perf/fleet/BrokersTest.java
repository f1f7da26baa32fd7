package org.beaconrelay.perf.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class BrokersTest {
  @Test
  void givesUpAServiceThatStaysSilent() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress address = (InetSocketAddress) silent.getLocalSocketAddress();

      assertThatThrownBy(() -> Brokers.requireTestService(address, Duration.ofSeconds(1)))
          .hasMessageContainingAll("no answer within 1 s", "--serve");

      try (Socket caller = silent.accept()) {
        assertThat(caller.getInputStream().readAllBytes())
            .hasSizeLessThanOrEqualTo(Transfer.HEADER_BYTES);
      }
    }
  }
}
