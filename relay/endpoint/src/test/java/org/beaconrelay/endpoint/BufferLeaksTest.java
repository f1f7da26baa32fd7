package org.beaconrelay.endpoint;

import io.netty.buffer.ByteBufAllocator;
import java.time.Duration;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Test;

final class BufferLeaksTest {
  @Test
  void findsAPlantedLeak() {
    ByteBufAllocator.DEFAULT.directBuffer(1).writeByte(1);
    Patience.until(
        Duration.ofSeconds(20),
        "the leak is reported",
        () -> BufferLeaks.take().toString().contains("findsAPlantedLeak"));
  }
}
