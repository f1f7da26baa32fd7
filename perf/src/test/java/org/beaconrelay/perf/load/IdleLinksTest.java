package org.beaconrelay.perf.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.Map;
import org.beaconrelay.perf.results.Figure;
import org.junit.jupiter.api.Test;

final class IdleLinksTest {
  @Test
  void memoryThatHasShrunkIsNoFigure() {
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    Timeline timeline = new Timeline(null);

    IdleLinks.putEach(figures, Figure.PROCESS_MEMORY_EACH, -4_000, timeline);
    IdleLinks.putEach(figures, Figure.KERNEL_MEMORY_EACH, 4_000, timeline);

    assertThat(figures).isEqualTo(Map.of(Figure.KERNEL_MEMORY_EACH, 4_000.0));
    assertThat(timeline.verdict()).singleElement().asString().contains("process each", "links=");
  }
}
