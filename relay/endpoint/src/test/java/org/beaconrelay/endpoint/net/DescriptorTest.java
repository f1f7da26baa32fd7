package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DescriptorTest {
  @Test
  void aRefusedOptionIsReportedOnceAndTheSocketGoesOn() throws Exception {
    Descriptor socket =
        Descriptor.openFor(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    List<String> events = new ArrayList<>();
    Thread.ofPlatform()
        .uncaughtExceptionHandler((_, defect) -> events.add(String.valueOf(defect.getMessage())))
        .start(
            () -> {
              socket.set(Descriptor.IPPROTO_TCP, 9_999, 1);
              socket.set(Descriptor.IPPROTO_TCP, 9_999, 1);
              events.add("goes on");
            })
        .join();
    socket.close();

    assertThat(events)
        .containsExactly("this kernel refuses socket option 9999 of level 6", "goes on");
  }
}
