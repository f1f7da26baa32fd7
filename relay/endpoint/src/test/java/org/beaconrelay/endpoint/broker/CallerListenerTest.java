package org.beaconrelay.endpoint.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.beaconrelay.endpoint.RecordingObserver;
import org.beaconrelay.endpoint.net.EndpointLoops;
import org.junit.jupiter.api.Test;

final class CallerListenerTest {
  private static final int CALLERS = 50;

  @Test
  void acceptsAllWaitingCallersInOneTurnOfABusyLoop() throws Exception {
    EventLoopGroup loops = EndpointLoops.start("test-listener");
    EventLoop loop = loops.next();
    AtomicInteger accepted = new AtomicInteger();
    CompletableFuture<Integer> afterFirstTurn = new CompletableFuture<>();
    Consumer<Channel> onCaller =
        caller -> {
          caller.unsafe().closeForcibly();
          accepted.incrementAndGet();
          loop.execute(() -> afterFirstTurn.complete(accepted.get()));
        };
    try {
      InetAddress host = InetAddress.getLoopbackAddress();
      Channel listener =
          CallerListener.bind(
              loop,
              new InetSocketAddress(host, 0),
              false,
              SocketAccess.DEFAULT,
              onCaller,
              new RecordingObserver());
      listener.config().setAutoRead(true);
      int port = ((InetSocketAddress) listener.localAddress()).getPort();
      loop.submit(
              () -> {
                for (int i = 0; i < CALLERS; i++) {
                  new Socket(host, port).close();
                }
                return true;
              })
          .get();
      assertThat(afterFirstTurn.get()).isEqualTo(CALLERS);
    } finally {
      EndpointLoops.stop(loops);
    }
  }
}
