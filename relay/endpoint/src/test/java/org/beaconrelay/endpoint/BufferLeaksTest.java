package org.beaconrelay.endpoint;

import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.time.Duration;
import java.util.logging.Logger;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Test;

final class BufferLeaksTest {
  private static final String PLANTED = "findsAPlantedLeak";

  @Test
  void findsAPlantedLeak() {
    // Netty also logs the leak, which would look like a real one in the output of the build.
    Logger log = Logger.getLogger(ResourceLeakDetector.class.getName());
    log.setFilter(line -> !line.getMessage().contains(PLANTED));
    try {
      ByteBufAllocator.DEFAULT.directBuffer(1).writeByte(1);
      Patience.until(
          Duration.ofSeconds(20),
          "the leak is reported",
          () -> BufferLeaks.take().toString().contains(PLANTED));
    } finally {
      log.setFilter(null);
    }
  }
}
