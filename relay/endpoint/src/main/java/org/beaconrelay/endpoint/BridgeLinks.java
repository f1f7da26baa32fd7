package org.beaconrelay.endpoint;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.endpoint.Relays.Replica;
import org.beaconrelay.endpoint.tunnel.AcceptedTunnel;
import org.beaconrelay.endpoint.tunnel.BridgeTunnel;
import org.beaconrelay.endpoint.tunnel.CertificateExpiry;
import org.beaconrelay.endpoint.tunnel.DeniedException;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.endpoint.tunnel.SharedBridgeTunnel;
import org.beaconrelay.protocol.EnrolmentMark;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;

/// The links of a bridge for one bridge CA: those that wait at the relays, and those that carry a
/// tunnel.
///
/// **Thread:** any. **Owns:** its links, and one virtual thread per waiting link.
final class BridgeLinks {
  private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(400);

  /// How long a shared tunnel may be without a HELLO, and how long an enrolment may take.
  private static final long GREETING_TIMEOUT_S = 10;

  /// A broker keeps so many idle tunnels also while the relay allows the bridge no further link.
  private static final int KEPT_IDLE_TUNNELS = 8;

  /// How long a broker has to close an idle tunnel itself.
  private static final long RETIRE_TIMEOUT_S = 2;

  private final Bridge.Settings settings;
  private final InfoHash infoHash;
  private final ServiceConnector services;
  private final Relays relays;
  private final EventRecord events;
  private final EndToEndTls endToEnd;
  private final LinkDialler dialler;

  /// The authenticated tunnels, with the brokers at their other ends.
  private final Map<AcceptedTunnel, BrokerGuest> brokers = new ConcurrentHashMap<>();

  private final BridgeSessions sessions;
  private final BrokerQuotas quotas;
  private final AccessChecks access;
  private final Map<Replica, WaitingPool> pools = new HashMap<>();
  private List<Replica> replicas = List.of();
  private boolean stopped;
  private boolean closed;
  private long lastRenewedNs = System.nanoTime();

  /// @param shares whether brokers may use a tunnel for many connections
  /// @throws IllegalArgumentException if the key does not match the certificate
  /// @throws IOException if the authorities for the relay cannot be loaded
  BridgeLinks(
      Bridge.Settings settings,
      EndpointIdentity identity,
      EventLoopGroup loops,
      ServiceConnector services,
      BrokerQuotas quotas,
      Relays relays,
      EventRecord events,
      boolean shares)
      throws IOException {
    this.settings = settings;
    this.infoHash = identity.infoHash();
    this.services = services;
    this.relays = relays;
    this.events = events;
    this.sessions = new BridgeSessions(brokers, events, this::onLost);
    this.quotas = quotas;
    this.access = new AccessChecks(brokers, sessions, events);
    this.endToEnd =
        new EndToEndTls(
            Role.BRIDGE,
            identity,
            InstantSource.system(),
            settings.brokers().issuesCertificates(),
            settings.requirePostQuantum(),
            shares);
    this.dialler = new LinkDialler(loops, settings.trust(), Role.BRIDGE, identity);
  }

  /// Lets links wait at these replicas, and at no others.
  synchronized void follow(List<Replica> next) {
    replicas = next;
    // A bridge that takes no more callers is only needed by connections that have lost their
    // tunnel.
    List<Replica> wanted = closed || (stopped && !sessions.areLost()) ? List.of() : replicas;
    pools.forEach(
        (replica, pool) -> {
          if (!wanted.contains(replica)) {
            pool.stop();
          }
        });
    pools.keySet().retainAll(wanted);
    for (Replica replica : wanted) {
      pools.computeIfAbsent(replica, this::startPool);
    }
  }

  private synchronized void onLost() {
    long nowNs = System.nanoTime();
    if (nowNs - lastRenewedNs < RENEWAL_INTERVAL.toNanos()) {
      return; // several sessions ask for it
    }
    lastRenewedNs = nowNs;
    if (stopped) {
      follow(replicas);
    }
    pools.values().forEach(WaitingPool::renewOldest);
  }

  private WaitingPool startPool(Replica replica) {
    WaitingPool pool =
        new WaitingPool(
            replica, settings, dialler, new UnprovedLinks(endToEnd), relays.at(replica), this);
    pool.start();
    return pool;
  }

  // ---- what happens to the links of a pool

  /// A link waits, or was paired at once.
  void onWaiting() {
    events.onReady();
  }

  /// A link was paired and is counted in `unproved`. It no longer belongs to its pool.
  void onPaired(DialledLink link, UnprovedLinks unproved) {
    Thread.ofVirtual().name("beacon-bridge-handshake").start(() -> receive(link, unproved));
  }

  private void receive(DialledLink link, UnprovedLinks unproved) {
    SharedBridgeTunnel shared = new SharedBridgeTunnel(link.channel(), sessions);
    BrokerGuest broker =
        new BrokerGuest(
            settings.brokers(),
            services,
            events,
            link.channel(),
            () -> sessions.hasStopped(shared));
    BridgeTunnel single = new BridgeTunnel(link.channel(), broker);
    try {
      AcceptedTunnel tunnel = unproved.secure(link, single, shared) ? shared : single;
      brokers.put(tunnel, broker);
      link.channel().closeFuture().addListener(_ -> forget(tunnel));
      admit(tunnel, broker);
    } catch (IOException e) {
      link.close();
      if (!isStopped()) {
        events.onProblem("rejected a broker: " + ErrorText.of(e));
      }
    }
  }

  private void admit(AcceptedTunnel tunnel, BrokerGuest broker) throws IOException {
    X509Certificate shown = EndToEndTls.peerOf(tunnel.channel());
    boolean enrols = EnrolmentMark.isOn(shown);
    if (enrols && tunnel instanceof SharedBridgeTunnel) {
      throw new IOException("it asked for a session with a certificate that is only for enrolment");
    }
    BrokerQuota quota = quotas.add(tunnel, infoHash, shown);
    if (quota == null) {
      tunnel.reset();
      throw new IOException(
          enrols
              ? "too many enrolments use its invitation at the same time"
              : "it has too many tunnels. " + BrokerQuota.ADVICE);
    }
    resetIf(
        tunnel,
        GREETING_TIMEOUT_S,
        () -> enrols || (tunnel instanceof SharedBridgeTunnel shared && !shared.hasSession()));
    try {
      ServiceOffer offer = broker.admit(shown, quota);
      if (isStopped() && tunnel instanceof SharedBridgeTunnel) {
        tunnel.stop(); // before HELLO is answered
      }
      tunnel.offer(offer);
      if (isStopped() && tunnel instanceof BridgeTunnel) {
        tunnel.stop(); // after SERVICES, which must be the first frame
      }
    } catch (DeniedException e) {
      events.onProblem(String.valueOf(e.getMessage()));
      tunnel.deny(e.reason());
    }
  }

  private static void resetIf(AcceptedTunnel tunnel, long afterS, BooleanSupplier condition) {
    Runnable check =
        () -> {
          if (condition.getAsBoolean()) {
            tunnel.reset();
          }
        };
    ScheduledFuture<?> due = tunnel.channel().eventLoop().schedule(check, afterS, TimeUnit.SECONDS);
    tunnel.channel().closeFuture().addListener(_ -> due.cancel(false));
  }

  private void forget(AcceptedTunnel tunnel) {
    brokers.remove(tunnel);
    events.onTunnelEnd(tunnel.failure());
  }

  /// A relay stops soon. Lets the brokers continue through another one while it still works.
  void onDraining(Replica relay) {
    through(relay).forEach(tunnel -> tunnel.retire(true));
  }

  private Stream<AcceptedTunnel> through(Replica relay) {
    return brokers.keySet().stream()
        .filter(tunnel -> relay.equals(tunnel.channel().attr(Relays.LEADS_TO).get()));
  }

  /// A relay allows this bridge no further link. The broker with the most idle tunnels there has to
  /// give up half of them, so that others can connect.
  void onAddressLimit(Replica relay) {
    List<AcceptedTunnel> most =
        quotas.mostOf(through(relay).filter(AcceptedTunnel::isIdle).collect(Collectors.toSet()));
    most.stream()
        .skip(Math.max(KEPT_IDLE_TUNNELS, most.size() / 2))
        .forEach(BridgeLinks::closeIdle);
  }

  private static void closeIdle(AcceptedTunnel tunnel) {
    tunnel.retire(false);
    resetIf(tunnel, RETIRE_TIMEOUT_S, tunnel::isIdle);
  }

  AccessChecks access() {
    return access;
  }

  // ---- state

  /// The names of the brokers that are connected, once for each tunnel.
  Stream<String> brokerNames() {
    return brokers.values().stream().map(BrokerGuest::name).filter(name -> !name.isEmpty());
  }

  int sessions() {
    return sessions.size();
  }

  InfoHash infoHash() {
    return infoHash;
  }

  /// The authenticated tunnels.
  Stream<Channel> tunnels() {
    return brokers.keySet().stream().map(AcceptedTunnel::channel);
  }

  /// See [EndpointIdentity#expiring].
  X509Certificate expiring() {
    return endToEnd.expiring();
  }

  /// See [Endpoint#renew].
  void renew(EndpointIdentity identity, RelayTrust trust) throws IOException {
    endToEnd.renew(identity);
    dialler.renew(identity, trust);
  }

  /// Retires the tunnels with a certificate that expires soon, and closes those that are of no use
  /// any more.
  void retireExpiring() {
    brokers.keySet().stream()
        .filter(tunnel -> EndToEndTls.isExpiring(tunnel.channel()))
        .forEach(tunnel -> tunnel.retire(false));
    brokers.keySet().stream()
        .filter(SharedBridgeTunnel.class::isInstance) // the others close after their last bytes
        .filter(tunnel -> CertificateExpiry.hasPassed(tunnel.channel()) && tunnel.isIdle())
        .forEach(BridgeLinks::closeIdle);
  }

  // ---- shutdown

  private synchronized boolean isStopped() {
    return stopped;
  }

  /// Takes no more callers. Open connections continue.
  void retire() {
    synchronized (this) {
      stopped = true;
      follow(replicas);
    }
    sessions.stop();
    brokers.keySet().forEach(AcceptedTunnel::stop);
  }

  /// Ends all sessions with their connections, and lets no link wait.
  ///
  /// @return the tunnels that this closes
  List<Channel> quit() {
    synchronized (this) {
      stopped = true;
      closed = true;
      follow(replicas);
    }
    events.losses().stop();
    List<Channel> closing = new ArrayList<>();
    for (AcceptedTunnel tunnel : brokers.keySet()) {
      if (tunnel instanceof SharedBridgeTunnel shared) {
        closing.add(shared.channel());
        shared.quit();
      }
    }
    sessions.close();
    return closing;
  }
}
