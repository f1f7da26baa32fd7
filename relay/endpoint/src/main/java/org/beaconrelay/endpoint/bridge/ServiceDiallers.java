package org.beaconrelay.endpoint.bridge;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.beaconrelay.base.threads.Change;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.net.OpenSockets;
import org.beaconrelay.endpoint.status.EventRecord;
import org.beaconrelay.endpoint.status.NeededParts;
import org.beaconrelay.endpoint.status.PeerStatus;
import org.beaconrelay.endpoint.status.TrafficLedger;
import org.beaconrelay.machines.bridge.BridgePlan;
import org.beaconrelay.machines.bridge.ServiceLimits;
import org.beaconrelay.machines.bridge.ServiceTable;
import org.beaconrelay.machines.session.MemoryBudget;

/// The holder of a bridge's [ServiceTable]. It prepares and tests the next table, and hands it to
/// the plan.
///
/// **Thread:** any, but one change at a time.
final class ServiceDiallers {
  /// Longer than a connection may take, so that a refused reload can say why.
  private static final Duration TEST_TIMEOUT = Duration.ofSeconds(6);

  private final IoLoops loops;
  private final BridgePlan plan;
  private final TrafficLedger traffic;
  private final MemoryBudget memory;
  private final EventRecord events;

  /// The connections to the rows of all tables.
  private final OpenSockets sockets = new OpenSockets();

  private volatile ServiceTable<ServiceDialler> table = ServiceTable.empty();

  /// See [Bridge#withdrawnConnections].
  volatile int withdrawn;

  ServiceDiallers(
      IoLoops loops,
      BridgePlan plan,
      TrafficLedger traffic,
      MemoryBudget memory,
      EventRecord events) {
    this.loops = loops;
    this.plan = plan;
    this.traffic = traffic;
    this.memory = memory;
    this.events = events;
  }

  /// A table with these services. One that has not changed keeps its row, with all that is known of
  /// it.
  ServiceTable<ServiceDialler> tableOf(List<NamedService> services, ServiceLimits limits) {
    return new ServiceTable<>(services.stream().map(this::rowOf).toList(), limits);
  }

  private ServiceDialler rowOf(NamedService service) {
    ServiceDialler kept = table.find(service.offeredName());
    return kept != null && kept.service.equals(service)
        ? kept
        : new ServiceDialler(service, sockets, memory, events, System::nanoTime);
  }

  /// See [Bridge#prepareServices].
  void prepare(
      List<NamedService> services, ServiceLimits limits, Duration drainTimeout, Change change)
      throws IOException, InterruptedException {
    ServiceTable<ServiceDialler> next = tableOf(services, limits);
    List<ServiceDialler> added = without(next, table);
    added.forEach(ServiceDialler::keepQuiet);
    checkNow(added, TEST_TIMEOUT);
    if (!added.stream().allMatch(ServiceDiallers::works)) {
      List<ServiceDialler> dropped = without(table, next);
      checkNow(dropped, TEST_TIMEOUT);
      requireNoWorse(added, dropped);
    }
    change.onCommit(() -> commit(next, drainTimeout));
  }

  private static void requireNoWorse(List<ServiceDialler> added, List<ServiceDialler> dropped)
      throws IOException {
    Predicate<String> needed =
        NeededParts.of(
            names(added, _ -> true),
            names(dropped, ServiceDiallers::works),
            names(dropped, row -> !works(row)));
    for (ServiceDialler row : added) {
      if (needed.test(row.service.name()) && !works(row)) {
        throw new IOException(row.status().fault());
      }
    }
  }

  /// As configured, so that the default service is the same part at another port.
  private static Set<String> names(List<ServiceDialler> rows, Predicate<ServiceDialler> which) {
    return rows.stream().filter(which).map(row -> row.service.name()).collect(Collectors.toSet());
  }

  void commit(ServiceTable<ServiceDialler> next, Duration drainTimeout) {
    without(table, next).forEach(ServiceDialler::stop); // first: a new row can have the same name
    for (ServiceDialler row : without(next, table)) {
      row.start(isUsable -> plan.onService(row.name(), isUsable));
    }
    traffic.use(next.rows().stream().map(ServiceDialler::name).toList());
    table = next;
    loops.all().getFirst().await(() -> withdrawn = plan.useServices(next, drainTimeout));
  }

  private static List<ServiceDialler> without(
      ServiceTable<ServiceDialler> all, ServiceTable<ServiceDialler> others) {
    return all.rows().stream().filter(row -> !row.equals(others.find(row.name()))).toList();
  }

  private static boolean works(ServiceDialler row) {
    return row.status().acceptsConnections();
  }

  List<NamedService> services() {
    return table.rows().stream().map(row -> row.service).toList();
  }

  ServiceLimits limits() {
    return table.limits();
  }

  List<PeerStatus> status() {
    return table.rows().stream().map(ServiceDialler::status).toList();
  }

  /// See [ServiceDialler#check].
  void check() {
    table.rows().forEach(row -> row.check(loops.next()));
  }

  /// Checks all services at once: see [ServiceDialler#checkNow].
  void checkNow(Duration atMost) throws InterruptedException {
    checkNow(table.rows(), atMost);
  }

  private void checkNow(List<ServiceDialler> rows, Duration atMost) throws InterruptedException {
    CountDownLatch left = new CountDownLatch(rows.size());
    for (ServiceDialler row : rows) {
      Thread.ofVirtual()
          .name("beacon-bridge-services")
          .start(() -> row.checkNow(loops.next(), left::countDown));
    }
    boolean _ = left.await(atMost.toMillis(), TimeUnit.MILLISECONDS); // slow ones keep their state
  }

  /// Resets all connections, and waits until that is done.
  void close() {
    table.rows().forEach(ServiceDialler::stop);
    sockets.resetAll();
  }
}
