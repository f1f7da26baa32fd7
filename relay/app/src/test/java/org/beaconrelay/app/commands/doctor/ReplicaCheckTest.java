package org.beaconrelay.app.commands.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.beaconrelay.cluster.ClusterSettings.MemberName;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.testing.TestHostNames;
import org.junit.jupiter.api.Test;

final class ReplicaCheckTest {
  private static List<Finding> check(String host, int port) {
    return ReplicaCheck.of(List.of(new MemberName(host, port)));
  }

  private static int firstOfTwoFreePorts() throws IOException {
    while (true) {
      int second = StablePorts.next();
      try (ServerSocket _ = new ServerSocket(second - 1, 1, InetAddress.getLoopbackAddress())) {
        return second - 1;
      } catch (BindException _) {
        // in use: try another
      }
    }
  }

  @Test
  void needsBothPorts() throws Exception {
    int port = firstOfTwoFreePorts();
    assertThat(check("127.0.0.1", port))
        .singleElement()
        .matches(finding -> finding.status() == Finding.Status.WARN)
        .extracting(Finding::toString)
        .asString()
        .contains("port " + port);
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(check("127.0.0.1", port))
          .singleElement()
          .extracting(Finding::toString)
          .asString()
          .contains("port " + (port + 1));
      try (ServerSocket _ = new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress())) {
        assertThat(check("127.0.0.1", port))
            .singleElement()
            .matches(finding -> finding.status() == Finding.Status.OK);
      }
    }
  }

  @Test
  void reportsAnUnknownHost() {
    assertThat(check(TestHostNames.UNKNOWN, 7800))
        .singleElement()
        .extracting(Finding::toString)
        .asString()
        .contains("unknown host");
  }
}
