package org.beaconrelay.app.admin.status;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;
import static java.util.Comparator.nullsLast;
import static java.util.Comparator.reverseOrder;
import static org.beaconrelay.base.text.Enums.word;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.beaconrelay.app.admin.api.ConnectionsJson;
import org.beaconrelay.app.admin.api.ConnectionsJson.Rest;
import org.beaconrelay.app.admin.api.ConnectionsJson.Table;
import org.beaconrelay.app.admin.api.EndpointTrafficJson;
import org.beaconrelay.app.admin.api.EndpointTrafficJson.Load;
import org.beaconrelay.app.admin.api.Selection;
import org.beaconrelay.app.admin.api.Selection.Order;
import org.beaconrelay.app.admin.facts.ProcessStats;
import org.beaconrelay.app.admin.http.AdminPort;
import org.beaconrelay.app.admin.http.Response;
import org.beaconrelay.endpoint.Endpoint;
import org.beaconrelay.endpoint.status.EndpointStatus;
import org.beaconrelay.endpoint.status.OpenConnection;
import org.beaconrelay.endpoint.status.Traffic;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// `/traffic` and `/connections` of a bridge or broker, which `beacon top` shows.
///
/// A request for rates compares two readings of the counters, a second apart. So a restart cannot
/// falsify a rate, and nothing runs or stays in memory while nobody asks.
///
/// **Thread:** any.
public final class TrafficPages {
  public static final List<Order> CONNECTION_ORDERS = List.of(Order.BYTES, Order.AGE, Order.DELAY);

  /// The most requests that read at once, because each holds a row for every broker or connection.
  static final int MAX_READERS = 4;

  /// The most requests that read or wait. The port's other connections stay free for probes.
  static final int MAX_REQUESTS = AdminPort.MAX_CONNECTIONS / 2;

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// A reading that is no older than this begins the next interval too. That halves the readings
  /// for a viewer, which asks again at once.
  private static final Duration FRESH = Duration.ofMillis(200);

  private record Reading(List<Long> loopBusyMs, Duration cpu, long atNs, Traffic traffic) {}

  private interface Page<E extends Exception> {
    Record read() throws InterruptedException, E;
  }

  private final Endpoint endpoint;
  private final Duration loopTimeout;
  private final Semaphore requests = new Semaphore(MAX_REQUESTS);
  private final Semaphore readers = new Semaphore(MAX_READERS, true);
  private volatile WeakReference<@Nullable Reading> latest = new WeakReference<>(null);

  public TrafficPages(Endpoint endpoint, Duration loopTimeout) {
    this.endpoint = endpoint;
    this.loopTimeout = loopTimeout;
  }

  private <E extends Exception> Response inTurn(Page<E> page) throws InterruptedException, E {
    if (!requests.tryAcquire()) {
      return Response.text(503, "too many requests for this page: try again later");
    }
    try {
      readers.acquire();
      try {
        return Response.json(page.read());
      } finally {
        readers.release();
      }
    } finally {
      requests.release();
    }
  }

  public Response traffic(Selection selection) throws InterruptedException, TimeoutException {
    return this.<TimeoutException>inTurn(() -> rates(selection));
  }

  private EndpointTrafficJson rates(Selection selection)
      throws InterruptedException, TimeoutException {
    Reading before = latest.get();
    if (before == null || System.nanoTime() - before.atNs > FRESH.toNanos()) {
      before = read();
    }
    TimeUnit.NANOSECONDS.sleep(before.atNs + INTERVAL.toNanos() - System.nanoTime());
    Reading after = read();
    latest = new WeakReference<>(after);
    EndpointStatus status = endpoint.status();
    return new TrafficRates(status.role(), before.traffic, after.traffic, after.atNs - before.atNs)
        .page(load(before, after, status), selection);
  }

  private Reading read() throws InterruptedException, TimeoutException {
    return new Reading(
        endpoint.loopBusyMs(loopTimeout),
        ProcessStats.readCpu(),
        System.nanoTime(),
        endpoint.traffic().read());
  }

  private static Load load(Reading before, Reading after, EndpointStatus status) {
    double elapsedMs = (after.atNs - before.atNs) / 1e6;
    long busiestMs =
        IntStream.range(0, after.loopBusyMs.size())
            .mapToLong(i -> after.loopBusyMs.get(i) - before.loopBusyMs.get(i))
            .max()
            .orElseThrow();
    return new Load(
        Math.round(100 * after.cpu.minus(before.cpu).toMillis() / elapsedMs),
        after.loopBusyMs.size(),
        // The loops read their clocks a moment before this thread.
        Math.clamp(Math.round(100 * busiestMs / elapsedMs), 0, 100),
        status.connections().open(),
        status.connections().limit(),
        status.role() == Role.BROKER ? status.connections().waiting() : null,
        status.sessions().bufferBytes(),
        status.sessions().bufferLimitBytes());
  }

  public Response connections(Selection selection) throws InterruptedException {
    return inTurn(
        () ->
            new ConnectionsJson(
                word(endpoint.status().role()),
                table(endpoint.traffic().connections(), selection)));
  }

  static Table table(List<OpenConnection> all, Selection selection) {
    Comparator<OpenConnection> busiest =
        comparingLong(row -> -row.bytesToService() - row.bytesFromService());
    Comparator<OpenConnection> oldest = comparingLong(row -> -row.ageMs());
    Comparator<OpenConnection> order =
        switch (selection.order()) {
          case BYTES -> busiest;
          case DELAY -> comparing(OpenConnection::waitMs, nullsLast(reverseOrder()));
          default -> oldest;
        };
    List<OpenConnection> shown =
        selection.first(
            all,
            row -> selection.wants(row.broker().orElse("")) || selection.wants(row.service()),
            order.thenComparing(oldest).thenComparing(busiest));
    int leftOut = all.size() - shown.size();
    return new Table(shown, leftOut == 0 ? null : new Rest(leftOut));
  }
}
