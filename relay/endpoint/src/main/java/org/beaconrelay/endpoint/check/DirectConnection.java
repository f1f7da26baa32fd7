package org.beaconrelay.endpoint.check;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.beaconrelay.endpoint.bridge.ServiceAddress;
import org.beaconrelay.endpoint.net.ByteStream;
import org.beaconrelay.endpoint.net.EndpointLoops;
import org.beaconrelay.endpoint.net.ErrorText;
import org.beaconrelay.endpoint.net.HostPort;
import org.beaconrelay.endpoint.net.ReceivedBytes;
import org.beaconrelay.endpoint.net.Waits;

/// A connection from this host to a service.
record DirectConnection(Channel channel, ReceivedBytes received) implements ByteStream {
  /// As long as a bridge tries.
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /// Connects to the first address of the service that answers.
  ///
  /// @throws IOException the problem of the first address, if all fail
  static DirectConnection open(EventLoopGroup loops, ServiceAddress service) throws IOException {
    return switch (service) {
      case ServiceAddress.Unix(String path) -> connect(loops, new DomainSocketAddress(path));
      case ServiceAddress.Tcp(HostPort target) -> connectToAny(loops, target);
    };
  }

  private static DirectConnection connectToAny(EventLoopGroup loops, HostPort target)
      throws IOException {
    IOException first = null;
    for (InetAddress address : NameLookup.resolve(target.host())) {
      try {
        return connect(loops, new InetSocketAddress(address, target.port()));
      } catch (IOException e) {
        first = first == null ? e : first;
      }
    }
    throw Objects.requireNonNull(first);
  }

  private static DirectConnection connect(EventLoopGroup loops, SocketAddress address)
      throws IOException {
    ReceivedBytes received = new ReceivedBytes();
    ChannelFuture connecting =
        new Bootstrap()
            .group(loops)
            .channel(
                address instanceof DomainSocketAddress
                    ? EpollDomainSocketChannel.class
                    : EpollSocketChannel.class)
            .handler(new Reader(received))
            .connect(address);
    try {
      Waits.await(connecting, CONNECT_TIMEOUT);
      return new DirectConnection(connecting.channel(), received);
    } catch (IOException e) {
      if (!connecting.isDone() || connecting.isSuccess()) {
        connecting.channel().close();
      }
      throw e;
    }
  }

  private static final class Reader extends SimpleChannelInboundHandler<ByteBuf> {
    private final ReceivedBytes received;

    Reader(ReceivedBytes received) {
      this.received = received;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf part) {
      received.add(part);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
      received.end(new IOException(ErrorText.of(problem), problem));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      received.end(new EOFException("the service closed the connection"));
    }
  }

  @Override
  public void write(byte[] bytes) {
    channel.writeAndFlush(Unpooled.wrappedBuffer(bytes), channel.voidPromise());
  }

  @Override
  public byte[] read(Duration atMost) throws IOException {
    return received.take(atMost);
  }

  /// Waits, because an event loop that stops would drop what was written last.
  @Override
  public void close() {
    channel.close();
    EndpointLoops.awaitClosed(List.of(channel));
  }
}
