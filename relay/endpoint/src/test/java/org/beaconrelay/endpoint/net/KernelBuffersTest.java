package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What the options do to a real socket.
final class KernelBuffersTest {
  private static final ChannelOption<Integer> SO_BUF_LOCK =
      new IntegerUnixChannelOption("SO_BUF_LOCK", 1, 72);
  private static final ChannelOption<Integer> TCP_WINDOW_CLAMP =
      new IntegerUnixChannelOption("TCP_WINDOW_CLAMP", 6, 10);

  private final EventLoopGroup loops = EndpointLoops.start("test");
  private final EpollSocketChannel socket = new EpollSocketChannel();

  @BeforeEach
  void prepare() {
    loops.register(socket).syncUninterruptibly();
    KernelBuffers.prepare(socket);
  }

  @AfterEach
  void stop() {
    EndpointLoops.stop(loops);
  }

  @Test
  void aSocketBeginsWithASmallBufferAndWithoutALock() {
    assertThat(socket.config().getOption(SO_BUF_LOCK)).isZero();

    KernelBuffers kernel = new KernelBuffers(socket);

    assertThat(kernel.canUnlock()).isTrue();
    assertThat(kernel.receiveBytes()).isEqualTo(BufferTuning.FIRST_BYTES);
  }

  @Test
  void aNewSizeOpensTheWindowAndCanBeUnlocked() {
    KernelBuffers kernel = new KernelBuffers(socket);

    kernel.setReceiveBytes(128 << 10);
    assertThat(kernel.receiveBytes()).isEqualTo(128 << 10);
    assertThat(socket.config().getOption(TCP_WINDOW_CLAMP)).isEqualTo(128 << 10);
    assertThat(socket.config().getOption(SO_BUF_LOCK)).isNotZero();

    kernel.setLocked(false);
    assertThat(socket.config().getOption(SO_BUF_LOCK)).isZero();
    kernel.setLocked(true);
    assertThat(socket.config().getOption(SO_BUF_LOCK)).isNotZero();
  }

  @Test
  void theLargestSizeThatCanBeSetIsKnown() {
    KernelBuffers kernel = new KernelBuffers(socket);

    kernel.setReceiveBytes(1 << 30);

    assertThat(kernel.receiveBytes()).isEqualTo(Math.min(kernel.maxSettableBytes(), 1 << 30));
  }

  @Test
  void theHandshakeGivesTheRoundTrip() throws IOException {
    KernelBuffers kernel = new KernelBuffers(socket);
    assertThat(kernel.roundTripUs()).as("unknown").isEqualTo(0xFFFF_FFFFL);

    try (ServerSocket service = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      socket.connect(service.getLocalSocketAddress()).syncUninterruptibly();

      assertThat(kernel.roundTripUs()).isBetween(1L, 0xFFFF_FFFEL);
    }
  }
}
