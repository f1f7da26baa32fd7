package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.beaconrelay.endpoint.RecordingObserver;
import org.beaconrelay.endpoint.status.EventRecord;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.machines.session.LocalSocket;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Test;

/// How a socket ends, in virtual time.
final class LocalSocketTest {
  private final MemorySocket socket = new MemorySocket();
  private final LocalSocket side = socket.asLocal();
  private final List<String> sent = new ArrayList<>();
  private boolean hasPath = true;

  private final LocalSocket.Owner tunnel =
      new LocalSocket.Owner() {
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
    socket.loop().pass(Duration.ofMinutes(1));
  }

  /// As when the header of the PROXY protocol cannot be written.
  @Test
  void aResetBeforeThereIsATunnelIsNoEnd() {
    side.onBroken(true);
    side.attach(tunnel);
    assertThat(sent).containsOnly("RESET");
  }

  @Test
  void dataThatCannotBeStoredResetsTheConnection() throws IOException {
    EventRecord events = new EventRecord(new RecordingObserver());
    IoLoops loops = IoLoops.start("test", 1);
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      PlainSocket real =
          RealSockets.connect(loops.next(), listener.getLocalSocketAddress(), events);
      real.execute(() -> real.local().attach(tunnel));
      try (Socket service = listener.accept()) {
        service.getOutputStream().write(1);
        Patience.until(RealSockets.PATIENCE, "it is closed", () -> !real.isOpen());
      }
    } finally {
      loops.stop();
    }
    assertThat(events.connections(0, 0, 0, Map.of()).reset())
        .containsEntry(ResetReason.OUT_OF_MEMORY, 1L);
    assertThat(sent).containsOnly("RESET");
  }

  @Test
  void dataInFrontOfAResetWaitsForTheNextTunnel() {
    side.attach(tunnel);
    hasPath = false;
    side.onBroken(true);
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

    side.onBroken(true);
    assertThat(socket.loop().hasTimers()).isTrue();

    side.reset(ResetReason.STOPPED);

    socket.loop().runTasks();
    assertThat(socket.loop().hasTimers()).isFalse();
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
