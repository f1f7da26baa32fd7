package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class KernelBuffersTest {
  private static final ChannelOption<Integer> SO_BUF_LOCK =
      new IntegerUnixChannelOption("SO_BUF_LOCK", 1, 72);
  private static final ChannelOption<Integer> TCP_WINDOW_CLAMP =
      new IntegerUnixChannelOption("TCP_WINDOW_CLAMP", 6, 10);

  @Test
  void oneOfManySocketsHasSmallBuffersUntilItsDataMoves() {
    EventLoopGroup loops = EndpointLoops.start("test");
    try {
      for (int i = 0; i < 128; i++) {
        new KernelBuffers(newSocket(loops)).onConnected();
      }
      EpollSocketChannel socket = newSocket(loops);
      KernelBuffers.prepare(socket);
      KernelBuffers buffers = new KernelBuffers(socket);
      ChannelSocket reader = new ChannelSocket(socket, socket.eventLoop(), buffers);
      buffers.onConnected();
      for (int i = 0; i < 50; i++) { // requests and answers are no transfer
        buffers.onRead(10_000);
        buffers.onWrite();
      }
      assertThat(socket.config().getTcpNotSentLowAt()).isEqualTo(4_096);
      assertThat(socket.config().getReceiveBufferSize()).isEqualTo(64 << 10);
      assertThat(socket.config().getOption(SO_BUF_LOCK)).isNotZero();

      reader.setReading(false);
      assertThat(socket.config().getOption(SO_BUF_LOCK)).as("a lock would drop data").isZero();
      reader.setReading(true);
      assertThat(socket.config().getOption(SO_BUF_LOCK)).isNotZero();

      buffers.onRead(600_000);
      reader.setReading(false);
      reader.setReading(true);
      assertThat(socket.config().getOption(SO_BUF_LOCK)).isZero();
      assertThat(socket.config().getReceiveBufferSize()).isEqualTo(128 << 10);
      assertThat(socket.config().getOption(TCP_WINDOW_CLAMP)).isEqualTo(128 << 10);
    } finally {
      EndpointLoops.stop(loops);
    }
  }

  @Test
  void aLimitedNumberOfTransfersGetTheUsualBufferAtOnce() {
    EventLoopGroup loops = EndpointLoops.start("test");
    try {
      List<EpollSocketChannel> sockets =
          Stream.generate(() -> newSocket(loops)).limit(256).toList();
      assertThat(sockets).allMatch(socket -> bufferAfterATransferBegins(socket) == 128 << 10);
      assertThat(bufferAfterATransferBegins(newSocket(loops))).isEqualTo(64 << 10);

      sockets.getLast().close().syncUninterruptibly();
      assertThat(bufferAfterATransferBegins(newSocket(loops))).isEqualTo(128 << 10);
    } finally {
      EndpointLoops.stop(loops);
    }
  }

  private static int bufferAfterATransferBegins(EpollSocketChannel socket) {
    KernelBuffers.prepare(socket);
    KernelBuffers buffers = new KernelBuffers(socket);
    buffers.onConnected();
    buffers.onRead(14_000);
    return socket.config().getReceiveBufferSize();
  }

  @Test
  void aBufferNeverHasToShrink() {
    EventLoopGroup loops = EndpointLoops.start("test");
    try {
      EpollSocketChannel socket = newSocket(loops);

      KernelBuffers.prepare(socket);

      assertThat(socket.config().getReceiveBufferSize()).isEqualTo(64 << 10);
      assertThat(socket.config().getOption(SO_BUF_LOCK)).isZero();
    } finally {
      EndpointLoops.stop(loops);
    }
  }

  private static EpollSocketChannel newSocket(EventLoopGroup loops) {
    EpollSocketChannel socket = new EpollSocketChannel();
    loops.register(socket).syncUninterruptibly();
    return socket;
  }
}
