package org.beaconrelay.endpoint.net;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.beaconrelay.endpoint.RecordingObserver;
import org.beaconrelay.endpoint.machine.Loop;
import org.beaconrelay.endpoint.machine.SocketFixture;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.status.EventRecord;
import org.beaconrelay.testing.Patience;

/// Connects a real socket as a bridge does. No other class of the contract tests knows how real
/// sockets and loops are implemented.
final class RealSocketFixture implements SocketFixture {
  // Two groups, because a group has only one loop on a host with one processor.
  private final EventLoopGroup loops = EndpointLoops.start("first");
  private final EventLoopGroup otherLoops = EndpointLoops.start("other");
  private final Loop otherLoop = new ChannelLoop(otherLoops.next());
  private final boolean isTcp;
  private final LocalSocket local;
  private final Remote remote;

  RealSocketFixture(ServerSocketChannel listener) throws IOException {
    SocketAddress address = listener.getLocalAddress();
    isTcp = address instanceof InetSocketAddress;
    EventLoop loop = loops.next();
    Channel channel = isTcp ? new EpollSocketChannel() : new EpollDomainSocketChannel();
    TcpOptions.applyToLocal(channel);
    KernelBuffers.prepare(channel);
    EventRecord events = new EventRecord(new RecordingObserver());
    local = LocalSocketHandler.addTo(channel, loop, new MemoryBudget(128 << 20), events);
    loop.register(channel).syncUninterruptibly();
    channel
        .connect(isTcp ? address : new DomainSocketAddress(address.toString()))
        .syncUninterruptibly();
    remote = new RemoteSocket(listener);
  }

  @Override
  public LocalSocket local() {
    return local;
  }

  @Override
  public Remote remote() {
    return remote;
  }

  @Override
  public boolean isTcp() {
    return isTcp;
  }

  /// A channel that has moved waits for the next flush, and runs earlier listeners on its old loop.
  @Override
  public boolean resumesWritesAfterMove() {
    return false;
  }

  @Override
  public Loop otherLoop() {
    return otherLoop;
  }

  @Override
  public boolean isOn(Loop loop) {
    return ChannelLoop.unwrap(loop).inEventLoop();
  }

  @Override
  public void await(String wanted, BooleanSupplier condition) {
    Patience.until(Duration.ofSeconds(20), wanted, condition);
  }

  @Override
  public void close() {
    remote.reset();
    // Without a quiet period, which can take 100 ms: the test has closed the socket.
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    otherLoops.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
