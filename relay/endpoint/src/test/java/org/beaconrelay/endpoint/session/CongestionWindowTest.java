package org.beaconrelay.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

final class CongestionWindowTest {
  /// The peer confirms each byte, so that the next one is read, but answers no mark.
  @Test
  void marksThatAreNotAnsweredDoNotPileUp() {
    int[] marks = {0};
    TunnelOutput output =
        (TunnelOutput)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {TunnelOutput.class},
                (_, _, _) -> marks[0]++);
    CongestionWindow limit = new CongestionWindow(output, () -> 0);
    while (limit.nextTurnBytes() > 0) {
      limit.onSent(1, true);
      limit.onPause();
      limit.probe();
    }
    assertThat(marks[0]).isLessThan(100);
  }
}
