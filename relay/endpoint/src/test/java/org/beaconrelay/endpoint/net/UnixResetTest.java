package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.beaconrelay.endpoint.RecordingObserver;
import org.beaconrelay.endpoint.session.LocalSocket;
import org.beaconrelay.endpoint.session.MemoryBudget;
import org.beaconrelay.endpoint.status.EventRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How a reset reaches a real Unix socket.
final class UnixResetTest {
  private final EventLoopGroup loops = EndpointLoops.start("test");

  @AfterEach
  void stop() {
    EndpointLoops.stop(loops);
  }

  @Test
  void itDoesNotWaitForTheReaderAndLosesNothing(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("service");
    EventLoop loop = loops.next();
    EpollDomainSocketChannel channel = new EpollDomainSocketChannel();
    EventRecord events = new EventRecord(new RecordingObserver());
    LocalSocket local = LocalSocketHandler.addTo(channel, loop, new MemoryBudget(1 << 20), events);
    try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      listener.bind(UnixDomainSocketAddress.of(file));
      loop.register(channel).sync();
      channel.connect(new DomainSocketAddress(file.toString())).sync();

      boolean staysOpen =
          loop.submit(
                  () -> {
                    local.write(Unpooled.wrappedBuffer(new byte[1_000]));
                    local.end();
                    local.abort();
                    return channel.isOpen();
                  })
              .get();

      assertThat(staysOpen).isFalse();
      try (SocketChannel service = listener.accept()) {
        assertThat(Channels.newInputStream(service).readAllBytes()).hasSize(1_000);
      }
    }
  }
}
