package org.beaconrelay.endpoint.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.beaconrelay.base.net.HostPort;
import org.beaconrelay.endpoint.RecordingObserver;
import org.beaconrelay.endpoint.net.ConnectionRace;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.net.OpenSockets;
import org.beaconrelay.endpoint.net.PlainSocket;
import org.beaconrelay.endpoint.status.EventRecord;
import org.beaconrelay.endpoint.status.PeerStatus;
import org.beaconrelay.machines.bridge.ServiceLimits;
import org.beaconrelay.machines.bridge.ServiceTable;
import org.beaconrelay.machines.session.MemoryBudget;
import org.beaconrelay.machines.tunnel.OpenRequest;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.StablePorts;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How a bridge checks a service, and how often the service sees that.
@Tag("slow")
final class ServiceDiallerTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

  @TempDir private Path folder;

  private final IoLoops loops = IoLoops.start("checks");
  private final AtomicLong nowNs = new AtomicLong();
  private final AtomicInteger accepted = new AtomicInteger();

  @AfterEach
  void stop() {
    loops.stop();
  }

  private ServerSocketChannel startService(Path path) throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(path));
    Thread.ofVirtual()
        .start(
            () -> {
              try {
                while (true) {
                  try (SocketChannel _ = server.accept()) {
                    accepted.incrementAndGet();
                  }
                }
              } catch (ClosedChannelException e) {
                // The test has ended.
              } catch (IOException e) {
                throw new AssertionError(e);
              }
            });
    return server;
  }

  private ServiceDialler dialler(Path path, boolean isTested) {
    return new ServiceDialler(
        new NamedService("", new ServiceAddress.Unix(path.toString()), null, isTested, null),
        new OpenSockets(),
        new MemoryBudget(1 << 20),
        new EventRecord(new RecordingObserver()),
        nowNs::get);
  }

  private void checkForADay(ServiceDialler service) {
    IoLoop loop = loops.next();
    service.check(loop);
    Patience.until(PATIENCE, "it is found", () -> service.status().isConnected());
    for (Duration time = Duration.ZERO;
        time.compareTo(Duration.ofDays(1)) < 0;
        time = time.plus(CHECK_INTERVAL)) {
      nowNs.addAndGet(CHECK_INTERVAL.toNanos());
      service.check(loop);
      loop.await(() -> {}); // it connects, which takes no time with a Unix socket
      loop.await(() -> {}); // it closes the connection
    }
    assertThat(service.status().isConnected()).isTrue();
  }

  /// The result changes a session, so it must arrive on the session's loop.
  @Test
  void aSocketThatCannotBeCreatedFailsOnTheLoop() throws Exception {
    IoLoop loop = loops.next();
    CompletableFuture<String> failure = new CompletableFuture<>();
    ConnectionRace.Course<String, PlainSocket> course =
        new ConnectionRace.Course<>() {
          @Override
          public PlainSocket connect(String address, Consumer<@Nullable IOException> result)
              throws IOException {
            throw new IOException("too many open files");
          }

          @Override
          public void onConnected(String address, PlainSocket connection) {}

          @Override
          public void onFailure(String address, IOException problem, boolean isLast) {
            failure.complete(loop.isCurrent() ? ErrorText.of(problem) : "on another thread");
          }
        };
    loop.execute(new ConnectionRace<>(loop, List.of("a"), course)::start);
    assertThat(failure.get()).isEqualTo("too many open files");
  }

  @Test
  void anUnhealthyServiceIsAvoidedButStillConnected() throws Exception {
    Path socket = folder.resolve("socket");
    ServiceDialler service =
        new ServiceDialler(
            new NamedService("", new ServiceAddress.Unix(socket.toString())),
            new OpenSockets(),
            new MemoryBudget(1 << 20),
            new EventRecord(new RecordingObserver()),
            System::nanoTime);
    List<Boolean> told = new CopyOnWriteArrayList<>();
    Consumer<String> health = service.expectHealth();
    service.start(told::add);
    assertThat(told).as("before the first check").containsExactly(false);

    try (ServerSocketChannel _ = startService(socket)) {
      health.accept("sealed");
      CompletableFuture<Boolean> isConnected = new CompletableFuture<>();
      service.connect(loops.next(), false, connection -> isConnected.complete(connection != null));
      assertThat(isConnected.get()).isTrue();
    }
    assertThat(told).containsExactly(false);
    assertThat(service.status().fault()).startsWith("service ").endsWith(" is not healthy: sealed");

    assertThat(service.status().acceptsConnections()).isTrue();

    health.accept("");
    assertThat(told).containsExactly(false, true);
    assertThat(service.status().isConnected()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "/run/db, '', /run//db, '', true",
    "/run/db, '', /run/other, '', false",
    "/run/db, '', /run/db, 10., true",
    "/run/db, 10.1., /run/db, 10., true",
    "/run/db, 10., /run/db, 10.1., true",
    "/run/db, 10., /run/db, 10.2., false",
    "/run/db, 10., /run/db, '', false",
    "/run/db, 10.2., /run/db, '', true"
  })
  void aConnectionContinuesAtTheSameAddressWhileItsCallerIsPassedOn(
      String pathBefore, String callersBefore, String path, String callers, boolean continues) {
    OpenRequest request = new OpenRequest("db", new InetSocketAddress("10.1.0.1", 1));
    assertThat(
            new ServiceTable<>(List.of(row(path, callers)), new ServiceLimits(1, Map.of()))
                .continues(row(pathBefore, callersBefore), request))
        .isEqualTo(continues);
  }

  /// @param callers how the addresses begin that it passes on; empty for no header
  private static ServiceDialler row(String path, String callers) {
    CallerProxyHeader header =
        callers.isEmpty()
            ? null
            : new CallerProxyHeader(1, caller -> caller.getHostAddress().startsWith(callers));
    return new ServiceDialler(
        new NamedService("db", new ServiceAddress.Unix(path), header, true, null),
        new OpenSockets(),
        new MemoryBudget(1 << 20),
        new EventRecord(new RecordingObserver()),
        System::nanoTime);
  }

  @Test
  void aServiceOnThisHostNoticesNothing() throws Exception {
    Path socket = folder.resolve("socket");
    try (ServerSocketChannel _ = startService(socket)) {
      checkForADay(dialler(socket, true));
      assertThat(accepted).hasValue(0);
    }
  }

  /// A host that stalls for 200 ms lets a test through, so this one allows a few.
  @Test
  void aServiceWithTcpIsFoundAgainWithoutNoticing() throws Exception {
    int rounds = 10;
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), StablePorts.next());
    ServiceDialler service =
        new ServiceDialler(
            new NamedService(
                "", new ServiceAddress.Tcp(new HostPort("127.0.0.1", address.getPort()))),
            new OpenSockets(),
            new MemoryBudget(1 << 20),
            new EventRecord(new RecordingObserver()),
            System::nanoTime);
    for (int round = 0; round < rounds; round++) {
      assertThat(passesCheck(service)).isFalse();
      try (ServerSocketChannel server = ServerSocketChannel.open().bind(address)) {
        assertThat(passesCheck(service)).isTrue();
        server.configureBlocking(false);
        try (SocketChannel seen = server.accept()) {
          accepted.addAndGet(seen == null ? 0 : 1);
        }
      }
    }
    assertThat(accepted).hasValueLessThan(rounds / 2);
  }

  private boolean passesCheck(ServiceDialler service) throws Exception {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    service.checkNow(loops.next(), () -> result.complete(service.status().isConnected()));
    return result.get();
  }

  /// The kernel knows only the real name of the socket, so the dialler does not find the service
  /// here, like one on another host.
  @Test
  void aServiceElsewhereIsTestedOnlyAtTheStart() throws Exception {
    Path link = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("socket"));
    try (ServerSocketChannel _ = startService(folder.resolve("socket"))) {
      checkForADay(dialler(link, true));
      Patience.until(PATIENCE, "it is checked", () -> accepted.get() > 0);
      assertThat(accepted).hasValue(1);
    }
  }

  @Test
  void aServiceWithoutATestSeesOnlyCallersAndGetsThemAgainAfterAnOutage() throws Exception {
    Path link = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("socket"));
    ServiceDialler service = dialler(link, false);
    List<Boolean> told = new CopyOnWriteArrayList<>();
    service.start(told::add);
    assertThat(told.removeFirst()).as("before anything is known").isTrue();
    service.check(loops.next());
    assertThat(service.status().state()).isEqualTo(PeerStatus.State.UNTESTED);

    CompletableFuture<Boolean> isConnected = new CompletableFuture<>();
    service.connect(loops.next(), false, connection -> isConnected.complete(connection != null));
    assertThat(isConnected.get()).isFalse();
    service.check(loops.next());
    assertThat(told).containsExactly(false);

    try (ServerSocketChannel _ = startService(folder.resolve("socket"))) {
      nowNs.addAndGet(Duration.ofSeconds(30).toNanos());
      service.checkNow(loops.next(), () -> {});
      checkForADay(service);
      assertThat(accepted).hasValue(0);
    }
    assertThat(told).containsExactly(false, true);
  }
}
