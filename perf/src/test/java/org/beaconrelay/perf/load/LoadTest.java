package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoadTest {
  @ParameterizedTest
  @CsvSource({
    "100, 57, 3, 129", // too slow, although none was left out yet
    "100, 95, 60, 0",
    "100, 75, 3, 0", // one pause
    "1, 0.5, 2, 0",
    "0, 57, 3, 0"
  })
  void aLoadFarBelowItsRateIsOverdue(double wanted, double reached, int seconds, int overdue) {
    Load load =
        new Load() {
          @Override
          double wantedPerSecond() {
            return wanted;
          }

          @Override
          void finish() {}

          @Override
          public void close() {}
        };

    assertThat(load.overdue(reached, seconds)).isEqualTo(overdue);
  }
}
