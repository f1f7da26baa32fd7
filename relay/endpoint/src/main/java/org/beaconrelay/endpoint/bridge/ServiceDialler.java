package org.beaconrelay.endpoint.bridge;

import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.beaconrelay.base.net.HostNames;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.endpoint.net.ConnectionRace;
import org.beaconrelay.endpoint.net.Descriptor;
import org.beaconrelay.endpoint.net.DescriptorReserve;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.net.KernelBuffers;
import org.beaconrelay.endpoint.net.OpenSockets;
import org.beaconrelay.endpoint.net.PlainSocket;
import org.beaconrelay.endpoint.status.EventRecord;
import org.beaconrelay.endpoint.status.PeerStatus;
import org.beaconrelay.endpoint.status.PeerStatus.Peer;
import org.beaconrelay.endpoint.status.PeerStatus.State;
import org.beaconrelay.endpoint.status.Reachability;
import org.beaconrelay.machines.Grant;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.bridge.Service;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.machines.session.MemoryBudget;
import org.beaconrelay.machines.tunnel.OpenRequest;
import org.jspecify.annotations.Nullable;

/// The bridge's client for one service. It connects, and records whether the service is reachable.
///
/// **Thread:** any.
final class ServiceDialler implements Service {
  private static final int CONNECT_TIMEOUT_MS = 5_000;

  /// How long a successful connection proves that a service on this host can be reached.
  private static final Duration LOOK_INTERVAL = Duration.ofMinutes(1);

  /// How long brokers avoid a service that is not tested, after a caller has not reached it.
  private static final Duration AVOID_TIME = Duration.ofSeconds(30);

  private static final Duration HEALTH_CHECK_INTERVAL = Duration.ofSeconds(1);

  final NamedService service;
  private final Grant grant;
  private final String name;
  private final MemoryBudget memory;
  private final EventRecord events;
  private final Reachability reachability;
  private final LongSupplier clockNs;
  private final OpenSockets sockets;
  private final AtomicInteger open = new AtomicInteger();
  private final Map<IoLoop, ConnectQueue<PlainSocket>> queues = new ConcurrentHashMap<>();
  private volatile long connectedNs;
  private volatile long failedNs;
  private volatile boolean isHere;
  private volatile @Nullable SocketAddress lastGood;
  private Consumer<Boolean> listener = _ -> {};
  private boolean isConnectable = true;
  private boolean wasUsable = true;

  /// Null if the service has no health check.
  private volatile @Nullable Reachability health;

  private @Nullable Thread healthChecks;

  /// @param sockets gets each connection
  ServiceDialler(
      NamedService service,
      OpenSockets sockets,
      MemoryBudget memory,
      EventRecord events,
      LongSupplier clockNs) {
    this.sockets = sockets;
    this.name = service.offeredName();
    this.memory = memory;
    this.events = events;
    this.service = service;
    this.grant = service.grant();
    this.clockNs = clockNs;
    this.connectedNs = clockNs.getAsLong();
    this.reachability = new Reachability(new Peer("service", service.toString(), ""), events);
  }

  // ---- its time in the table

  /// Keeps the results of tests out of log and counters until [#start], because the reload can
  /// still be refused.
  void keepQuiet() {
    reachability.keepQuiet();
  }

  /// Begins the health checks, and the reports.
  ///
  /// @param next gets whether the service is usable. It is called at once, and after each change.
  synchronized void start(Consumer<Boolean> next) {
    reachability.endQuiet();
    HealthProbe.Source source = service.health();
    if (source != null) {
      Consumer<String> results = expectHealth();
      healthChecks =
          Thread.ofVirtual()
              .name("beacon-bridge-health")
              .start(Failures.retrying(() -> checkHealth(source, results)));
    }
    listener = next;
    next.accept(wasUsable);
  }

  /// Ends what [#start] has begun. Open connections continue.
  synchronized void stop() {
    listener = _ -> {};
    if (healthChecks != null) {
      healthChecks.interrupt();
    }
  }

  private static void checkHealth(HealthProbe.Source source, Consumer<String> results) {
    try (HealthProbe probe = source.open()) {
      do {
        String problem = probe.check();
        if (!Thread.currentThread().isInterrupted()) {
          results.accept(problem);
        }
      } while (Waits.sleep(HEALTH_CHECK_INTERVAL));
    }
  }

  private synchronized void report(boolean hasConnected) {
    isConnectable = hasConnected;
    report();
  }

  /// Under the lock, so that the changes arrive in their order.
  private synchronized void report() {
    Reachability checked = health;
    boolean isUsable = isConnectable && (checked == null || checked.status().isConnected());
    if (isUsable != wasUsable) {
      wasUsable = isUsable;
      listener.accept(isUsable);
    }
  }

  /// From now on, brokers avoid the service unless its health check has passed. Callers that come
  /// all the same are connected.
  ///
  /// @return takes each result of the check: why it has failed, or an empty text
  Consumer<String> expectHealth() {
    Reachability checked =
        new Reachability(new Peer(PeerStatus.HEALTH, service.toString(), ""), events);
    health = checked;
    report();
    return problem -> {
      if (problem.isEmpty()) {
        checked.onConnected();
      } else {
        checked.onFailure(problem);
      }
      checked.reportNews();
      report();
    };
  }

  // ---- for the plan

  @Override
  public String name() {
    return name;
  }

  @Override
  public boolean isDefault() {
    return service.name().isEmpty();
  }

  /// 0 for a Unix socket.
  int port() {
    return service.address() instanceof ServiceAddress.Tcp(HostPort target) ? target.port() : 0;
  }

  @Override
  public Grant grant() {
    return grant;
  }

  @Override
  public boolean passesOn(OpenRequest request) {
    CallerProxyHeader header = service.proxyHeader();
    return header != null && header.covers(request.caller());
  }

  @Override
  public void lookUp(Consumer<Boolean> result) {
    Thread.ofVirtual()
        .name("beacon-bridge-connect")
        .start(
            () -> {
              boolean isFound = false;
              try {
                isFound = lookUp();
              } finally {
                result.accept(isFound); // later callers join this lookup until it has a result
              }
            });
  }

  @Override
  public void connect(OpenRequest request, Loop loop, Consumer<@Nullable LocalSocket> result) {
    Runnable connect = () -> connectCaller(request, (IoLoop) loop, result);
    if (hasToResolve() || service.proxyHeader() != null) {
      Thread.ofVirtual().name("beacon-bridge-connect").start(connect);
    } else {
      connect.run();
    }
  }

  private void connectCaller(
      OpenRequest request, IoLoop loop, Consumer<@Nullable LocalSocket> result) {
    CallerProxyHeader proxyHeader = service.proxyHeader();
    InetSocketAddress shownCaller =
        proxyHeader == null ? null : proxyHeader.check(request.caller());
    connect(
        loop,
        request.isTest(),
        connection -> {
          if (connection == null) {
            result.accept(null);
            return;
          }
          if (proxyHeader != null && connection.isOpen()) {
            // At once, because the service may have to speak first.
            connection.write(proxyHeader.header(shownCaller, connection.remoteAddress()));
            connection.flush();
          }
          result.accept(connection.local());
        });
  }

  /// Whether a new connection would block.
  private boolean hasToResolve() {
    return service.address() instanceof ServiceAddress.Tcp(HostPort target)
        && !HostNames.isKnown(target.host());
  }

  @Override
  public boolean hasAddress() {
    return !(service.address() instanceof ServiceAddress.Tcp(HostPort target))
        || HostNames.hasAnswer(target.host());
  }

  /// Blocks while it resolves the name. A failure counts like that of a connection.
  ///
  /// @return whether the service has an address
  private boolean lookUp() {
    try {
      List<SocketAddress> _ = addresses();
      return true;
    } catch (IOException e) {
      fail(e);
      return false;
    }
  }

  PeerStatus status() {
    PeerStatus connects = reachability.status();
    Reachability checked = health;
    PeerStatus checks = checked == null ? connects : checked.status();
    return connects.isConnected() && !checks.isConnected() ? checks : connects;
  }

  /// Connects. Blocks while it resolves the name.
  ///
  /// @param isTest see [PlainSocket#stayHalfOpen]
  /// @param result gets the connection on `loop`, or null if there is none
  void connect(IoLoop loop, boolean isTest, Consumer<@Nullable PlainSocket> result) {
    try {
      List<SocketAddress> addresses = addresses();
      ConnectQueue<PlainSocket> queue =
          queues.computeIfAbsent(loop, _ -> new ConnectQueue<>(loop, CONNECT_TIMEOUT_MS));
      loop.execute(() -> queue.connect(addresses, course(loop, isTest, result)));
    } catch (IOException e) {
      fail(e);
      loop.execute(() -> result.accept(null));
    }
  }

  /// @return the addresses, the one that worked last first
  private List<SocketAddress> addresses() throws IOException {
    if (service.address() instanceof ServiceAddress.Tcp(HostPort target)) {
      List<SocketAddress> addresses = new ArrayList<>();
      for (InetAddress address : HostNames.resolve(target.host())) {
        addresses.add(new InetSocketAddress(address, target.port()));
      }
      SocketAddress good = lastGood;
      if (good != null && addresses.remove(good)) {
        addresses.addFirst(good);
      }
      return addresses;
    }
    return List.of(new DomainSocketAddress(((ServiceAddress.Unix) service.address()).path()));
  }

  private ConnectionRace.Course<SocketAddress, PlainSocket> course(
      IoLoop loop, boolean isTest, Consumer<@Nullable PlainSocket> result) {
    return new ConnectionRace.Course<>() {
      @Override
      public PlainSocket connect(SocketAddress address, Consumer<@Nullable IOException> done)
          throws IOException {
        Descriptor descriptor = DescriptorReserve.FOR_SERVICES.check(Descriptor.openFor(address));
        KernelBuffers.prepare(descriptor);
        PlainSocket socket = new PlainSocket(loop, descriptor, memory, events);
        if (isTest) {
          socket.stayHalfOpen();
        }
        socket.connect(address, Duration.ofMillis(CONNECT_TIMEOUT_MS), done);
        return socket;
      }

      @Override
      public void onConnected(SocketAddress address, PlainSocket connection) {
        connection.start();
        lastGood = address;
        connectedNs = clockNs.getAsLong();
        sockets.add(connection);
        open.incrementAndGet();
        connection.whenClosed(open::decrementAndGet);
        reachability.onConnected();
        report(true);
        result.accept(connection);
      }

      @Override
      public void onFailure(SocketAddress address, IOException problem, boolean isLast) {
        fail(problem);
        result.accept(null);
      }
    };
  }

  private void fail(Throwable problem) {
    failedNs = clockNs.getAsLong();
    reachability.onFailure(ErrorText.of(problem));
    report(false);
  }

  // ---- checks

  /// Finds out whether the service can be reached, unless its callers have shown that. Call it
  /// regularly. Blocks while it resolves the name.
  ///
  /// It never connects again to a service that works, because some networks turn each test into a
  /// whole connection.
  void check(IoLoop loop) {
    reachability.reportNews();
    State state = reachability.status().state();
    Duration age = Duration.ofNanos(clockNs.getAsLong() - connectedNs);
    if (state == State.CONNECTED && (open.get() > 0 || age.compareTo(LOOK_INTERVAL) < 0)) {
      return;
    }
    boolean wasHere = isHere;
    if (isFoundHere()) {
      return;
    }
    if (state != State.CONNECTED || wasHere) {
      tryConnection(loop, () -> {});
    }
  }

  /// Like [#check], but trusts no earlier result.
  ///
  /// @param done runs when [#status] has the new one
  void checkNow(IoLoop loop, Runnable done) {
    if (isFoundHere()) {
      done.run();
    } else {
      tryConnection(loop, done);
    }
  }

  /// A service that was lost has to accept a connection to count again.
  private boolean isFoundHere() {
    isHere = isListeningHere();
    if (!isHere || reachability.status().state() == State.LOST) {
      return false;
    }
    connectedNs = clockNs.getAsLong();
    reachability.onConnected();
    return true;
  }

  /// A service that is not tested counts as reachable again after [#AVOID_TIME], because only a
  /// caller can show that it is back.
  private void assumeReachable() {
    if (!lookUp()) {
      return;
    }
    State state = reachability.status().state();
    if (state == State.UNTRIED
        || (state == State.LOST && clockNs.getAsLong() - failedNs >= AVOID_TIME.toNanos())) {
      reachability.onUntested();
      report(true);
    }
  }

  private void tryConnection(IoLoop loop, Runnable done) {
    if (!service.isTested()) {
      assumeReachable();
      done.run();
      return;
    }
    connect(
        loop,
        true,
        connection -> {
          if (connection != null) {
            connection.setResetOnClose(false);
            connection.close();
          }
          done.run();
        });
  }

  private boolean isListeningHere() {
    try {
      return switch (addresses().getFirst()) {
        case InetSocketAddress address -> ListeningSockets.contain(address);
        case DomainSocketAddress address -> ListeningSockets.contain(address.path());
        default -> false;
      };
    } catch (IOException _) {
      return false; // connect() reports the problem
    }
  }
}
