package org.beaconrelay.simulation;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import org.beaconrelay.machines.Socket;
import org.beaconrelay.machines.bridge.BridgeCommands;
import org.beaconrelay.machines.bridge.BridgeLimits;
import org.beaconrelay.machines.bridge.BridgePlan;
import org.beaconrelay.machines.bridge.ServiceLimits;
import org.beaconrelay.machines.bridge.ServiceRights;
import org.beaconrelay.machines.bridge.ServiceTable;
import org.beaconrelay.machines.bridge.TunnelLimit;
import org.beaconrelay.machines.bridge.TunnelPeer;
import org.beaconrelay.machines.bridge.WaitingLink;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.machines.session.PeerBudget;
import org.beaconrelay.machines.tunnel.AcceptedTunnel;
import org.beaconrelay.machines.tunnel.DeniedException;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.beaconrelay.machines.tunnel.OpenRequest;
import org.beaconrelay.machines.tunnel.SecuredLink;
import org.beaconrelay.machines.tunnel.ServiceOffer;
import org.beaconrelay.protocol.BridgeTag;
import org.jspecify.annotations.Nullable;

/// A bridge process: the product's [BridgePlan], and what executes its commands.
final class SimBridge extends SimProcess implements BridgeCommands {
  /// An only service that is called by a port is the default one.
  static final String SERVICE = "8200";

  final BridgePlan plan;

  /// The service that it starts with.
  final String service;

  /// The rows of the latest reload.
  List<SimService> services = List.of();

  /// The same, when the loop of the plan has got to that reload.
  private List<SimService> table = List.of();

  final SequencedSet<TunnelPeer> checked = new LinkedHashSet<>();
  final List<TcpEnd> silentServices = new ArrayList<>();

  /// How often it has asked the rules about a broker.
  int checks;

  /// Whether the records of brokers can be read.
  boolean canCheck = true;

  /// How long that takes.
  long checkUs;

  /// The time from reading a record that allows a broker, until the plan is told.
  long allowUs;

  private final TrafficAudit traffic;
  private ServiceLimits limits;

  /// The services that the rules allow each broker; empty for all.
  Set<String> allowedServices = Set.of();

  /// Whether it can issue certificates.
  boolean issues = true;

  /// Whether its service accepts connections.
  private boolean reachesService = true;

  /// The subjects of the brokers that this bridge does not know, unlike the others.
  final Set<String> strangers = new HashSet<>();

  /// The number of connections to services that this bridge has begun.
  int connects;

  /// How long a connection to the service takes.
  long connectUs = 100;

  /// Whether a caller has to wait for the lookup of the service's name.
  boolean lacksAddress;

  /// The lookups that wait for a test to answer them.
  final List<Consumer<Boolean>> lookups = new ArrayList<>();

  SimBridge(World world, String name, SimCertificate certificate) {
    super(world, name, certificate);
    reloads.onLimit(settings.maxConnections, settings.serviceLimits);
    this.service = settings.service;
    BridgeLimits fixed =
        new BridgeLimits(
            world.bridges.size() + 1,
            settings.authorities,
            settings.pool,
            new TunnelLimit(settings.maxTunnels),
            settings.maxTunnelsPerBroker,
            settings.revokes,
            settings.unseenBrokers,
            settings.counters);
    this.traffic = new TrafficAudit(this, service);
    this.plan = new BridgePlan(loops, fixed, this, this, traffic, memory, time.random.split());
    this.limits = new ServiceLimits(settings.maxConnections, settings.serviceLimits);
    useServices(List.of(new SimService(this, SimService.Target.of(service), 0)));
    onRelays();
  }

  /// The bridge notices a loss with its next connection, and the return with its next check.
  void setService(boolean isUp) {
    world.log(this, isUp ? "has its service again" : "loses its service");
    reachesService = isUp;
    if (isUp) {
      time.afterMs(10_000, () -> table.forEach(row -> plan.onService(row.name(), reachesService)));
    }
  }

  void stop(long timeoutMs) {
    world.log(this, "stops");
    loops.getFirst().run(plan::stop);
    drain(plan::isDrained, timeoutMs, plan::close);
  }

  @Override
  void checkAllIsBack() {
    super.checkAllIsBack();
    time.require(plan.openConnections() == 0, this, "counts connections");
    traffic.check();
  }

  // ---- reloads

  void useServices(List<SimService> rows) {
    services = rows;
    loops
        .getFirst()
        .run(
            () -> {
              table = rows;
              reloads.onAccess(target -> rows.stream().anyMatch(row -> row.target.equals(target)));
              traffic.use(rows.stream().map(SimService::name).toList());
              useTable();
            });
  }

  @Override
  void onLimit(int maxConnections, Map<String, Integer> ofServices) {
    limits = new ServiceLimits(maxConnections, ofServices);
    useTable();
  }

  private void useTable() {
    plan.useServices(new ServiceTable<>(table, limits), Duration.ofMillis(settings.drainTimeoutMs));
  }

  @Override
  void onRelays() {
    plan.onRoutes(relays());
  }

  // ---- commands

  @Override
  public void check(List<TunnelPeer> peers) {
    checked.addAll(peers);
    checks += peers.size();
    time.afterUs(checkUs + time.random.nextInt(1 + lateUs), () -> peers.forEach(this::answer));
  }

  @Override
  public void askForRevision(Consumer<OptionalLong> answer) {
    time.afterUs(
        checkUs + time.random.nextInt(1 + lateUs),
        () ->
            answer.accept(
                canCheck
                    ? OptionalLong.of(
                        world.revokedMs.size() + strangers.size() + allowedServices.size())
                    : OptionalLong.empty()));
  }

  /// Null if the rules allow this certificate.
  @Nullable DeniedException denialOf(SimCertificate shown) {
    if (strangers.contains(shown.subject())) {
      return new DeniedException(shown.subject(), DenyReason.UNKNOWN);
    }
    if (settings.revokes && world.revokedMs.containsKey(shown.subject())) {
      return new DeniedException(shown.subject(), DenyReason.REVOKED);
    }
    return settings.revokes && !accepts(shown)
        ? new DeniedException(shown.subject(), DenyReason.EXPIRED)
        : null;
  }

  private void answer(TunnelPeer peer) {
    SimCertificate shown = (SimCertificate) peer.credentials();
    DeniedException denial = denialOf(shown);
    if (!canCheck) {
      peer.onCheckFailed("too many open files");
    } else if (denial != null) {
      peer.onDenied(denial);
    } else if (allowUs > 0) {
      time.afterUs(allowUs, () -> peer.onAllowed("", new ServiceRights(allowedServices)));
    } else {
      peer.onAllowed("", new ServiceRights(allowedServices));
    }
  }

  /// Connects to a service, and checks invariant 13.
  void connect(
      SimService row, OpenRequest request, SimLoop loop, Consumer<@Nullable LocalSocket> result) {
    time.require(table.contains(row), this, "connects to a row that its table lacks:", row);
    connects++;
    if (request.caller() == null) {
      loop.schedule(
          Duration.ofNanos(connectUs * 1_000), () -> result.accept(connectToSilentService(loop)));
      return;
    }
    Exchange exchange = world.exchangeOf(request);
    time.require(
        exchange.wanted.equals(row.target.wanted()) || exchange.wanted.equals(row.name()),
        exchange,
        "reaches another service:",
        row);
    ReloadAudit.Connection audited = reloads.add(row.target, exchange);
    audited.onRoom();
    boolean succeeds = reachesService && !exchange.service.script.isUnreachable;
    if (succeeds) {
      exchange.onStart(this);
    }
    loop.schedule(
        Duration.ofNanos(connectUs * 1_000),
        () -> {
          if (table.contains(row)) { // a former row reports nothing
            plan.onService(row.name(), succeeds);
          }
          if (!succeeds) {
            audited.onSocket(null);
            result.accept(null);
            return;
          }
          TcpEnd end = connectApplication(settings.serviceDelayUs);
          exchange.service.start(end);
          ApplicationSocket socket = new ApplicationSocket(this, loop, end.peer());
          audited.onSocket(socket);
          result.accept(socket.local);
        });
  }

  /// The callers of a [RawEnd] get a service that neither reads nor writes.
  private LocalSocket connectToSilentService(SimLoop loop) {
    TcpEnd end = connectApplication(settings.serviceDelayUs);
    silentServices.add(end);
    return new ApplicationSocket(this, loop, end.peer()).local;
  }

  @Override
  public Dialling dial(WaitingLink waiting) {
    Link link = new Link(waiting);
    link.dial();
    return new Dialling() {
      @Override
      public void secure() {
        link.secure();
      }

      @Override
      public void close() {
        link.close();
      }
    };
  }

  private record IdleEnrolment(Socket socket) implements AcceptedTunnel {
    @Override
    public void chargeTo(PeerBudget budget) {}

    @Override
    public void offer(ServiceOffer offer) {}

    @Override
    public void deny(DenyReason reason) {}

    @Override
    public void stop() {}

    @Override
    public void retire(boolean relayStops) {}

    @Override
    public boolean isIdle() {
      return true;
    }

    @Override
    public @Nullable Throwable failure() {
      return null;
    }
  }

  private final class Link extends SimLink {
    private final WaitingLink waiting;
    private boolean isPaired;
    private @Nullable SimCertificate shown;

    Link(WaitingLink waiting) {
      super(SimBridge.this, (SimRelay) waiting.route(), SimBridge.this.certificate);
      this.waiting = waiting;
    }

    /// A renewal also applies to links that are already waiting.
    @Override
    SimCertificate certificate() {
      return shown == null ? process.certificate : shown;
    }

    @Override
    BridgeTag tag() {
      return waiting.tag();
    }

    @Override
    boolean isBridge() {
      return true;
    }

    @Override
    long waitMs() {
      return 0;
    }

    @Override
    void onWaiting() {
      waiting.onWaiting();
    }

    @Override
    void onPaired() {
      isPaired = true;
      waiting.onPaired();
    }

    @Override
    void secure() {
      shown = process.certificate;
      super.secure();
    }

    @Override
    void onFailure(IOException problem) {
      if (isPaired) {
        waiting.onHandshakeFailed(false, String.valueOf(problem.getMessage()));
      } else {
        waiting.onFailure(problem);
      }
    }

    @Override
    void onSecured(TcpEnd end, long expiresWallMs) {
      SimLoop loop = time.pick(loops);
      loop.run(
          () -> {
            TunnelSocket socket = new TunnelSocket(process, loop, end);
            SimCertificate broker = requireNonNull(counterpart).certificate();
            SecuredLink link = new SecuredLink(socket, relay, expiresWallMs);
            if (broker.enrols()) {
              waiting.onEnrolment(link, broker, _ -> new IdleEnrolment(socket));
            } else {
              socket.relay = relay;
              socket.start(waiting.onTunnel(link, broker));
            }
          });
    }
  }
}
