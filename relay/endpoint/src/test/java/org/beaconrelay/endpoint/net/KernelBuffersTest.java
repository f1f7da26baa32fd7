package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The effect of the options on a real socket.
final class KernelBuffersTest {
  private static final int SO_BUF_LOCK = 72;
  private static final int TCP_WINDOW_CLAMP = 10;

  private Descriptor socket;

  @BeforeEach
  void prepare() throws IOException {
    socket = Descriptor.openFor(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    KernelBuffers.prepare(socket);
  }

  @AfterEach
  void stop() {
    socket.close();
  }

  @Test
  void aSocketBeginsWithASmallBufferAndWithoutALock() {
    assertThat(socket.get(Descriptor.SOL_SOCKET, SO_BUF_LOCK)).isZero();

    KernelBuffers kernel = new KernelBuffers(socket);

    assertThat(kernel.canUnlock()).isTrue();
    assertThat(kernel.receiveBytes()).isEqualTo(BufferTuning.FIRST_BYTES);
  }

  @Test
  void aNewSizeOpensTheWindowAndCanBeUnlocked() {
    KernelBuffers kernel = new KernelBuffers(socket);

    kernel.setReceiveBytes(128 << 10);
    assertThat(kernel.receiveBytes()).isEqualTo(128 << 10);
    assertThat(socket.get(Descriptor.IPPROTO_TCP, TCP_WINDOW_CLAMP)).isEqualTo(128 << 10);
    assertThat(socket.get(Descriptor.SOL_SOCKET, SO_BUF_LOCK)).isNotZero();

    kernel.setLocked(false);
    assertThat(socket.get(Descriptor.SOL_SOCKET, SO_BUF_LOCK)).isZero();
    kernel.setLocked(true);
    assertThat(socket.get(Descriptor.SOL_SOCKET, SO_BUF_LOCK)).isNotZero();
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
      socket.connect(service.getLocalSocketAddress());
      Patience.until(RealSockets.PATIENCE, "connected", () -> socket.remoteAddress() != null);

      assertThat(kernel.roundTripUs()).isBetween(1L, 0xFFFF_FFFEL);
    }
  }

  /// As SO_BUF_LOCK before Linux 5.14.
  @Test
  void anOptionThatTheKernelLacksIsNoError() {
    assertThat(socket.trySet(Descriptor.SOL_SOCKET, 9_999, 0)).isFalse();
  }

  /// A Unix socket refuses TCP_INFO, as a sandbox may.
  @Test
  void valuesThatTheKernelLacksAreZero() throws IOException {
    Descriptor unix = Descriptor.openFor(new DomainSocketAddress("unused"));
    try {
      assertThat(unix.unsentBytes()).isZero();
    } finally {
      unix.close();
    }
  }

  @Test
  void theSizeIsReadAgainAfterTheBufferWasUnlocked() throws IOException {
    KernelBuffers kernel = new KernelBuffers(socket);
    kernel.setLocked(true);
    assertThat(kernel.receiveBytes()).isEqualTo(BufferTuning.FIRST_BYTES);

    kernel.setLocked(false);
    socket.setReceiveBufferSize(BufferTuning.FIRST_BYTES); // which Linux doubles
    kernel.setLocked(true);
    assertThat(kernel.receiveBytes()).isEqualTo(2 * BufferTuning.FIRST_BYTES);

    kernel.setReceiveBytes(128 << 10);
    assertThat(kernel.receiveBytes()).isEqualTo(128 << 10);
  }
}
