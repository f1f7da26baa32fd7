package org.beaconrelay.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.endpoint.RecordingObserver;
import org.beaconrelay.endpoint.machine.ResetReason;
import org.beaconrelay.endpoint.net.DuplexEmbeddedChannel;
import org.beaconrelay.endpoint.net.LocalSocketHandler;
import org.beaconrelay.endpoint.status.EventRecord;
import org.junit.jupiter.api.Test;

/// How a socket ends, in virtual time.
final class LocalSocketTest {
  private final DuplexEmbeddedChannel socket = new DuplexEmbeddedChannel();
  private final EventRecord events = new EventRecord(new RecordingObserver());
  private final LocalSocket side =
      LocalSocketHandler.addTo(socket, socket.eventLoop(), new MemoryBudget(1 << 20), events);
  private final List<String> sent = new ArrayList<>();
  private boolean hasPath = true;

  private final LocalSocket.Peer tunnel =
      new LocalSocket.Peer() {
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
        public int creditBytes() {
          return LocalSocket.UNLIMITED;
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
    socket.runScheduledPendingTasks();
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
    assertThat(events.connections(0, 0, 0).reset()).containsEntry(ResetReason.OUT_OF_MEMORY, 1L);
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

  @Test
  void aClosedSocketLeavesNoTimer() {
    side.attach(tunnel);
    side.resetWhenQuiet(Duration.ofHours(1));
    side.closeAfterAnswer();
    side.expectReset();
    assertThat(socket.runScheduledPendingTasks()).isPositive();

    side.reset(ResetReason.STOPPED);

    socket.runPendingTasks();
    assertThat(socket.runScheduledPendingTasks()).isNegative();
  }

  @Test
  void dataThatComesBackAfterTheCloseIsReleased() {
    socket.close();
    ByteBuf data = Unpooled.copyInt(1);
    side.takeBack(new ArrayDeque<>(List.of(data)));
    assertThat(data.refCnt()).isZero();
  }

  /// As in a pool, after the service has closed a connection that was not used.
  @Test
  void aConnectionThatHasGotItsEndCanBeIdle() {
    side.attach(tunnel);
    side.end();
    side.resetWhenQuiet(Duration.ofSeconds(1));
    passAMinute();
    assertThat(socket.isOpen()).isFalse();
  }

  @Test
  void aConnectionWhoseAnswerIsOnItsWayIsNotIdle() {
    side.attach(tunnel);
    socket.endInput();
    side.resetWhenQuiet(Duration.ofSeconds(1));
    passAMinute();
    assertThat(sent).containsExactly("END");
  }
}
