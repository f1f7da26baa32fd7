package org.beaconrelay.endpoint.tunnel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// How a socket ends, in virtual time.
final class PlainSideTest {
  private final DuplexEmbeddedChannel socket = new DuplexEmbeddedChannel();
  private final PlainSide side = PlainSide.addTo(socket);
  private final List<String> sent = new ArrayList<>();
  private boolean hasPath = true;

  private final PlainSide.Peer tunnel =
      new PlainSide.Peer() {
        @Override
        public void sendData(ByteBuf data) {
          data.release();
          throw new OutOfMemoryError();
        }

        @Override
        public void sendEnd() {
          sent.add("END");
        }

        @Override
        public void sendReset() {
          sent.add("RESET");
        }

        @Override
        public int readableBytes() {
          return PlainSide.ALL;
        }

        @Override
        public boolean hasPath() {
          return hasPath;
        }

        @Override
        public void onWritable(boolean writable) {}

        @Override
        public void flushTunnel() {}
      };

  private void passAMinute() {
    socket.runPendingTasks();
    socket.advanceTimeBy(1, TimeUnit.MINUTES);
    socket.runPendingTasks();
  }

  /// As when the header of the PROXY protocol cannot be written.
  @Test
  void aResetBeforeThereIsATunnelIsNoEnd() {
    socket.pipeline().fireExceptionCaught(new IOException("reset"));
    side.attach(tunnel);
    assertThat(sent).containsOnly("RESET");
  }

  @Test
  void dataThatCannotBeStoredResetsTheConnection() {
    side.attach(tunnel);
    assertThatThrownBy(() -> socket.writeInbound(Unpooled.copyInt(1)))
        .isInstanceOf(OutOfMemoryError.class);
    assertThat(sent).containsOnly("RESET");
    assertThat(socket.isOpen()).isFalse();
  }

  @Test
  void dataInFrontOfAResetWaitsForTheNextTunnel() {
    side.attach(tunnel);
    hasPath = false;
    socket.pipeline().fireExceptionCaught(new IOException("reset"));
    passAMinute();
    assertThat(sent).isEmpty();

    hasPath = true;
    passAMinute();
    assertThat(sent).containsOnly("RESET");
  }

  /// As in a pool, after the service has closed a connection that was not used.
  @Test
  void aConnectionThatHasGotItsEndCanBeIdle() {
    side.attach(tunnel);
    side.end();
    PlainSide.resetWhenQuiet(socket, Duration.ofSeconds(1));
    passAMinute();
    assertThat(socket.isOpen()).isFalse();
  }

  @Test
  void aConnectionWhoseAnswerIsOnItsWayIsNotIdle() {
    side.attach(tunnel);
    socket.endInput();
    PlainSide.resetWhenQuiet(socket, Duration.ofSeconds(1));
    passAMinute();
    assertThat(sent).containsExactly("END");
  }
}
