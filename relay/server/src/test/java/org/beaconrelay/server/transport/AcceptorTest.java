package org.beaconrelay.server.transport;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.beaconrelay.server.linux.PackedAddress;
import org.beaconrelay.server.linux.Syscalls;
import org.beaconrelay.server.linux.TcpSockets;
import org.beaconrelay.testing.ProcessFigures;
import org.beaconrelay.testing.StablePorts;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests a real listening socket on an event loop that the test drives.
final class AcceptorTest {
  private static final int BATCH = 16;

  private final TcpSockets socket = new TcpSockets();
  private final Syscalls syscalls = new Syscalls();
  private final StepwiseLoop loop = new StepwiseLoop();
  private final CountingIntake intake = new CountingIntake();
  private final List<SocketChannel> clients = new ArrayList<>();
  private final int listenFd = open(0);
  private final Acceptor acceptor = new Acceptor(socket, listenFd, loop, intake);

  private int open(int port) {
    return socket.listen(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
        new TcpSockets.TcpOptions(30, 10, 3, 0));
  }

  private class CountingIntake implements Acceptor.Handler {
    int accepted;
    int pauses;
    boolean hasRoom = true;

    @Override
    public boolean hasRoom() {
      return hasRoom;
    }

    @Override
    public void onAccepted(int fd, PackedAddress source) {
      syscalls.close(fd);
      accepted++;
    }

    @Override
    public void onPause() {
      pauses++;
    }

    @Override
    public void onBug(Throwable bug) {
      throw new AssertionError(bug);
    }
  }

  private final class StepwiseLoop implements EventLoop {
    int watchedFor;
    @Nullable ReadyListener timer;

    private final class StepwiseWatch implements Watch {
      private final int fd;

      StepwiseWatch(int fd) {
        this.fd = fd;
      }

      @Override
      public void watchFor(int readiness) {
        assertThat(fd).isEqualTo(listenFd);
        watchedFor = readiness;
      }

      @Override
      public void close() {
        syscalls.close(fd);
      }

      @Override
      public void release() {}
    }

    @Override
    public void executeAfterPoll(Runnable action) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void beforeEachPoll(Runnable action) {}

    @Override
    public Watch watch(int fd, int readiness, ReadyListener listener) {
      if (fd == listenFd) {
        watchedFor = readiness;
      } else {
        timer = listener;
      }
      return new StepwiseWatch(fd);
    }

    @Override
    public boolean isCurrentThread() {
      return true;
    }

    @Override
    public void execute(Runnable action) {
      action.run();
    }

    boolean isPaused() {
      return timer != null && (watchedFor & Readiness.READABLE) == 0;
    }

    void endPause() {
      requireNonNull(timer, "no timer would end the pause").onReady(Readiness.READABLE);
    }
  }

  @BeforeEach
  void start() {
    acceptor.start();
  }

  @AfterEach
  void close() throws IOException {
    acceptor.close();
    for (SocketChannel client : clients) {
      client.close();
    }
  }

  private void connect(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      clients.add(SocketChannel.open(acceptor.address()));
    }
  }

  @Test
  void acceptsInBatchesWithPauses() throws IOException {
    connect(2 * BATCH + 1);

    for (int batch = 1; batch <= 2; batch++) {
      acceptor.onReady(Readiness.READABLE);
      assertThat(intake.accepted).isEqualTo(batch * BATCH);
      assertThat(loop.isPaused()).isTrue();
      loop.endPause();
      assertThat(loop.watchedFor).isEqualTo(Readiness.READABLE);
    }
    acceptor.onReady(Readiness.READABLE);

    assertThat(intake.accepted).isEqualTo(2 * BATCH + 1);
    assertThat(loop.isPaused()).isFalse();
    assertThat(intake.pauses).isZero();
  }

  @Test
  void doesNotPauseWithAnEmptyBacklog() throws IOException {
    connect(BATCH - 1);

    acceptor.onReady(Readiness.READABLE);

    assertThat(intake.accepted).isEqualTo(BATCH - 1);
    assertThat(loop.timer).isNull();
    assertThat(loop.watchedFor).isEqualTo(Readiness.READABLE);
  }

  @Test
  void pausesWithoutRoom() throws IOException {
    connect(1);
    intake.hasRoom = false;

    acceptor.onReady(Readiness.READABLE);
    assertThat(intake.accepted).isZero();
    assertThat(intake.pauses).isEqualTo(1);
    assertThat(loop.isPaused()).isTrue();

    intake.hasRoom = true;
    loop.endPause();
    acceptor.onReady(Readiness.READABLE);
    assertThat(intake.accepted).isEqualTo(1);
  }

  @Test
  void ignoresAPauseThatEndsAfterTheClose() throws IOException {
    connect(BATCH);
    acceptor.onReady(Readiness.READABLE);
    int watchedFor = loop.watchedFor;

    acceptor.close();
    loop.endPause();

    assertThat(loop.watchedFor).isEqualTo(watchedFor);
  }

  @Test
  void endsItsPausesByTimer() throws Exception {
    Semaphore taken = new Semaphore(0);
    Acceptor.Handler intake =
        new CountingIntake() {
          @Override
          public void onAccepted(int fd, PackedAddress source) {
            super.onAccepted(fd, source);
            taken.release();
          }
        };
    try (EventLoops loops = Transport.EPOLL.start(1)) {
      EventLoop real = loops.loops().getFirst();
      Acceptor busy = new Acceptor(socket, open(0), real, intake);
      for (int i = 0; i < 3 * BATCH; i++) {
        clients.add(SocketChannel.open(busy.address()));
      }
      real.execute(busy::start);
      assertThat(taken.tryAcquire(3 * BATCH, 10, TimeUnit.SECONDS)).isTrue();
      real.execute(busy::close);
    }
  }

  @Test
  void releasesItsDescriptorsWithoutAStart() {
    int port = StablePorts.next(); // no other test gets it after the close
    int before = ProcessFigures.ofThis().openKernelObjects();
    Acceptor idle = new Acceptor(socket, open(port), loop, intake);
    InetSocketAddress address = idle.address();
    idle.close();
    idle.close();
    assertThat(ProcessFigures.ofThis().openKernelObjects()).isEqualTo(before);
    assertThatThrownBy(() -> SocketChannel.open(address)).isInstanceOf(ConnectException.class);
  }
}
