package org.beaconrelay.endpoint;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.net.ChannelLoop;
import org.beaconrelay.endpoint.net.EndpointLoops;
import org.beaconrelay.endpoint.net.GracefulClose;
import org.beaconrelay.endpoint.net.HostPort;
import org.beaconrelay.endpoint.net.LocalSocketHandler;
import org.beaconrelay.endpoint.net.TcpOptions;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.session.RefuseReason;
import org.beaconrelay.endpoint.status.EventRecord;
import org.beaconrelay.endpoint.tunnel.Answer;
import org.beaconrelay.endpoint.tunnel.Call;
import org.beaconrelay.endpoint.tunnel.OpenRequest;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;
import org.beaconrelay.endpoint.tunnel.v1.BridgeTunnel;
import org.beaconrelay.endpoint.tunnel.v1.BrokerTunnel;
import org.beaconrelay.testing.Patience;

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

  /// Reports exactly how much memory is in use.
  private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(true);

  private final EventLoopGroup loops = EndpointLoops.start("test-tunnel");
  private final ChannelGroup callers = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final Set<BridgeTunnel> bridges = ConcurrentHashMap.newKeySet();
  private final Set<BrokerTunnel> brokers = ConcurrentHashMap.newKeySet();
  private final Deque<BrokerTunnel> idle = new ArrayDeque<>();
  private final Deque<Call> waiting = new ArrayDeque<>();
  private final RecordingObserver said = new RecordingObserver();
  private final EventRecord events = new EventRecord(said);
  private final ChannelGroup services = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final HostPort service;
  private final int maxConnections;
  private final Semaphore room;
  private final Channel bridge;
  private final Channel broker;
  private volatile SocketAddress bridgeAddress;
  private volatile boolean closed;

  private TunnelRig(HostPort service, int maxConnections) throws IOException {
    this.service = service;
    this.maxConnections = maxConnections;
    this.room = new Semaphore(maxConnections, true);
    this.bridge =
        new ServerBootstrap()
            .group(loops)
            .channel(EpollServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel link) {
                    prepare(link);
                    BridgeTunnel tunnel =
                        new BridgeTunnel(link, Runnable::run, TunnelRig.this::connectToService);
                    link.pipeline().addLast(new GracefulClose(), tunnel);
                    tunnel.offer(new ServiceOffer(List.of("")));
                    bridges.add(tunnel);
                    link.closeFuture().addListener(_ -> bridges.remove(tunnel));
                  }
                })
            .bind(ANY_PORT)
            .syncUninterruptibly()
            .channel();
    this.bridgeAddress = bridge.localAddress();
    this.broker =
        new ServerBootstrap()
            .group(loops)
            .channel(EpollServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel caller) {
                    callers.add(caller);
                    connect(new Call(newLocalSocket(caller), new OpenRequest("", null)));
                  }
                })
            .bind(ANY_PORT)
            .syncUninterruptibly()
            .channel();
  }

  /// @param maxConnections setting of the bridge
  static TunnelRig start(TestServer service, int maxConnections) throws IOException {
    return new TunnelRig(service.address(), maxConnections);
  }

  private void prepare(Channel channel) {
    TcpOptions.applyToLocal(channel);
    channel.config().setOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES);
    channel.config().setAllocator(memory);
  }

  private LocalSocket newLocalSocket(Channel channel) {
    prepare(channel);
    return LocalSocketHandler.addTo(
        channel, channel.eventLoop(), new MemoryBudget(1 << 27), events);
  }

  private void connectToService(OpenRequest request, Loop loop, Answer answer) {
    Thread.ofVirtual()
        .start(
            () -> {
              room.acquireUninterruptibly();
              loop.execute(() -> dialService(ChannelLoop.unwrap(loop), answer));
            });
  }

  private void dialService(EventLoop loop, Answer answer) {
    ChannelFuture connecting =
        new Bootstrap()
            .group(loop)
            .channel(EpollSocketChannel.class)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    services.add(channel);
                    newLocalSocket(channel);
                  }
                })
            .connect(service.host(), service.port());
    connecting.channel().closeFuture().addListener(_ -> room.release());
    connecting.addListener(
        connected -> {
          if (connected.isSuccess()) {
            answer.onConnected(LocalSocketHandler.of(connecting.channel()));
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

  private static Socket dial(Channel listener) throws IOException {
    InetSocketAddress address = (InetSocketAddress) listener.localAddress();
    Socket socket = new Socket(address.getAddress(), address.getPort());
    socket.setSoTimeout((int) PATIENCE.toMillis());
    return socket;
  }

  /// The next tunnels lead to this server, which acts as the bridge.
  void useBridge(HostPort address) {
    bridgeAddress = new InetSocketAddress(address.host(), address.port());
  }

  /// While it is off, callers wait for a tunnel.
  void setAccepting(boolean accepting) {
    bridge.config().setAutoRead(accepting);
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
    return memory.metric().usedDirectMemory();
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
    call.socket().socket().moveTo(new ChannelLoop(loops.next()), () -> await(call));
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
    new Bootstrap()
        .group(loops)
        .channel(EpollSocketChannel.class)
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel link) {
                prepare(link);
                link.pipeline()
                    .addLast(new GracefulClose(), new BrokerTunnel(link, TunnelRig.this));
              }
            })
        .connect(bridgeAddress)
        .addListener(
            (ChannelFuture connected) -> {
              if (connected.isSuccess()) {
                BrokerTunnel tunnel = connected.channel().pipeline().get(BrokerTunnel.class);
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
    bridge.close();
    broker.close();
    List<Channel> links = new ArrayList<>(callers);
    brokers.forEach(tunnel -> links.add(tunnel.channel()));
    bridges.forEach(tunnel -> links.add(tunnel.channel()));
    links.addAll(services);
    EndpointLoops.reset(links);
    EndpointLoops.stop(loops);
    if (usedBytes() != 0) {
      throw new AssertionError("%d bytes were not released".formatted(usedBytes()));
    }
  }
}
