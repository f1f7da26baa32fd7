package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class HostTimeTest {
  @Test
  void countsOnlyTheGivenCores() {
    List<String> stat =
        List.of(
            "cpu  111 222 333 444 555 666 777 888 999 0",
            "cpu0 100 200 300 400 500 600 700 800 900 0",
            "cpu1 10 20 30 40 50 60 70 80 90 0",
            "cpu12 1 2 3 4 5 6 7 8 9 0",
            "ctxt 12");

    assertThat(HostTime.parse(stat, List.of(1, 12, 1))).isEqualTo(new HostTime(2, 396, 66, 88, 99));
  }

  @Test
  void ticksThatAlwaysMeetAShortTaskMakeNoCoreBusy() {
    HostTime start = new HostTime(1, 0, 0, 0, 0);
    assertThat(new HostTime(1, 190, 100, 0, 90).busySecondsSince(start, 1)).isEqualTo(0.1);
    assertThat(new HostTime(1, 100, 100, 0, 0).busySecondsSince(start, 1)).isEqualTo(1);
  }
}
