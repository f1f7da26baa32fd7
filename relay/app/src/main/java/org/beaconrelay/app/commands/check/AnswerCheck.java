package org.beaconrelay.app.commands.check;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.api.TrafficTotals;
import org.beaconrelay.app.values.Durations;
import org.beaconrelay.base.net.HostNames;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.broker.Listener;
import org.beaconrelay.endpoint.check.Line;
import org.beaconrelay.endpoint.check.Line.Status;
import org.beaconrelay.endpoint.check.PathHop;
import org.beaconrelay.endpoint.status.Traffic;
import org.jspecify.annotations.Nullable;

/// The part of `beacon check` about services that answer nobody, by the figures of the running
/// process. The kernel still accepts connections for a service that hangs, so all hops pass.
///
/// The figures cannot tell that from long polls. So the check connects, and sends only a FIN: a
/// service that runs then closes the connection. Other services get no such test, because they
/// could log it.
///
/// **Thread:** any; blocks.
///
/// @param ways by the names that the services have in [Traffic]
/// @param reactionTime how long a service may take to react to the FIN
record AnswerCheck(Map<String, Way> ways, Duration reactionTime) {
  private static final long SILENCE_MS = 2_000;
  private static final Duration REACTION_TIME = Duration.ofSeconds(5);

  /// The addresses at which this host reaches a service.
  interface Way {
    List<? extends SocketAddress> addresses() throws IOException;
  }

  static AnswerCheck ofBroker(List<Listener> listeners) {
    Map<String, Way> ways = new HashMap<>();
    for (Listener listener : listeners) {
      ways.putIfAbsent(
          listener.service().isEmpty() ? Traffic.DEFAULT_SERVICE : listener.service(),
          () -> List.of(reachable(listener.address())));
    }
    return new AnswerCheck(ways, REACTION_TIME);
  }

  /// For a wildcard, the JDK would look up the name of this host.
  private static SocketAddress reachable(SocketAddress listening) {
    if (listening instanceof InetSocketAddress ip && ip.getAddress().isAnyLocalAddress()) {
      String loopback = ip.getAddress() instanceof Inet6Address ? "::1" : "127.0.0.1";
      return new InetSocketAddress(InetAddress.ofLiteral(loopback), ip.getPort());
    }
    return listening;
  }

  static AnswerCheck ofBridge(List<NamedService> services) {
    Map<String, Way> ways = new HashMap<>();
    services.forEach(each -> ways.put(each.offeredName(), () -> addressesOf(each.address())));
    return new AnswerCheck(ways, REACTION_TIME);
  }

  private static List<? extends SocketAddress> addressesOf(ServiceAddress service)
      throws IOException {
    return switch (service) {
      case ServiceAddress.Unix(String path) -> List.of(UnixDomainSocketAddress.of(path));
      case ServiceAddress.Tcp(HostPort target) ->
          HostNames.resolve(target.host()).stream()
              .map(address -> new InetSocketAddress(address, target.port()))
              .toList();
    };
  }

  /// @return a line for each service that hangs, or may hang
  List<Line> run(List<TrafficTotals.Service> services) {
    List<CompletableFuture<@Nullable Line>> lines =
        services.stream()
            .filter(service -> answersNobody(service.waits()))
            .map(
                service ->
                    CompletableFuture.<@Nullable Line>supplyAsync(
                        () -> judge(service.name(), service.waits()), Thread.ofVirtual()::start))
            .toList();
    return lines.stream().flatMap(line -> Stream.ofNullable(line.join())).toList();
  }

  private static boolean answersNobody(Traffic.Waits waits) {
    boolean isSilent = waits.silentMs() == null || waits.silentMs() >= SILENCE_MS;
    // Callers with a pool of connections never wait for a first byte.
    return isSilent && (lacksFirstBytes(waits) || waits.oldestRequestMs() >= SILENCE_MS);
  }

  private static boolean lacksFirstBytes(Traffic.Waits waits) {
    return waits.waiting() > 0 && (waits.oldestWaitMs() >= SILENCE_MS || waits.unanswered() > 0);
  }

  private @Nullable Line judge(String service, Traffic.Waits waits) {
    String fact =
        !lacksFirstBytes(waits)
            ? "a caller sent bytes %d s ago, and the service answers nobody"
                .formatted(Math.ceilDiv(waits.oldestRequestMs(), 1_000))
            : "%s waited up to %d s for a first byte, and the service answers nobody"
                .formatted(
                    waits.waiting() == 1 ? "1 caller has" : waits.waiting() + " callers have",
                    Math.ceilDiv(waits.oldestWaitMs(), 1_000));
    if (ignoresFin(ways.getOrDefault(service, List::of))) {
      return new Line(
          PathHop.ANSWERS,
          service,
          Status.FAIL,
          reactionTime.toMillis(),
          "%s. A test connection gets no reaction within %s"
              .formatted(fact, Durations.format(reactionTime)),
          "Check whether the service hangs. See \"Callers are slow\" in Troubleshooting");
    }
    // A proxy, or a service that waits for its database, reacts although it answers nobody.
    boolean isUsual =
        !lacksFirstBytes(waits)
            || waits.waiting() + waits.unanswered() == 1
            || (waits.longestAnsweredMs() != null
                && waits.oldestWaitMs() <= 2 * waits.longestAnsweredMs());
    return isUsual
        ? null
        : new Line(
            PathHop.ANSWERS,
            service,
            Status.WARN,
            0,
            fact,
            "That is right for long polls, and for a service that only listens. Otherwise, check"
                + " what the service waits for");
  }

  private boolean ignoresFin(Way way) {
    FutureTask<Boolean> test =
        new FutureTask<>(
            () -> {
              sendFin(way);
              return true;
            });
    Thread.ofVirtual().start(test);
    try {
      Waits.await(test, reactionTime);
      return false;
    } catch (IOException e) {
      return e instanceof SocketTimeoutException; // a reset is a reaction too
    } finally {
      test.cancel(true);
    }
  }

  /// Returns when the service has reacted, or if nothing listens.
  private static void sendFin(Way way) throws IOException {
    for (SocketAddress address : way.addresses()) {
      try (SocketChannel connection = SocketChannel.open(address)) {
        connection.shutdownOutput().read(ByteBuffer.allocate(1));
        break;
      } catch (ConnectException _) {
        // The name can have further addresses.
      }
    }
  }
}
