package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import org.junit.jupiter.api.Test;

final class KernelBuffersTest {
  private static final ChannelOption<Integer> SO_BUF_LOCK =
      new IntegerUnixChannelOption("SO_BUF_LOCK", 1, 72);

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
      buffers.onRead(500_000);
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
    } finally {
      EndpointLoops.stop(loops);
    }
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
