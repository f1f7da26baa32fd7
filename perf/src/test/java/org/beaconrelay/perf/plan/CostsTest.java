package org.beaconrelay.perf.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.beaconrelay.perf.plan.Runs.bulk;
import static org.beaconrelay.perf.plan.Runs.requests;
import static org.beaconrelay.perf.plan.Runs.with;
import static org.beaconrelay.perf.results.MeasuredRun.BRIDGE;
import static org.beaconrelay.perf.results.MeasuredRun.BROKER;
import static org.beaconrelay.perf.results.MeasuredRun.RELAY;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.beaconrelay.perf.results.Figure;
import org.beaconrelay.perf.results.MeasuredRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CostsTest {
  private static final Source HOST = Runs.file("host", true, Runs.host());

  private static MeasuredRun mixed(int messages, int pairings, Map<Figure, Double> figures) {
    return Runs.of(
        RELAY,
        Map.of("load", "mixed", "messages", "" + messages, "pairings", "" + pairings),
        figures);
  }

  private static Costs of(MeasuredRun... own) {
    return Costs.of(List.of(Runs.file("own", false, List.of(own))), List.of(HOST));
  }

  @Test
  void theHighestLoadCountsWithItsMedian() {
    Cost cost =
        of(
                requests(BRIDGE, 1_000, 90),
                requests(BRIDGE, 2_000, 80),
                requests(BRIDGE, 50_000, 19),
                requests(BRIDGE, 40_000, 60),
                requests(BRIDGE, 48_000, 20))
            .of(Work.BRIDGE_REQUESTS);

    assertThat(cost)
        .extracting(Cost::each, Cost::load, Cost::runs, Cost::isPublished)
        .containsExactly(20 / 1e6, 48_000.0, 3, false);
  }

  @Test
  void aRequestCostsTheRelayWhatItWasMeasuredToCost() {
    assertThat(of(requests(RELAY, 1_000, 30)).busyCores(Demand.ofTraffic(RELAY, 10_000, 0)))
        .isCloseTo(0.3, within(1e-9));
  }

  @Test
  void eachCostIsTheHighestOfAnyHost() {
    Source other = Runs.file("other", true, List.of(bulk(RELAY, 3), bulk(BRIDGE, 1)));
    Costs costs = Costs.of(List.of(), List.of(HOST, other));

    assertThat(costs.of(Work.BULK).source()).isEqualTo(other);
    assertThat(costs.of(Work.BRIDGE_BULK).source()).isEqualTo(HOST);
    assertThat(costs.withHost(other).of(Work.BRIDGE_BULK).source()).isEqualTo(other);
    assertThat(of(bulk(BRIDGE, 9)).withHost(other).of(Work.BRIDGE_BULK).isPublished()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"load=bulk", "mbit=max", "brokers=2", "streams=4"})
  void cheapBulkDataCanOnlyRaiseTheCost(String setting) {
    assertThat(of(bulk(RELAY, 0.1)).of(Work.BULK).isPublished()).isFalse();
    assertThat(of(with(bulk(RELAY, 0.1), setting)).of(Work.BULK).isPublished()).isTrue();
    assertThat(of(with(bulk(RELAY, 5), setting)).of(Work.BULK).isPublished()).isFalse();
    assertThat(of(with(bulk(RELAY, 0.1), setting), bulk(RELAY, 0.5)).of(Work.BULK).traffic())
        .isEqualTo(TrafficKind.PACED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"load=saturation", "requests=max", "brokers=2", "connections=kept"})
  void cheapRequestsDoNotLowerTheCost(String setting) {
    MeasuredRun run = requests(RELAY, 1_000, 1);
    assertThat(of(run).of(Work.MESSAGES).isPublished()).isFalse();
    assertThat(of(with(run, setting)).of(Work.MESSAGES).isPublished()).isTrue();
  }

  @Test
  void onlyBrokersInTheirOwnProcessesCount() {
    MeasuredRun run = with(requests(BROKER, 1_000, 1), "brokers=1 broker-processes=own");
    assertThat(of(run).of(Work.BROKER_REQUESTS).isPublished()).isFalse();
    assertThat(of(with(run, "broker-processes=shared")).of(Work.BROKER_REQUESTS).isPublished())
        .isTrue();
  }

  @Test
  void aRunCountsWithTheRateThatItHasReached() {
    Costs costs = of(mixed(0, 100, Map.of(Figure.PER_SECOND, 57.0, Figure.BUSY_CORES, 0.57)));

    assertThat(costs.of(Work.PAIRINGS).each()).isCloseTo(0.01, within(1e-9));
  }

  @Test
  void onlyRequestsOnNewConnectionsArePairings() {
    Costs costs =
        of(
            with(Runs.each(RELAY, "requests", 200, 8_000), "connections=new"),
            with(Runs.each(RELAY, "requests", 20_000, 40), "connections=kept"));

    assertThat(costs.of(Work.PAIRINGS).each()).isEqualTo(0.008);
  }

  @Test
  void javasCompilerDoesNotCount() {
    Costs costs = of(mixed(0, 50, Map.of(Figure.BUSY_CORES, 0.8, Figure.COMPILER_CORES, 0.3)));

    assertThat(costs.of(Work.PAIRINGS).each()).isCloseTo(0.01, within(1e-9));
  }

  @Test
  void whatWasNotMeasuredIsPublished() {
    Costs costs = of(requests(RELAY, 1_000, 90));

    assertThat(costs.all().values())
        .filteredOn(cost -> !cost.isPublished())
        .extracting(Cost::work)
        .containsExactly(Work.MESSAGES);
    assertThat(costs.basis(new Demand(Map.of(Work.MESSAGES, 1.0), 1, 0)))
        .isEqualTo(Usage.Basis.MEASURED);
    assertThat(costs.basis(new Demand(Map.of(Work.MESSAGES, 1.0, Work.BULK, 1.0))))
        .isEqualTo(Usage.Basis.PUBLISHED);
  }

  /// As in stored calibrations of earlier releases.
  @Test
  void theRunsOfABridgeSayNothingAboutARelay() {
    Costs costs = of(with(with(bulk(BRIDGE, 0.9), "load=bulk"), Figure.MEMORY, 999));

    assertThat(costs.of(Work.BRIDGE_BULK).isPublished()).isFalse();
    assertThat(costs.of(Work.BULK).isPublished()).isTrue();
    assertThat(costs.relayBytes()).isEqualTo(of().relayBytes());
  }

  @Test
  void comparesTheCostsWithOtherLoads() {
    Costs costs =
        of(
            mixed(1_000, 0, Map.of(Figure.BUSY_CORES, 0.1)),
            mixed(0, 10, Map.of(Figure.BUSY_CORES, 0.1)));
    List<MeasuredRun> others =
        List.of(
            mixed(1_000, 10, Map.of(Figure.BUSY_CORES, 0.1)),
            mixed(1_000, 20, Map.of(Figure.BUSY_CORES, 0.6)),
            mixed(1_000, 10, Map.of(Figure.BUSY_CORES, 0.9)),
            mixed(1_000, 10, Map.of(Figure.BUSY_CORES, 0.2)),
            with(requests(BRIDGE, 5_000, 80), Figure.BUSY_CORES, 0.25));

    assertThat(new Checks(others, costs).sections().toString())
        .contains("beside 3 loads", "1 are within 25 %", "+0 %", "-50 %", "+100 %");
  }

  @Test
  void thePublishedMeasurementsAreUndisturbed() throws IOException {
    assertThat(Source.published())
        .hasSizeGreaterThan(1)
        .allSatisfy(source -> assertThat(Doubt.of(source)).isEmpty());
  }
}
