package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BusyCoresTest {
  @ParameterizedTest
  @CsvSource({
    "0.98, 0.60, false, the generator:",
    "0.85, 0.99, false, the relay:",
    "0.20, 0.30, false, not the CPU time of generator or relay:",
    "1.20, 0.70, true, 'the generator, on cores that both share:'",
    "0.70, 1.20, true, 'the relay, on cores that both share:'",
    "0.98, NaN, false, the generator:",
    "0.30, NaN, false, the relay or the network:"
  })
  void namesTheLimit(double generator, double relay, boolean share, String limit) {
    BusyCores busy =
        new BusyCores(
            generator,
            share ? List.of(0, 1) : List.of(0),
            relay,
            share ? List.of(0, 1) : List.of(1),
            0,
            0);
    assertThat(busy.limit()).startsWith("The limit was " + limit);
  }

  @Test
  void doesNotBlameAnIdleRelayOnABusyHost() {
    assertThat(new BusyCores(0.4, List.of(0), 0.23, List.of(1), 1.3, 0).limit())
        .contains("was a busy host", "other programs 1.30");
  }

  @Test
  void countsOnlyTheTimeThatTheHostHasGot() {
    assertThat(new BusyCores(0.58, List.of(0), 0.3, List.of(1), 0, 0.4).limit())
        .contains("was the generator", "took 40 %");
  }
}
