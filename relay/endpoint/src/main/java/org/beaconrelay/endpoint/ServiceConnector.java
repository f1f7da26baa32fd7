package org.beaconrelay.endpoint;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.endpoint.tunnel.BridgeTunnel;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.PlainSide;
import org.beaconrelay.endpoint.tunnel.RefuseReason;
import org.beaconrelay.endpoint.tunnel.Resets;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// Connects the callers of authenticated brokers to the services of a bridge.
///
/// **Thread:** any.
final class ServiceConnector {
  /// How long a connection waits for another one to end while the limit is reached.
  static final Duration WAIT_TIMEOUT = Duration.ofSeconds(30);

  /// How long it waits before it displaces a connection in the reserve.
  private static final long RECLAIM_AFTER_S = 5;

  private final List<ServiceDialler> services;
  private final ServiceOffer offer;
  private final @Nullable CallerProxyHeader proxyHeader;
  private final ConnectionLimit limit;
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final EventRecord events;
  private final Set<Thread> connecting = ConcurrentHashMap.newKeySet();

  /// Connections beyond the share of their broker, which was the only one when they began.
  private final Map<Channel, BrokerQuota> borrowed = new ConcurrentHashMap<>();

  ServiceConnector(
      List<NamedService> services,
      @Nullable CallerProxyHeader proxyHeader,
      int maxConnections,
      EventRecord events) {
    this.services = services.stream().map(service -> new ServiceDialler(service, events)).toList();
    this.offer = new ServiceOffer(services.stream().map(NamedService::offeredName).toList());
    this.proxyHeader = proxyHeader;
    this.limit = new ConnectionLimit(maxConnections, WAIT_TIMEOUT, events);
    this.events = events;
  }

  /// What brokers can ask for.
  ServiceOffer offer() {
    return offer;
  }

  List<PeerStatus> status() {
    return services.stream().map(ServiceDialler::status).toList();
  }

  /// See [ServiceDialler#check].
  void check(EventLoopGroup loops) {
    services.forEach(service -> service.check(loops.next()));
  }

  int openConnections() {
    return limit.open();
  }

  /// See [Endpoint#resetQuiet].
  void resetQuiet(Duration time) {
    connections.forEach(connection -> PlainSide.resetWhenQuiet(connection, time));
  }

  /// Ends the connections that wait for room, before they get that of others which are closed.
  void stopWaiting() {
    connecting.forEach(Thread::interrupt);
  }

  void close() {
    stopWaiting();
    EndpointLoops.reset(connections);
  }

  /// Starts a connection.
  ///
  /// @param allowed the services that the broker may use
  void connect(
      OpenRequest request,
      ServiceOffer allowed,
      BrokerQuota quota,
      EventLoop loop,
      BridgeTunnel.Answer answer) {
    ServiceDialler service = find(request.service(), allowed);
    if (service == null) {
      events.onRefused(CallerRefusal.UNKNOWN_SERVICE);
      events.onProblem(
          "a broker asked for the service \"%s\", but this bridge offers %s. All bridges of one CA"
                  .formatted(request.service(), allowed)
              + " must offer the same services");
      answer.onRefused(RefuseReason.UNKNOWN_SERVICE);
    } else {
      Thread thread =
          Thread.ofVirtual()
              .name("beacon-bridge-connect")
              .unstarted(
                  () -> {
                    try {
                      connect(service, request.caller(), quota, loop, answer);
                    } catch (InterruptedException | RejectedExecutionException _) {
                      // The bridge stops, and ends the tunnel that waits for the answer.
                    } finally {
                      connecting.remove(Thread.currentThread());
                    }
                  });
      connecting.add(thread);
      thread.start();
    }
  }

  private @Nullable ServiceDialler find(String name, ServiceOffer allowed) {
    return services.stream()
        .filter(service -> service.isIn(allowed))
        .filter(service -> service.serves(name, allowed.names().size() == 1))
        .findAny()
        .orElse(null);
  }

  private void connect(
      ServiceDialler service,
      @Nullable InetSocketAddress caller,
      BrokerQuota quota,
      EventLoop loop,
      BridgeTunnel.Answer answer)
      throws InterruptedException {
    Future<?> reclaiming =
        borrowed.isEmpty()
            ? null
            : loop.scheduleAtFixedRate(
                () -> reclaimFor(quota), RECLAIM_AFTER_S, RECLAIM_AFTER_S, TimeUnit.SECONDS);
    BrokerQuota.Room room = awaitRoom(quota);
    if (reclaiming != null) {
      reclaiming.cancel(false);
    }
    if (room == null) {
      loop.execute(() -> answer.onRefused(RefuseReason.TOO_MANY_CONNECTIONS));
      return;
    }
    InetSocketAddress shownCaller = proxyHeader == null ? null : proxyHeader.check(caller);
    service.connect(
        loop,
        connection -> {
          if (connection == null) {
            room.leave().run();
            events.onRefused(CallerRefusal.SERVICE_UNREACHABLE);
            answer.onRefused(RefuseReason.SERVICE_UNREACHABLE);
            return;
          }
          events.onOpened();
          connections.add(connection);
          if (room.isBorrowed()) {
            borrowed.put(connection, quota);
            connection.closeFuture().addListener(_ -> borrowed.remove(connection));
          }
          connection.closeFuture().addListener(_ -> room.leave().run());
          if (proxyHeader != null) {
            proxyHeader.send(connection, shownCaller);
          }
          answer.onConnected(PlainSide.of(connection));
        });
  }

  /// Resets a connection that another broker has in the reserve.
  private void reclaimFor(BrokerQuota waiting) {
    for (Map.Entry<Channel, BrokerQuota> each : List.copyOf(borrowed.entrySet())) {
      if (each.getValue() != waiting && borrowed.remove(each.getKey()) != null) {
        events.onProblem(
            "closed a connection: its broker has left no room for others. "
                + ConnectionLimit.ADVICE);
        Resets.reset(each.getKey());
        return;
      }
    }
  }

  /// @return null if there is none
  private BrokerQuota.@Nullable Room awaitRoom(BrokerQuota quota) throws InterruptedException {
    BrokerQuota.Room room = quota.enter(limit);
    if (room != null) {
      return room;
    }
    events.onRefused(CallerRefusal.TOO_MANY_CONNECTIONS);
    events.onProblem(
        "refused a connection: %d are open, and it has waited %d s, or %d others wait. %s"
            .formatted(
                limit.open(),
                WAIT_TIMEOUT.toSeconds(),
                ConnectionLimit.MAX_WAITING,
                ConnectionLimit.ADVICE));
    return null;
  }
}
