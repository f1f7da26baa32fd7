package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A real socket whose reader has a large window, and stands still.
final class SendQueueTest {
  private static final int WRITE_BYTES = 4 << 10;

  private final EventLoopGroup loops = EndpointLoops.start("test");
  private final EpollSocketChannel channel = new EpollSocketChannel();
  private Socket reader;
  private int writtenBytes;

  @BeforeEach
  void connect() throws IOException {
    try (ServerSocket service = new ServerSocket()) {
      service.setReceiveBufferSize(200_000);
      service.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      loops.register(channel).syncUninterruptibly();
      KernelBuffers.prepare(channel);
      channel.config().setOption(ChannelOption.TCP_NODELAY, true);
      channel.connect(service.getLocalSocketAddress()).syncUninterruptibly();
      reader = service.accept();
      reader.setSoTimeout(30_000);
    }
    SendQueue.limit(channel);
  }

  @AfterEach
  void stop() throws IOException {
    reader.close();
    EndpointLoops.stop(loops);
  }

  /// Returns the first write that the kernel does not get at once, with the reader's window full.
  private ChannelFuture fill() {
    while (true) {
      ChannelFuture write = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[WRITE_BYTES]));
      writtenBytes += WRITE_BYTES;
      if (!write.awaitUninterruptibly(500)) {
        return write;
      }
    }
  }

  @Test
  void littleWaitsInTheKernelAndAllArrivesLater() throws IOException {
    ChannelFuture waiting = fill();
    assertThat(TcpInfo.unsentBytes(channel)).isLessThanOrEqualTo(4L * WRITE_BYTES);
    assertThat(new ChannelSocket(channel, channel.eventLoop()).pendingBuffers()).isOne();

    assertThat(reader.getInputStream().readNBytes(writtenBytes)).hasSize(writtenBytes);
    assertThat(waiting.awaitUninterruptibly().isSuccess()).isTrue();
  }

  @Test
  void theWaitGoesOnAtAnotherLoop() throws IOException {
    ChannelFuture waiting = fill();

    channel.deregister().syncUninterruptibly();
    loops.register(channel).syncUninterruptibly();

    assertThat(reader.getInputStream().readNBytes(writtenBytes)).hasSize(writtenBytes);
    assertThat(waiting.awaitUninterruptibly().isSuccess()).isTrue();
  }

  @Test
  void aResetEndsTheWait() throws IOException, InterruptedException, ExecutionException {
    channel.eventLoop().submit(() -> channel.config().setAutoRead(false)).get();
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    ChannelFuture waiting = fill();

    reader.close(); // with unread data

    assertThat(waiting.awaitUninterruptibly().cause()).isInstanceOf(IOException.class);
  }
}
