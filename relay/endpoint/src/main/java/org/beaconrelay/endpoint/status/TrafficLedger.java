package org.beaconrelay.endpoint.status;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.beaconrelay.endpoint.status.BrokerAccounts.BrokerAccount;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.Socket;
import org.beaconrelay.machines.session.LocalSocket;
import org.jspecify.annotations.Nullable;

/// Counts the [Traffic] of a bridge or broker. Readers work on their own thread, and no event loop
/// waits for them.
///
/// **Thread:** any. A method with a [LocalSocket] runs on its loop, before it has carried data.
public final class TrafficLedger {
  /// So many services keep their rows after a reload has removed them. The counts of earlier ones
  /// move to [Traffic#OTHER].
  static final int MAX_FORMER_SERVICES = 64;

  private final Loop clock;
  private final ServiceAccount otherServices = new ServiceAccount(Traffic.OTHER);
  private final BrokerAccounts brokers = new BrokerAccounts();

  /// The services in use, and then the former ones, the latest first. The map is only replaced.
  private volatile Map<String, ServiceAccount> services = Map.of();

  /// @param services the services of a bridge, or of a broker's listeners
  public TrafficLedger(Loop clock, Collection<String> services) {
    this.clock = clock;
    use(services);
    this.services.values().forEach(ServiceAccount::showInMetrics);
  }

  /// Counts these services from now on. Call it before they get a caller, and on no event loop.
  public synchronized void use(Collection<String> names) {
    Map<String, ServiceAccount> next = new LinkedHashMap<>();
    for (String name : names) {
      String shown = name.isEmpty() ? Traffic.DEFAULT_SERVICE : name;
      next.putIfAbsent(name, services.getOrDefault(name, new ServiceAccount(shown)));
    }
    int maxRows = next.size() + MAX_FORMER_SERVICES;
    services.forEach(
        (name, account) -> {
          account.isFormer = !next.containsKey(name);
          if (!account.isFormer || next.size() < maxRows || account.open.get() > 0) {
            next.put(name, account);
          } else {
            otherServices.add(account.counts());
          }
        });
    services = next;
  }

  private ServiceAccount accountOf(String service) {
    return services.getOrDefault(service, otherServices);
  }

  // ---- at a broker

  /// Counts a caller until its socket is closed.
  public void onCaller(String service, LocalSocket leg, int localPort, int remotePort) {
    meter(leg, accountOf(service), null, localPort, remotePort);
  }

  // ---- at a bridge

  /// Counts the tunnel of an admitted broker until it is closed. It can block, so call it on no
  /// event loop.
  ///
  /// @param roundTripMs negative until one was measured
  public void onTunnel(String broker, Socket socket, LongSupplier roundTripMs) {
    BrokerAccount account = brokers.hold(broker);
    account.tunnels.add(roundTripMs);
    socket.whenClosed(
        () -> {
          account.tunnels.remove(roundTripMs);
          account.release();
        });
    brokers.forgetIfDue();
  }

  /// Counts a connection to a service until its socket is closed.
  public void onConnected(
      String broker,
      String service,
      long connectNs,
      LocalSocket leg,
      int localPort,
      int remotePort) {
    ServiceAccount to = accountOf(service);
    to.connect.record(connectNs);
    meter(leg, to, brokers.hold(broker), localPort, remotePort);
  }

  /// @param service any text
  public void onRefused(String broker, String service) {
    accountOf(service).refused.incrementAndGet();
    BrokerAccount account = brokers.hold(broker);
    account.refused.incrementAndGet();
    account.release();
  }

  private static void meter(
      LocalSocket leg,
      ServiceAccount service,
      @Nullable BrokerAccount broker,
      int localPort,
      int remotePort) {
    ConnectionMeter meter =
        new ConnectionMeter(leg.socket(), service, broker, localPort, remotePort);
    leg.reportTo(meter);
    service.connections.add(meter);
    service.onOpened();
    if (broker != null) {
      broker.onOpened();
    }
    leg.socket()
        .whenClosed(
            () -> {
              meter.endWait();
              service.connections.remove(meter);
              service.open.decrementAndGet();
              if (broker != null) {
                broker.open.decrementAndGet();
                broker.release();
              }
            });
  }

  // ---- reading

  /// Has each connected broker by name, and the busiest of those that have left. The counts of a
  /// broker that is forgotten move to [Traffic#OTHER].
  public Traffic read() {
    return new Traffic(brokers.readAll(), readServices(account -> account));
  }

  /// Has a bounded number of brokers by name, whose rows never go. No count ever falls. A row that
  /// appears after the start is 0 in its first reading.
  public Traffic readForMetrics() {
    return new Traffic(
        brokers.readSeries(),
        readServices(
            account -> account.showInMetrics() ? account : new ServiceAccount(account.name)));
  }

  /// Synchronized, so that the counts of a former service are in exactly one row.
  private synchronized List<Traffic.ServiceRow> readServices(UnaryOperator<ServiceAccount> view) {
    List<ServiceAccount> accounts = new ArrayList<>(services.values());
    if (otherServices.refused.get() > 0 || otherServices.opened.get() > 0) {
      accounts.add(otherServices);
    }
    long nowNs = nowNs();
    return accounts.stream().map(view).map(account -> account.read(nowNs)).toList();
  }

  /// In no order.
  public List<OpenConnection> connections() {
    long nowNs = nowNs();
    List<OpenConnection> rows = new ArrayList<>();
    for (ServiceAccount service : services.values()) {
      service.connections.forEach(connection -> rows.add(connection.read(nowNs)));
    }
    return rows;
  }

  private long nowNs() {
    return TimeUnit.MILLISECONDS.toNanos(clock.nowMs());
  }
}
