package org.beaconrelay.endpoint.broker;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import io.netty.channel.unix.UnixChannelOption;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.net.KernelBuffers;
import org.beaconrelay.endpoint.net.Waits;
import org.beaconrelay.endpoint.status.EndpointObserver;
import org.jspecify.annotations.Nullable;

/// Accepts callers on one address.
///
/// It does not use Netty's ServerBootstrap, which chooses an event loop for each connection. A
/// caller begins on the event loop of the plan.
///
/// **Thread:** the event loop of its channel.
final class CallerListener extends ChannelInboundHandlerAdapter {
  private static final int BACKLOG = 1_024;
  private static final int ACCEPTS_PER_TURN = 256;
  private static final Duration BIND_TIMEOUT = Duration.ofSeconds(10);

  /// IPPROTO_IPV6 and IPV6_V6ONLY of ipv6(7).
  private static final ChannelOption<Integer> IPV6_V6ONLY =
      new IntegerUnixChannelOption("IPV6_V6ONLY", 41, 26);

  /// How long it accepts nothing after a failure, such as "too many open files".
  private static final long PAUSE_S = 1;

  private final Consumer<Channel> onCaller;
  private final EndpointObserver observer;
  private volatile @Nullable SocketFile file;

  private CallerListener(Consumer<Channel> onCaller, EndpointObserver observer) {
    this.onCaller = onCaller;
    this.observer = observer;
  }

  /// Listens, but accepts nothing until the channel gets auto-read.
  ///
  /// @param isShared whether another process of this user may listen at its port: SO_REUSEPORT
  /// @param access for a Unix domain socket
  /// @param onCaller gets channels that are not registered with an event loop yet
  /// @return the channel that listens
  /// @throws IOException if it cannot listen; its message says why
  static Channel bind(
      EventLoopGroup loops,
      SocketAddress address,
      boolean isShared,
      SocketAccess access,
      Consumer<Channel> onCaller,
      EndpointObserver observer)
      throws IOException {
    ServerChannel listener = newChannel(address);
    listener.config().setOption(ChannelOption.SO_BACKLOG, BACKLOG);
    listener.config().setOption(ChannelOption.SO_REUSEADDR, true);
    if (isShared) {
      listener.config().setOption(UnixChannelOption.SO_REUSEPORT, true);
    }
    CallerListener handler = new CallerListener(onCaller, observer);
    KernelBuffers.prepare(listener);
    handler.addTo(listener);
    Waits.await(loops.register(listener), BIND_TIMEOUT);
    try {
      if (address instanceof UnixDomainSocketAddress unix) {
        SocketFile file = SocketFile.at(unix.getPath());
        handler.own(file, listener);
        Waits.await(listener.bind(new DomainSocketAddress(file.first().toFile())), BIND_TIMEOUT);
        file.publish(access);
      } else {
        Waits.await(listener.bind(address), BIND_TIMEOUT);
      }
      return listener;
    } catch (IOException e) {
      listener.close();
      throw new IOException(ErrorText.of(e), e);
    }
  }

  /// Like [#bind], with the socket of another process. It changes nothing until [#claim].
  ///
  /// @param descriptor a socket that listens at `address`
  static Channel adopt(
      EventLoopGroup loops,
      SocketAddress address,
      int descriptor,
      Consumer<Channel> onCaller,
      EndpointObserver observer)
      throws IOException {
    CallerListener handler = new CallerListener(onCaller, observer);
    ServerChannel listener =
        address instanceof UnixDomainSocketAddress
            ? new EpollServerDomainSocketChannel(descriptor)
            : new EpollServerSocketChannel(descriptor);
    handler.addTo(listener);
    Waits.await(loops.register(listener), BIND_TIMEOUT);
    return listener;
  }

  /// Whether callers still reach a socket that was adopted.
  ///
  /// @param earlierFiles what [#fileIdOf] gives in the other process
  /// @throws IOException if they do, and [#claim] could not apply the access
  static boolean canKeep(
      Channel listener, SocketAddress address, SocketAccess access, Set<String> earlierFiles)
      throws IOException {
    if (address instanceof UnixDomainSocketAddress unix) {
      if (!SocketFile.isAmong(unix.getPath(), earlierFiles)
          && !SocketFile.leadsTo(unix.getPath(), ((UnixChannel) listener).fd().intValue())) {
        return false;
      }
      SocketFile.tryAccess(unix.getPath(), access);
    }
    return true;
  }

  /// Makes a socket that was adopted, and its file, those of this process.
  static void claim(Channel listener, SocketAddress address, SocketAccess access) {
    KernelBuffers.prepare(listener);
    if (address instanceof UnixDomainSocketAddress unix) {
      CallerListener handler = listener.pipeline().get(CallerListener.class);
      try {
        handler.own(SocketFile.adopt(unix.getPath(), access), listener);
      } catch (IOException e) {
        // The other process has left, so this one has to go on.
        handler.observer.onProblem(
            "cannot take over the file of unix:%s: %s. Restart the broker"
                .formatted(unix, ErrorText.of(e)));
      }
    }
  }

  /// By default Netty accepts one caller in each loop iteration. On a busy loop, the others would
  /// stay in the kernel's queue, where they have no deadline.
  private void addTo(Channel listener) {
    listener
        .config()
        .setAutoRead(false)
        .setRecvByteBufAllocator(
            new ServerChannelRecvByteBufAllocator()
                .respectMaybeMoreData(false)
                .maxMessagesPerRead(ACCEPTS_PER_TURN));
    listener.pipeline().addLast(this);
  }

  private void own(SocketFile socketFile, Channel listener) {
    file = socketFile;
    listener.closeFuture().addListener(_ -> socketFile.delete());
  }

  /// See [SocketFile#id]. Null for a TCP socket, and for one that has closed.
  static @Nullable String fileIdOf(Channel listener) {
    CallerListener handler = listener.pipeline().get(CallerListener.class);
    SocketFile file = handler == null ? null : handler.file;
    return file == null ? null : file.id();
  }

  /// Closes a socket on which another process listens, too.
  static void leave(Channel listener) {
    SocketFile file = listener.pipeline().get(CallerListener.class).file;
    if (file != null) {
      file.leave();
    }
    listener.close();
  }

  /// Opens a socket of the address's own family. By default, Netty opens an IPv6 socket for both,
  /// so 0.0.0.0 would accept IPv6 callers too. `[::]` accepts only IPv6, as at a relay.
  private static ServerChannel newChannel(SocketAddress address) {
    if (!(address instanceof InetSocketAddress ip)) {
      return new EpollServerDomainSocketChannel();
    }
    if (ip.getAddress() instanceof Inet4Address) {
      return new EpollServerSocketChannel(SocketProtocolFamily.INET);
    }
    EpollServerSocketChannel ipv6 = new EpollServerSocketChannel(SocketProtocolFamily.INET6);
    ipv6.config().setOption(IPV6_V6ONLY, 1);
    return ipv6;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    onCaller.accept((Channel) message);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
    observer.onProblem("cannot accept connections: " + ErrorText.of(problem));
    Channel listener = context.channel();
    listener.config().setAutoRead(false);
    listener
        .eventLoop()
        .schedule(() -> listener.config().setAutoRead(true), PAUSE_S, TimeUnit.SECONDS);
  }
}
