package org.beaconrelay.perf.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CalibrationTest {
  @ParameterizedTest
  @CsvSource({
    "0, 128, 800, 320, 128",
    "1, 128, 400, 160, 64",
    "3, 128, 100, 40, 16",
    "3, 1, 100, 40, 1"
  })
  void aFurtherAttemptHalvesEachPartOfTheLoad(
      int times, int brokers, String requests, String mbit, String streams) throws IOException {
    assertThat(Calibration.halved(times, brokers, 800, 320).settings())
        .containsEntry("requests", requests)
        .containsEntry("mbit", mbit)
        .containsEntry("streams", streams);
  }
}
