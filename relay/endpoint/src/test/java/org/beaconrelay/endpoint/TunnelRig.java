package org.beaconrelay.endpoint;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.TunnelVersion;
import org.beaconrelay.endpoint.net.Descriptor;
import org.beaconrelay.endpoint.net.HostPort;
import org.beaconrelay.endpoint.net.IoLoop;
import org.beaconrelay.endpoint.net.IoLoops;
import org.beaconrelay.endpoint.net.LinkSocket;
import org.beaconrelay.endpoint.net.ListeningSocket;
import org.beaconrelay.endpoint.net.OpenSockets;
import org.beaconrelay.endpoint.net.PlainSocket;
import org.beaconrelay.endpoint.net.RealSockets;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.status.EventRecord;
import org.beaconrelay.endpoint.tunnel.Answer;
import org.beaconrelay.endpoint.tunnel.Call;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.endpoint.tunnel.shared.SecuredLink;
import org.beaconrelay.endpoint.tunnel.v1.BridgeTunnel;
import org.beaconrelay.endpoint.tunnel.v1.BrokerTunnel;
import org.beaconrelay.testing.Patience;
import org.jspecify.annotations.Nullable;

/// Real tunnels between callers and a service, without relay and TLS. Tests can retire and cut them
/// at any moment.
///
/// **Thread:** any. **Owns:** its sockets and event loops.
final class TunnelRig implements BrokerTunnel.Owner, AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  /// Small, so that back-pressure starts after a few bytes.
  private static final int SEND_BUFFER_BYTES = 1 << 14;

  private final long pooledBefore = RealSockets.pooledBytes();

  private final IoLoops loops = IoLoops.start("test-tunnel");
  private final OpenSockets callers = new OpenSockets();
  private final Set<BridgeTunnel> bridges = ConcurrentHashMap.newKeySet();
  private final Set<BrokerTunnel> brokers = ConcurrentHashMap.newKeySet();
  private final Deque<BrokerTunnel> idle = new ArrayDeque<>();
  private final Deque<Call> waiting = new ArrayDeque<>();
  private final RecordingObserver said = new RecordingObserver();
  private final EventRecord events = new EventRecord(said);
  private final OpenSockets others = new OpenSockets();
  private final HostPort service;
  private final int maxConnections;
  private final Semaphore room;
  private final InetSocketAddress bridge;
  private final InetSocketAddress broker;
  private volatile SocketAddress bridgeAddress;
  private volatile CompletableFuture<Boolean> accepting = CompletableFuture.completedFuture(true);
  private volatile boolean closed;

  private TunnelRig(HostPort service, int maxConnections) throws IOException {
    this.service = service;
    this.maxConnections = maxConnections;
    this.room = new Semaphore(maxConnections, true);
    this.bridge = listen(this::onLink);
    this.bridgeAddress = bridge;
    this.broker = listen(this::onCaller);
  }

  /// @param maxConnections setting of the bridge
  static TunnelRig start(TestServer service, int maxConnections) throws IOException {
    return new TunnelRig(service.address(), maxConnections);
  }

  /// @param then runs on the loop that it gets
  private InetSocketAddress listen(BiConsumer<IoLoop, Descriptor> then) throws IOException {
    ListeningSocket.Owner owner =
        new ListeningSocket.Owner() {
          @Override
          public void onAccepted(Descriptor accepted, @Nullable InetSocketAddress from) {
            IoLoop loop = loops.next();
            loop.execute(() -> then.accept(loop, accepted));
          }

          @Override
          public void onFailure(IOException problem) {
            throw new UncheckedIOException(problem);
          }
        };
    Descriptor descriptor = open();
    descriptor.bind(ANY_PORT);
    descriptor.listen(4_096);
    ListeningSocket listener = new ListeningSocket(loops.next(), descriptor, owner);
    listener.start();
    return requireNonNull(listener.address());
  }

  /// Accepted sockets inherit the size of the send buffer.
  private static Descriptor open() {
    try {
      Descriptor descriptor = Descriptor.openFor(ANY_PORT);
      descriptor.setSendBufferSize(SEND_BUFFER_BYTES);
      return descriptor;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private LinkSocket newLink(IoLoop loop, Descriptor descriptor) {
    LinkSocket link = new LinkSocket(loop, descriptor, new RealSockets.Discarding());
    link.becomeTunnel();
    others.add(link);
    return link;
  }

  private void onLink(IoLoop loop, Descriptor descriptor) {
    LinkSocket link = newLink(loop, descriptor);
    BridgeTunnel tunnel = new BridgeTunnel(link, Runnable::run, this::connectToService);
    link.setHandler(tunnel);
    accepting.thenRun(() -> tunnel.offer(new ServiceOffer(List.of(""))));
    bridges.add(tunnel);
    link.whenClosed(() -> bridges.remove(tunnel));
  }

  private void onCaller(IoLoop loop, Descriptor descriptor) {
    PlainSocket caller = new PlainSocket(loop, descriptor, new MemoryBudget(1 << 27), events);
    caller.start();
    callers.add(caller);
    connect(new Call(caller.local(), new OpenRequest("", null)));
  }

  private void connectToService(OpenRequest request, Loop loop, Answer answer) {
    Thread.ofVirtual()
        .start(
            () -> {
              room.acquireUninterruptibly();
              loop.execute(() -> dialService((IoLoop) loop, answer));
            });
  }

  private void dialService(IoLoop loop, Answer answer) {
    PlainSocket socket = new PlainSocket(loop, open(), new MemoryBudget(1 << 27), events);
    others.add(socket);
    socket.whenClosed(room::release);
    socket.connect(
        new InetSocketAddress(service.host(), service.port()),
        PATIENCE,
        problem -> {
          if (problem == null) {
            socket.start();
            answer.onConnected(socket.local());
          } else {
            answer.onRefused(RefuseReason.SERVICE_UNREACHABLE);
          }
        });
  }

  // ---- what the test does

  /// Opens a connection to the service.
  Socket call() throws IOException {
    return dial(broker);
  }

  /// Opens a link to the bridge, on which the test acts as the broker.
  Socket dialBridge() throws IOException {
    return dial(bridge);
  }

  private static Socket dial(InetSocketAddress address) throws IOException {
    Socket socket = new Socket(address.getAddress(), address.getPort());
    socket.setSoTimeout((int) PATIENCE.toMillis());
    return socket;
  }

  /// The next tunnels lead to this server, which acts as the bridge.
  void useBridge(HostPort address) {
    bridgeAddress = new InetSocketAddress(address.host(), address.port());
  }

  /// While it is off, callers wait for a tunnel.
  void setAccepting(boolean accepts) {
    if (accepts) {
      accepting.complete(true);
    } else {
      accepting = new CompletableFuture<>();
    }
  }

  Collection<BridgeTunnel> bridges() {
    return bridges;
  }

  Collection<BrokerTunnel> brokers() {
    return brokers;
  }

  int openCallers() {
    return callers.size();
  }

  long usedBytes() {
    return RealSockets.pooledBytes() - pooledBefore;
  }

  /// Checks idle tunnels as the broker does.
  synchronized void checkIdle() {
    idle.forEach(BrokerTunnel::check);
  }

  /// Waits until no connection is left, and every tunnel can carry the next one.
  void awaitIdle() {
    Patience.until(PATIENCE, "no caller", () -> callers.isEmpty());
    Patience.until(
        PATIENCE, "no connection to the service", () -> room.availablePermits() == maxConnections);
    Patience.until(PATIENCE, "all tunnels are idle", this::isIdle);
  }

  private synchronized boolean isIdle() {
    return waiting.isEmpty() && idle.containsAll(brokers);
  }

  // ---- a simple pool

  private void connect(Call call) {
    call.socket().socket().moveTo(loops.next(), () -> await(call));
  }

  private void await(Call call) {
    BrokerTunnel tunnel;
    synchronized (this) {
      tunnel = idle.pollFirst();
      if (tunnel == null) {
        waiting.add(call);
      }
    }
    if (tunnel == null) {
      dial();
    } else {
      tunnel.begin(call);
    }
  }

  private void dial() {
    IoLoop loop = loops.next();
    loop.execute(() -> dial(loop));
  }

  private void dial(IoLoop loop) {
    LinkSocket link = newLink(loop, open());
    BrokerTunnel tunnel =
        new BrokerTunnel(
            new SecuredLink(link, () -> "bridge", TunnelVersion.V1, Long.MAX_VALUE), this);
    link.setHandler(tunnel);
    link.connect(
        bridgeAddress,
        PATIENCE,
        problem -> {
          if (problem == null) {
            brokers.add(tunnel);
            tunnel.offer().thenRun(() -> onIdle(tunnel));
          }
        });
  }

  @Override
  public void onIdle(BrokerTunnel tunnel) {
    Call next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        idle.addLast(tunnel);
      }
    }
    if (next != null) {
      tunnel.begin(next);
    }
  }

  @Override
  public void onNotStarted(Call call) {
    connect(call);
  }

  @Override
  public void onRefused(RefuseReason reason) {
    said.onProblem("closed a connection: " + reason.text());
  }

  @Override
  public void onProblem(String problem) {
    said.onProblem(problem);
  }

  @Override
  public void onEnd(BrokerTunnel tunnel) {
    boolean missing;
    synchronized (this) {
      idle.remove(tunnel);
      missing = brokers.remove(tunnel) && !waiting.isEmpty() && !closed;
    }
    if (missing) {
      dial();
    }
  }

  /// Verifies that all buffers were released.
  @Override
  public void close() {
    closed = true;
    callers.resetAll();
    others.resetAll();
    loops.stop();
    // Other endpoints of the test use the same pool.
    Patience.until(PATIENCE, "all buffers are released", () -> usedBytes() <= 0);
  }
}
