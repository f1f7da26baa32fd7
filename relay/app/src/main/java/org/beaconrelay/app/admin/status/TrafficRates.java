package org.beaconrelay.app.admin.status;

import static java.util.Comparator.comparingLong;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.beaconrelay.base.text.Enums.word;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.beaconrelay.app.admin.api.EndpointTrafficJson;
import org.beaconrelay.app.admin.api.EndpointTrafficJson.Broker;
import org.beaconrelay.app.admin.api.EndpointTrafficJson.Brokers;
import org.beaconrelay.app.admin.api.EndpointTrafficJson.Connect;
import org.beaconrelay.app.admin.api.EndpointTrafficJson.Load;
import org.beaconrelay.app.admin.api.EndpointTrafficJson.Rates;
import org.beaconrelay.app.admin.api.EndpointTrafficJson.Rest;
import org.beaconrelay.app.admin.api.EndpointTrafficJson.Service;
import org.beaconrelay.app.admin.api.EndpointTrafficJson.Services;
import org.beaconrelay.app.admin.api.Selection;
import org.beaconrelay.app.admin.api.Selection.Order;
import org.beaconrelay.endpoint.status.TimeHistogram;
import org.beaconrelay.endpoint.status.Traffic;
import org.beaconrelay.endpoint.status.Traffic.BrokerRow;
import org.beaconrelay.endpoint.status.Traffic.Counts;
import org.beaconrelay.endpoint.status.Traffic.ServiceRow;
import org.beaconrelay.endpoint.status.Traffic.Waits;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// The tables of `/traffic` at a bridge or broker: the traffic between two readings.
public record TrafficRates(Role role, Traffic before, Traffic after, long elapsedNs) {
  public static final List<Order> ORDERS =
      List.of(Order.BYTES, Order.OPEN, Order.NEW, Order.REFUSED, Order.DELAY);

  private static final double NS_PER_S = 1e9;

  /// A broker or service.
  ///
  /// @param moved between the readings
  /// @param delayMs see [Order#DELAY]
  /// @param source the later reading
  private record Row<T>(String name, Counts moved, int open, long delayMs, T source) {}

  /// Services get a third of the rows, and the rows that brokers do not need.
  EndpointTrafficJson page(@Nullable Load load, Selection selection) {
    List<Row<BrokerRow>> brokers = brokers(selection.order());
    List<Row<ServiceRow>> services = services();
    int limit = selection.rows();
    int serviceRows =
        Math.min(
            matches(services, selection),
            Math.max(Math.ceilDiv(limit, 3), limit - matches(brokers, selection)));
    Services byService =
        table(
            services,
            total(Traffic::services, ServiceRow::counts),
            selection.withRows(serviceRows),
            this::service,
            Services::new);
    if (role != Role.BRIDGE) {
      return new EndpointTrafficJson(word(role), load, byService, Optional.empty());
    }
    Brokers byBroker =
        table(
            brokers,
            total(Traffic::brokers, BrokerRow::counts),
            selection.withRows(limit - serviceRows),
            TrafficRates::broker,
            Brokers::new);
    return new EndpointTrafficJson(word(role), load, byService, Optional.of(byBroker));
  }

  private static <T> int matches(List<Row<T>> rows, Selection selection) {
    return (int) rows.stream().filter(row -> selection.wants(row.name)).count();
  }

  private <T> Counts total(Function<Traffic, List<T>> rows, Function<T, Counts> counts) {
    return Counts.sum(rows.apply(after), counts).minus(Counts.sum(rows.apply(before), counts));
  }

  /// The brokers that are connected, or were in between. Without [Traffic#OTHER], which grows by
  /// all that a broker has ever carried when the bridge forgets it.
  private List<Row<BrokerRow>> brokers(Order order) {
    Map<String, Counts> earlier = HashMap.newHashMap(before.brokers().size());
    before.brokers().forEach(row -> earlier.put(row.name(), row.counts()));
    List<Row<BrokerRow>> rows = new ArrayList<>(after.brokers().size());
    for (BrokerRow row : after.brokers()) {
      Counts moved = since(earlier.getOrDefault(row.name(), Counts.ZERO), row.counts());
      boolean isPresent = row.tunnels() > 0 || row.open() > 0 || !moved.equals(Counts.ZERO);
      if (isPresent && !row.name().equals(Traffic.OTHER)) {
        long delayMs = order == Order.DELAY ? row.roundTripMs() : 0;
        rows.add(new Row<>(row.name(), moved, row.open(), delayMs, row));
      }
    }
    return rows;
  }

  /// A broker that was forgotten and has returned counts from 0 again.
  private static Counts since(Counts earlier, Counts now) {
    if (now.equals(earlier)) {
      return Counts.ZERO; // most of a fleet
    }
    Counts moved = now.minus(earlier);
    long least =
        Math.min(
            Math.min(moved.toServiceBytes(), moved.fromServiceBytes()),
            Math.min(moved.opened(), moved.refused()));
    return least < 0 ? now : moved;
  }

  private List<Row<ServiceRow>> services() {
    List<Row<ServiceRow>> rows = new ArrayList<>();
    for (ServiceRow row : after.services()) {
      ServiceRow earlier = earlier(row);
      Counts moved = earlier == null ? row.counts() : row.counts().minus(earlier.counts());
      Long firstByteUs = meanUs(row, ServiceRow::firstByte);
      long delayMs =
          Math.max(row.waits().oldestWaitMs(), firstByteUs == null ? 0 : firstByteUs / 1000);
      rows.add(new Row<>(row.name(), moved, row.open(), delayMs, row));
    }
    return rows;
  }

  private @Nullable ServiceRow earlier(ServiceRow row) {
    return before.services().stream()
        .filter(each -> each.name().equals(row.name()))
        .findFirst()
        .orElse(null);
  }

  /// @return null if no such time has ended between the readings
  private @Nullable Long meanUs(ServiceRow row, Function<ServiceRow, TimeHistogram> which) {
    ServiceRow earlier = earlier(row);
    TimeHistogram added =
        earlier == null ? which.apply(row) : which.apply(row).minus(which.apply(earlier));
    return added.count() == 0 ? null : NANOSECONDS.toMicros(added.sumNs() / added.count());
  }

  private Service service(ServiceRow row, Rates rates) {
    Waits waits = row.waits();
    return new Service(
        row.name(),
        rates,
        waits.waiting(),
        waits.waiting() == 0 ? null : waits.oldestWaitMs(),
        meanUs(row, ServiceRow::firstByte),
        role == Role.BRIDGE ? new Connect(meanUs(row, ServiceRow::connect)) : null);
  }

  private static Broker broker(BrokerRow row, Rates rates) {
    return new Broker(row.name(), rates, row.tunnels(), Traffic.orNull(row.roundTripMs()));
  }

  /// @param total the growth of all counters, also for names that are gone
  private <S, R, T> T table(
      List<Row<S>> all,
      Counts total,
      Selection selection,
      BiFunction<S, Rates, R> toRow,
      BiFunction<List<R>, @Nullable Rest, T> toTable) {
    Counts left = total;
    int leftOpen = all.stream().mapToInt(Row::open).sum();
    List<R> shown = new ArrayList<>();
    for (Row<S> row :
        selection.first(all, each -> selection.wants(each.name), comparator(selection.order()))) {
      shown.add(toRow.apply(row.source, rates(row.moved, row.open)));
      left = left.minus(row.moved);
      leftOpen -= row.open;
    }
    int leftOut = all.size() - shown.size();
    boolean hasRest = leftOut > 0 || !left.equals(Counts.ZERO);
    return toTable.apply(shown, hasRest ? new Rest(leftOut, rates(left, leftOpen)) : null);
  }

  /// Equal rows stand in the order of their names, so that they do not jump.
  private static <T> Comparator<Row<T>> comparator(Order order) {
    Comparator<Row<T>> byFigure =
        switch (order) {
          case BYTES -> comparingLong(row -> -row.moved.bytes());
          case OPEN -> comparingLong(row -> -row.open);
          case NEW -> comparingLong(row -> -row.moved.opened());
          case REFUSED -> comparingLong(row -> -row.moved.refused());
          case DELAY -> comparingLong(row -> -row.delayMs);
          case AGE -> throw new IllegalArgumentException("only connections have an age");
        };
    return byFigure.thenComparingInt(row -> -row.open).thenComparing(Row::name);
  }

  private Rates rates(Counts moved, int open) {
    return new Rates(
        perSecond(moved.toServiceBytes()),
        perSecond(moved.fromServiceBytes()),
        open,
        perSecond(moved.opened()),
        perSecond(moved.refused()));
  }

  /// Rounds up, so that a single refusal shows.
  private long perSecond(long count) {
    return (long) Math.ceil(count * NS_PER_S / elapsedNs);
  }
}
