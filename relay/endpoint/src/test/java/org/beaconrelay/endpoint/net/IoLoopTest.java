package org.beaconrelay.endpoint.net;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.beaconrelay.base.threads.Failures;
import org.beaconrelay.endpoint.RecordingObserver;
import org.beaconrelay.endpoint.status.EventRecord;
import org.beaconrelay.machines.ResetReason;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class IoLoopTest {
  private static final class NoEvents implements ReadyListener {
    @Override
    public void onReady(int readiness) {
      throw new AssertionError("an event");
    }

    @Override
    public void onBug(Throwable bug) {
      Failures.report(bug);
    }
  }

  private final IoLoops loops = IoLoops.start("test", 1);
  private final IoLoop loop = loops.next();

  @AfterEach
  void stop() {
    loops.stop();
  }

  /// epoll refuses a regular file, as it refuses a socket beyond `fs.epoll.max_user_watches`.
  @Test
  void forgetsADescriptorThatEpollHasRefused(@TempDir Path folder) throws IOException {

    Path file = folder.resolve("file");
    FileDescriptor descriptor = FileDescriptor.from(file.toFile());
    assertThatThrownBy(
            loop.submit(() -> loop.watch(descriptor.intValue(), Readiness.READABLE, new NoEvents()))
                ::join)
        .hasRootCauseInstanceOf(IOException.class);
    loops.stop();

    assertThat(Path.of("/proc/self/fd/" + descriptor.intValue()).toRealPath())
        .isEqualTo(file.toRealPath());
    descriptor.close();
  }

  @Test
  void goesOnAfterAnErrorInAListener() throws IOException {
    InetSocketAddress address =
        listen(
            caller -> {
              caller.setResetOnClose(true);
              caller.close();
              throw new OutOfMemoryError("planted by the test");
            });
    CompletableFuture<Throwable> reported = new CompletableFuture<>();
    loop.await(
        () -> Thread.currentThread().setUncaughtExceptionHandler((_, e) -> reported.complete(e)));

    assertIsReset(address);
    assertIsReset(address);

    assertThat(reported.getNow(null)).hasMessage("planted by the test");
  }

  @ParameterizedTest
  @EnumSource(names = {"DEFECT", "OUT_OF_MEMORY"})
  void aTimerThatFailsResetsItsSocketForThatReason(ResetReason reason) throws IOException {
    EventRecord events = new EventRecord(new RecordingObserver());
    loop.await(() -> Thread.currentThread().setUncaughtExceptionHandler((_, _) -> {}));
    try (ServerSocket service = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      PlainSocket socket = RealSockets.connect(loop, service.getLocalSocketAddress(), events);
      socket.schedule(
          Duration.ZERO,
          () -> {
            throw reason == ResetReason.DEFECT ? new AssertionError() : new OutOfMemoryError();
          });
      Patience.until(RealSockets.PATIENCE, "it is reset", () -> !socket.isOpen());
    }
    assertThat(events.connections(0, 0, 0, Map.of()).reset()).containsEntry(reason, 1L);
  }

  private static void assertIsReset(InetSocketAddress address) {
    assertThatThrownBy(
            () -> {
              try (Socket caller = new Socket(address.getAddress(), address.getPort())) {
                caller.setSoTimeout(30_000);
                caller.getInputStream().readAllBytes();
              }
            })
        .hasMessageContaining("reset");
  }

  private InetSocketAddress listen(Consumer<Descriptor> callers) throws IOException {
    ListeningSocket.Owner owner =
        new ListeningSocket.Owner() {
          @Override
          public void onAccepted(Descriptor caller, @Nullable InetSocketAddress from) {
            callers.accept(caller);
          }

          @Override
          public void onFailure(IOException problem) {
            throw new UncheckedIOException(problem);
          }
        };
    Descriptor listening =
        ListeningSocket.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), false);
    ListeningSocket socket = new ListeningSocket(loop, listening, owner);
    socket.start();
    return requireNonNull(socket.address());
  }
}
