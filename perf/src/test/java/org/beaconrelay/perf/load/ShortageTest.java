package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShortageTest {
  @ParameterizedTest
  @CsvSource({
    "Too many open files, ulimit -n",
    "Too many open files in system, fs.file-max",
    "Cannot assign requested address, ip_local_port_range"
  })
  void namesTheSetting(String error, String setting) {
    assertThat(Shortage.explain(new IOException(error))).contains(error, setting);
  }

  @Test
  void blamesNoSettingForAnotherError() {
    assertThat(Shortage.explain(new IOException("Connection reset"))).isEqualTo("Connection reset");
  }
}
