package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How a reset reaches a real Unix socket.
final class UnixResetTest {
  private final IoLoops loops = IoLoops.start("test");

  @AfterEach
  void stop() {
    loops.stop();
  }

  @Test
  void itDoesNotWaitForTheReaderAndLosesNothing(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("service");
    IoLoop loop = loops.next();
    try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      listener.bind(UnixDomainSocketAddress.of(file));
      LocalSocket local =
          RealSockets.connect(loop, new DomainSocketAddress(file.toString())).local();

      CompletableFuture<Boolean> staysOpen = new CompletableFuture<>();
      loop.execute(
          () -> {
            local.write(Unpooled.wrappedBuffer(new byte[1_000]));
            local.end();
            local.abort();
            loop.execute(() -> staysOpen.complete(local.socket().isOpen())); // in the same turn
          });

      assertThat(staysOpen.get()).isFalse();
      try (SocketChannel service = listener.accept()) {
        assertThat(Channels.newInputStream(service).readAllBytes()).hasSize(1_000);
      }
    }
  }
}
