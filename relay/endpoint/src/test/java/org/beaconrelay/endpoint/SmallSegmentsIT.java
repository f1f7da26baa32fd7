package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Socket;
import java.util.List;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// On loopback, a segment has to fit into the smallest receive buffer of a bridge or broker.
@ExtendWith(LeakCheck.class)
@Needs("ss")
final class SmallSegmentsIT {
  @Test
  void callersAndServicesSendSmallSegments() throws Exception {
    try (RelayFixture relay = RelayFixture.start(false);
        TestServer service = TestServer.start(TestServer::readAll);
        EndpointFixture rig = EndpointFixture.start(relay, service);
        Socket caller = rig.call()) {
      Patience.until(EndpointFixture.WAIT, "connected", () -> service.accepted() == 1);
      for (int port : List.of(caller.getLocalPort(), service.address().port())) {
        Process ss = new ProcessBuilder("ss", "-Htin", "sport = :" + port).start();
        // A sender also keeps a segment below half of the largest window that it has seen.
        assertThat(ss.inputReader().readAllAsString()).containsPattern(" mss:([48]\\d{3}|9000) ");
        assertThat(ss.waitFor()).isZero();
      }
    }
  }
}
