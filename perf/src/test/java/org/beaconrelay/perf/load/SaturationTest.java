package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.beaconrelay.perf.results.Figure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SaturationTest {
  @ParameterizedTest
  @CsvSource({
    "0.99 0.95, 1.2, false, The relay was saturated:",
    "0.99 0.95, 2.0, false, The relay was saturated:",
    "0.99 0.00, 1.2, false, Only 1 of 2 event loops were saturated:",
    "0.85 0.85, 2.0, false, The limit was the generator.",
    "0.50 0.50, 1.0, true, The limit was the cores that generator and relay share.",
    "0.65 0.65 0.65, 1.0, false, The relay has used all its cores:",
    "0.30 0.30, 0.9, false, Neither relay nor generator was saturated.",
    "'', 2.0, false, The limit was the generator.",
    "'', 0.9, false, 'The limit was the relay, the network or too few pairs:'"
  })
  void namesTheLimit(String shares, double generator, boolean share, String verdict) {
    List<Double> loops =
        Stream.of(shares.split(" ", -1))
            .filter(each -> !each.isEmpty())
            .map(Double::valueOf)
            .toList();
    double relay = loops.stream().reduce(Double::sum).orElse(Double.NaN);
    List<Integer> ofRelay = loops.isEmpty() ? List.of() : share ? List.of(0, 1) : List.of(2, 3);
    BusyCores busy = new BusyCores(generator, List.of(0, 1), relay, ofRelay, 0, 0);
    assertThat(new Saturation(loops, busy).verdict()).startsWith(verdict);
  }

  @Test
  void countsOnlyTheTimeOfTheMeasurement() {
    Saturation saturation =
        Saturation.between(
            Map.of("1", Duration.ofSeconds(50), "2", Duration.ofSeconds(70)),
            Map.of("1", Duration.ofSeconds(60), "2", Duration.ofSeconds(75)),
            10,
            new BusyCores(1, List.of(0), 1.5, List.of(1, 2), 0, 0));
    assertThat(saturation.figures())
        .containsEntry(Figure.SATURATED_LOOPS, 1.0)
        .containsEntry(Figure.BUSIEST_LOOP, 100.0)
        .containsEntry(Figure.IDLEST_LOOP, 50.0);
  }
}
