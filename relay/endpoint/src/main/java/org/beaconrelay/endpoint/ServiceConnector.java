package org.beaconrelay.endpoint;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.beaconrelay.endpoint.tunnel.BridgeTunnel;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.PlainSide;
import org.beaconrelay.endpoint.tunnel.RefuseReason;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.jspecify.annotations.Nullable;

/// Connects the callers of authenticated brokers to the services of a bridge.
///
/// **Thread:** any.
final class ServiceConnector {
  /// How long a connection waits for another one to end while the limit is reached.
  static final Duration WAIT_TIMEOUT = Duration.ofSeconds(30);

  private final List<ServiceDialler> services;
  private final ServiceOffer offer;
  private final @Nullable CallerProxyHeader proxyHeader;
  private final ConnectionLimit limit;
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final EventRecord events;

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

  void close() {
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
      Thread.ofVirtual().start(() -> connect(service, request.caller(), quota, loop, answer));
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
      BridgeTunnel.Answer answer) {
    Runnable leave = awaitRoom(quota);
    if (leave == null) {
      loop.execute(() -> answer.onRefused(RefuseReason.TOO_MANY_CONNECTIONS));
      return;
    }
    InetSocketAddress shownCaller = proxyHeader == null ? null : proxyHeader.check(caller);
    service.connect(
        loop,
        connection -> {
          if (connection == null) {
            leave.run();
            events.onRefused(CallerRefusal.SERVICE_UNREACHABLE);
            answer.onRefused(RefuseReason.SERVICE_UNREACHABLE);
            return;
          }
          events.onOpened();
          connections.add(connection);
          connection.closeFuture().addListener(_ -> leave.run());
          if (proxyHeader != null) {
            proxyHeader.send(connection, shownCaller);
          }
          answer.onConnected(PlainSide.of(connection));
        });
  }

  /// @return gives the room back; null if there is none
  private @Nullable Runnable awaitRoom(BrokerQuota quota) {
    try {
      Runnable leave = quota.enter(limit);
      if (leave != null) {
        return leave;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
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
