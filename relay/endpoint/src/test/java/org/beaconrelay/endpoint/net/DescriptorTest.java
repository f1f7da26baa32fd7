package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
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

  /// A broker of 0.1.0 that takes the socket over would cut off the end of answers.
  @Test
  void callersInheritNoResetOnClose() throws Exception {
    Descriptor listening =
        ListeningSocket.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), false);
    try {
      assertThat(listening.getSoLinger()).isNegative();
    } finally {
      listening.close();
    }
  }
}
