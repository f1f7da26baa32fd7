package org.beaconrelay.app.admin.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.beaconrelay.app.admin.api.Selection;
import org.beaconrelay.app.admin.api.Selection.Order;
import org.beaconrelay.base.text.JsonText;
import org.beaconrelay.base.text.JsonValue;
import org.beaconrelay.endpoint.status.OpenConnection;
import org.beaconrelay.endpoint.status.TimeHistogram;
import org.beaconrelay.endpoint.status.Traffic;
import org.beaconrelay.endpoint.status.Traffic.BrokerRow;
import org.beaconrelay.endpoint.status.Traffic.Counts;
import org.beaconrelay.endpoint.status.Traffic.ServiceRow;
import org.beaconrelay.endpoint.status.Traffic.Waits;
import org.beaconrelay.protocol.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The tables of `/traffic` and `/connections`.
final class TrafficRatesTest {
  private static final long SECOND_NS = 1_000_000_000;
  private static final String DOWN = "bytes_from_service_per_second";
  private static final Selection BUSIEST = new Selection(Order.BYTES, 3, "");

  private static BrokerRow broker(String name, long bytes) {
    return new BrokerRow(name, new Counts(0, bytes, 0, 0), 0, 1, 1);
  }

  private static BrokerRow absent(String name, long bytes) {
    return new BrokerRow(name, new Counts(0, bytes, 0, 0), 0, 0, Traffic.NO_TIME);
  }

  private static ServiceRow service(String name, long answers, long sumMs, long oldestMs) {
    TimeHistogram times = new TimeHistogram(List.of(answers), sumMs * 1_000_000);
    Waits waits = new Waits(oldestMs == 0 ? 0 : 1, oldestMs, 0L, 0, 0L, 0);
    return new ServiceRow(name, Counts.ZERO, 0, times, times, waits);
  }

  private static JsonValue json(Record fields) {
    return JsonValue.orNull(JsonText.of(fields).getBytes(UTF_8));
  }

  private static JsonValue tables(Traffic before, Traffic after, Selection selection) {
    return json(new TrafficRates(Role.BRIDGE, before, after, SECOND_NS).page(null, selection));
  }

  private static JsonValue brokers(List<BrokerRow> before, List<BrokerRow> after, Selection which) {
    return tables(new Traffic(before, List.of()), new Traffic(after, List.of()), which)
        .at("/brokers");
  }

  private static List<String> column(JsonValue table, String field) {
    return table.at("/rows").elements().stream().map(row -> row.at("/" + field).text()).toList();
  }

  private static List<BrokerRow> fleet(long bytes) {
    return new ArrayList<>(
        IntStream.range(0, 40_000).mapToObj(i -> broker("pod-" + i, bytes)).toList());
  }

  @ParameterizedTest
  @CsvSource({"BYTES, busy", "DELAY, far", "OPEN, full", "NEW, hasty", "REFUSED, denied"})
  void findsOneBrokerInAFleet(Order order, String name) {
    List<BrokerRow> before = fleet(0);
    before.add(broker("busy yesterday", 1L << 40));
    List<BrokerRow> after = fleet(10);
    after.add(broker("busy yesterday", 1L << 40));
    after.add(broker("busy", 1_000));
    after.add(new BrokerRow("far", Counts.ZERO, 0, 1, 120));
    after.add(new BrokerRow("full", Counts.ZERO, 9, 1, 1));
    after.add(new BrokerRow("hasty", new Counts(0, 0, 5, 0), 0, 1, 1));
    after.add(new BrokerRow("denied", new Counts(0, 0, 0, 5), 0, 1, 1));

    JsonValue table = brokers(before, after, new Selection(order, 3, ""));

    assertThat(column(table, "name")).hasSize(3).startsWith(name);
    assertThat(table.at("/rest/count").text()).isEqualTo("40003");
    Map.of(DOWN, 401_000L, "open", 9L, "opened_per_second", 5L, "refused_per_second", 5L)
        .forEach(
            (field, total) ->
                assertThat(
                        column(table, field).stream().mapToLong(Long::parseLong).sum()
                            + Long.parseLong(table.at("/rest/" + field).text()))
                    .as(field)
                    .isEqualTo(total));
  }

  @Test
  void aNameSelectsItsRows() {
    JsonValue table = brokers(fleet(0), fleet(1), new Selection(Order.BYTES, 3, "-39999"));
    assertThat(column(table, "name")).containsExactly("pod-39999");
    assertThat(table.at("/rest/" + DOWN).text()).isEqualTo("39999");
  }

  @Test
  void aForgottenBrokerIsNoBurst() {
    JsonValue table =
        brokers(
            List.of(broker("gone", 5_000), broker("back", 7_000), absent("quiet", 9)),
            List.of(absent(Traffic.OTHER, 12_030), broker("back", 4), absent("quiet", 9)),
            BUSIEST);
    assertThat(column(table, "name")).containsExactly("back");
    assertThat(column(table, DOWN)).containsExactly("4");
    assertThat(table.at("/rest/" + DOWN).text()).isEqualTo("30");
  }

  @Test
  void ratesAreForTheTimeThatHasPassed() {
    Traffic before = new Traffic(List.of(broker("a", 0)), List.of());
    Traffic after =
        new Traffic(List.of(new BrokerRow("a", new Counts(0, 400, 0, 1), 0, 1, 1)), List.of());
    JsonValue table =
        json(new TrafficRates(Role.BRIDGE, before, after, 4 * SECOND_NS).page(null, BUSIEST));
    assertThat(column(table.at("/brokers"), DOWN)).containsExactly("100");
    assertThat(column(table.at("/brokers"), "refused_per_second")).containsExactly("1");
    assertThat(table.at("/brokers/rest").kind()).isEqualTo(JsonValue.Kind.NULL);
  }

  @Test
  void aServiceShowsOnlyItsRecentTimes() {
    JsonValue table =
        tables(
                new Traffic(
                    List.of(),
                    List.of(
                        service("quick", 1, 9_000, 0),
                        service("slow", 1_000, 1_000, 0),
                        service("frozen", 5, 5, 0))),
                new Traffic(
                    List.of(),
                    List.of(
                        service("quick", 2, 9_001, 0),
                        service("slow", 1_002, 1_600, 0),
                        service("frozen", 5, 5, 8_000))),
                new Selection(Order.DELAY, 3, ""))
            .at("/services");
    assertThat(column(table, "name")).containsExactly("frozen", "slow", "quick");
    assertThat(column(table, "first_byte_us")).containsExactly("", "300000", "1000");
    assertThat(column(table, "oldest_wait_ms")).containsExactly("8000", "", "");
  }

  @ParameterizedTest
  @CsvSource({"1, 100, 1, 14", "100, 100, 5, 10", "100, 2, 13, 2"})
  void theTablesShareTheRows(int services, int brokers, int serviceRows, int brokerRows) {
    Traffic traffic =
        new Traffic(
            IntStream.range(0, brokers).mapToObj(i -> broker("b" + i, 0)).toList(),
            IntStream.range(0, services).mapToObj(i -> service("s" + i, 0, 0, 0)).toList());
    JsonValue tables = tables(traffic, traffic, new Selection(Order.BYTES, 15, ""));
    assertThat(tables.at("/services/rows").elements()).hasSize(serviceRows);
    assertThat(tables.at("/brokers/rows").elements()).hasSize(brokerRows);
  }

  @ParameterizedTest
  @CsvSource({"BYTES, '', 1", "AGE, '', 2", "DELAY, '', 3", "BYTES, shop, 2", "BYTES, db, 3"})
  void listsSomeConnectionsAndCountsTheOthers(Order order, String name, String port) {
    List<OpenConnection> all =
        List.of(
            new OpenConnection(Optional.of("batch"), "dl", 10, 0, 900, null, 1, 80),
            new OpenConnection(Optional.of("shop"), "dl", 99, 0, 5, null, 2, 80),
            new OpenConnection(Optional.of("batch"), "db", 20, 1, 0, 15L, 3, 80));
    JsonValue table = json(TrafficPages.table(all, new Selection(order, 1, name)));
    assertThat(column(table, "local_port")).containsExactly(port);
    assertThat(table.at("/rest/count").text()).isEqualTo("2");
  }
}
