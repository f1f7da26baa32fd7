package org.beaconrelay.server.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class PageSizeTest {
  @Test
  void isThatOfTheKernel() throws IOException {
    Process getconf = new ProcessBuilder("getconf", "PAGESIZE").start();
    // Otherwise the JDK closes the pipes later, while another test may count descriptors.
    try (InputStream output = getconf.getInputStream();
        InputStream _ = getconf.getErrorStream();
        OutputStream _ = getconf.getOutputStream()) {
      assertThat(new String(output.readAllBytes(), StandardCharsets.US_ASCII))
          .isEqualTo(PageSize.BYTES + "\n");
    }
  }
}
