package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

final class DescriptorTest {
  @Test
  void aRefusedOptionIsReportedOnceAndTheSocketGoesOn() throws Exception {
    Descriptor socket =
        Descriptor.openFor(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    List<String> warnings = new ArrayList<>();
    Logger log = Logger.getLogger(Descriptor.class.getName());
    log.setFilter(line -> !warnings.add(line.getMessage()));
    try {
      socket.set(Descriptor.IPPROTO_TCP, 9_999, 1);
      socket.set(Descriptor.IPPROTO_TCP, 9_999, 1);
    } finally {
      log.setFilter(null);
      socket.close();
    }

    assertThat(warnings).singleElement().asString().contains("option 9999 of level 6");
  }

  @Test
  void onlyAConnectedLoopbackAddressCountsAsLoopback() throws Exception {
    for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
      for (InetAddress own : device.inetAddresses().toList()) {
        if (device.isUp() && own instanceof Inet4Address) {
          assertThat(isPeerOnLoopback(own)).as("%s", own).isEqualTo(own.getAddress()[0] == 127);
        }
      }
    }
  }

  private static boolean isPeerOnLoopback(InetAddress own) throws Exception {
    Descriptor socket = Descriptor.openFor(new InetSocketAddress(own, 0));
    try (ServerSocket service = new ServerSocket(0, 1, own)) {
      assertThat(socket.isPeerOnLoopback()).as("without a peer").isFalse();
      service.setSoTimeout(30_000);
      socket.connect(service.getLocalSocketAddress());
      try (Socket _ = service.accept()) {
        return socket.isPeerOnLoopback();
      }
    } finally {
      socket.close();
    }
  }
}
