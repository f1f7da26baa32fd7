package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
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
          Optional<Rate> rate() {
            return Optional.of(new Rate("rate", wanted, "operations per second", 1));
          }

          @Override
          void finish() {}

          @Override
          public void close() {}
        };

    assertThat(load.overdue(reached, seconds)).isEqualTo(overdue);
  }
}
