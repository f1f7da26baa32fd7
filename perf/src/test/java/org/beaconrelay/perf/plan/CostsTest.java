package org.beaconrelay.perf.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.junit.jupiter.api.Test;

final class CostsTest {
  private static MeasuredRun messages(String load, double perSecond, double cpuUs) {
    return new MeasuredRun(
        load,
        Map.of("load", load),
        MeasuredRun.RELAY,
        Map.of(Figure.PER_SECOND, perSecond, Figure.CPU_EACH, cpuUs));
  }

  private static MeasuredRun requests(String connections, double perSecond, double cpuUs) {
    return new MeasuredRun(
        "requests",
        Map.of("load", "requests", "connections", connections),
        MeasuredRun.RELAY,
        Map.of(Figure.PER_SECOND, perSecond, Figure.CPU_EACH, cpuUs));
  }

  private static MeasuredRun mixed(int messages, int pairings, Map<Figure, Double> figures) {
    Map<String, String> settings =
        Map.of("load", "mixed", "messages", "" + messages, "pairings", "" + pairings);
    return new MeasuredRun("mixed", settings, MeasuredRun.RELAY, figures);
  }

  private static Costs of(MeasuredRun... own) throws IOException {
    return Costs.of(List.of(own), Costs.published().runs());
  }

  @Test
  void theHighestLoadCountsWithItsMedian() throws IOException {
    Cost cost =
        of(
                messages("messages", 1_000, 90),
                messages("messages", 2_000, 80),
                messages("saturation", 50_000, 19),
                messages("saturation", 40_000, 60),
                messages("saturation", 48_000, 20))
            .of(Work.MESSAGES);

    assertThat(cost).isEqualTo(new Cost(Work.MESSAGES, 20 / 1e6, 48_000, 3, false));
  }

  @Test
  void aRunCountsWithTheRateThatItHasReached() throws IOException {
    Costs costs = of(mixed(0, 100, Map.of(Figure.PER_SECOND, 57.0, Figure.BUSY_CORES, 0.57)));

    assertThat(costs.of(Work.PAIRINGS).each()).isCloseTo(0.01, within(1e-9));
  }

  @Test
  void onlyRequestsOnNewConnectionsArePairings() throws IOException {
    Costs costs = of(requests("new", 200, 4_000), requests("kept", 20_000, 40));

    assertThat(costs.of(Work.PAIRINGS)).isEqualTo(new Cost(Work.PAIRINGS, 0.004, 200, 1, false));
  }

  @Test
  void javasCompilerDoesNotCount() throws IOException {
    Costs costs = of(mixed(0, 100, Map.of(Figure.BUSY_CORES, 0.8, Figure.COMPILER_CORES, 0.3)));

    assertThat(costs.of(Work.PAIRINGS).each()).isCloseTo(0.005, within(1e-9));
  }

  @Test
  void whatWasNotMeasuredIsPublished() throws IOException {
    Costs costs = of(messages("messages", 1_000, 90));

    assertThat(costs.all().values())
        .filteredOn(cost -> !cost.isPublished())
        .extracting(Cost::work)
        .containsExactly(Work.MESSAGES);
    assertThat(costs.basis(new Demand(Map.of(Work.MESSAGES, 1.0), 1, 0)))
        .isEqualTo(Usage.Basis.MEASURED);
    assertThat(costs.basis(new Demand(Map.of(Work.MESSAGES, 1.0, Work.BULK, 1.0))))
        .isEqualTo(Usage.Basis.PUBLISHED);
  }

  @Test
  void theRunsOfABridgeSayNothingAboutARelay() throws IOException {
    Map<Figure, Double> figures =
        Map.of(Figure.GIB_PER_SECOND, 1.0, Figure.CPU_PER_GIB, 0.9, Figure.MEMORY, 999.0);
    Costs costs = of(new MeasuredRun("bulk", Map.of("load", "bulk"), MeasuredRun.BRIDGE, figures));

    assertThat(costs.of(Work.BRIDGE_BULK).isPublished()).isFalse();
    assertThat(costs.of(Work.BULK).isPublished()).isTrue();
    assertThat(costs.relayBytes()).isEqualTo(of().relayBytes());
  }

  @Test
  void comparesTheCostsWithOtherLoads() throws IOException {
    Costs costs =
        of(
            mixed(1_000, 0, Map.of(Figure.BUSY_CORES, 0.1)),
            mixed(0, 10, Map.of(Figure.BUSY_CORES, 0.1)));
    List<MeasuredRun> others =
        List.of(
            mixed(1_000, 10, Map.of(Figure.BUSY_CORES, 0.1)),
            mixed(1_000, 20, Map.of(Figure.BUSY_CORES, 0.6)),
            mixed(1_000, 10, Map.of(Figure.BUSY_CORES, 0.9)),
            mixed(1_000, 10, Map.of(Figure.BUSY_CORES, 0.2)));

    assertThat(new Checks(others, costs).sections().toString())
        .contains("beside 2 loads", "1 are within 25 %", "+0 %", "-50 %");
  }
}
