package org.beaconrelay.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.beaconrelay.server.linux.Loopback;
import org.beaconrelay.server.linux.Syscalls;
import org.beaconrelay.testing.CapturedLog;
import org.beaconrelay.watch.EpollTable;
import org.beaconrelay.watch.Readiness;
import org.beaconrelay.watch.ReadyListener;
import org.beaconrelay.watch.Watch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Watches real connections on real event loops.
final class WatchTest {
  /// More than the size of an io_uring poll group, and not a multiple of it.
  private static final int MANY = 600;

  /// More than the number of poll ids per slot.
  private static final int MORE_THAN_POLL_IDS = 300;

  private final Loopback loopback = new Loopback();
  private final Queue<Throwable> bugs = new ConcurrentLinkedQueue<>();
  private @Nullable EventLoops loops;

  /// A watched connection and the number of its events.
  private final class Watched implements ReadyListener {
    final Loopback.Connection connection = loopback.connect();
    final AtomicInteger events = new AtomicInteger();
    final Semaphore newEvents = new Semaphore(0);
    @Nullable Watch watch;

    Watched begin(EventLoop loop) {
      on(loop, () -> beginHere(loop));
      return this;
    }

    /// On the loop's thread.
    void beginHere(EventLoop loop) {
      watch = loop.watch(connection.fd(), Readiness.READABLE | Readiness.EDGE_TRIGGERED, this);
    }

    void receive() throws IOException {
      connection.endpoint().write(ByteBuffer.allocate(1));
    }

    void awaitReady() throws InterruptedException {
      assertThat(newEvents.tryAcquire(10, TimeUnit.SECONDS)).as("an event is reported").isTrue();
    }

    Watch watch() {
      if (watch == null) {
        throw new IllegalStateException("not begun");
      }
      return watch;
    }

    @Override
    public void onReady(int readiness) {
      assertThat(readiness & Readiness.READABLE).isNotZero();
      events.incrementAndGet();
      newEvents.release();
    }

    @Override
    public void onBug(Throwable bug) {
      bugs.add(bug);
    }
  }

  @AfterEach
  void close() {
    if (loops != null) {
      loops.close();
    }
    loopback.close();
    assertThat(bugs).isEmpty();
  }

  private EventLoop start(Transport transport) {
    loops = TestLoops.start(transport);
    return loops.loops().getFirst();
  }

  private static void on(EventLoop loop, Runnable action) {
    CompletableFuture.runAsync(action, loop).join();
  }

  private List<Watched> watchMany(EventLoop loop) {
    List<Watched> many = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      many.add(new Watched().begin(loop));
    }
    return many;
  }

  private static void releaseAll(EventLoop loop, List<Watched> watched) {
    on(loop, () -> watched.forEach(each -> each.watch().release()));
  }

  @ParameterizedTest
  @EnumSource
  void reportsEventsToTheRightListener(Transport transport) throws Exception {
    EventLoop loop = start(transport);
    List<Watched> many = watchMany(loop);

    for (Watched each : many) {
      each.receive();
      each.awaitReady();
    }

    assertThat(many).allSatisfy(each -> assertThat(each.events).hasValue(1));
    releaseAll(loop, many);
  }

  @ParameterizedTest
  @EnumSource
  void reportsNothingAfterTheWatchHasEnded(Transport transport) throws Exception {
    EventLoop loop = start(transport);
    List<Watched> former = watchMany(loop);
    releaseAll(loop, former);
    List<Watched> present = watchMany(loop);

    for (int i = 0; i < MANY; i++) {
      former.get(i).receive();
      present.get(i).receive();
      present.get(i).awaitReady();
    }

    assertThat(former).allSatisfy(each -> assertThat(each.events).hasValue(0));
    assertThat(present).allSatisfy(each -> assertThat(each.events).hasValue(1));
    releaseAll(loop, present);
  }

  /// The first ones stay in Netty's table: see [EpollTable].
  @Test
  void aWatchInFrontOfManyOthersEndsAndBeginsAgain() throws Exception {
    EventLoop loop = start(Transport.EPOLL);
    List<Watched> many = watchMany(loop);
    Watched first = many.getFirst();
    int fd = first.connection.fd();
    Syscalls syscalls = new Syscalls();
    // The test's own ends of the connections would leave gaps.
    on(
        loop,
        () -> {
          IntStream.range(fd + 1, fd + MANY).forEach(EpollTable.ofThisLoop()::add);
          assertThat(EpollTable.ofThisLoop().removes(fd)).isFalse();
        });

    on(loop, () -> first.watch().release());
    first.receive();
    many.getLast().receive();
    many.getLast().awaitReady();
    assertThat(first.events).hasValue(0);
    first.begin(loop).awaitReady();
    releaseAll(loop, many);
    Objects.requireNonNull(loops).close();
    assertThat(syscalls.unreadBytes(fd)).as("the loop's end leaves it open").isOne();
  }

  @ParameterizedTest
  @EnumSource
  void appliesTheLastSetEvents(Transport transport) throws Exception {
    EventLoop loop = start(transport);
    Watched watched = new Watched().begin(loop);

    on(
        loop,
        () -> {
          for (int i = 0; i < MORE_THAN_POLL_IDS; i++) {
            watched.watch().watchFor(Readiness.EDGE_TRIGGERED);
            watched.watch().watchFor(Readiness.READABLE | Readiness.EDGE_TRIGGERED);
          }
        });
    watched.receive();
    watched.awaitReady();

    on(loop, () -> watched.watch().watchFor(Readiness.EDGE_TRIGGERED));
    watched.receive();
    on(loop, () -> watched.watch().watchFor(Readiness.READABLE | Readiness.EDGE_TRIGGERED));
    watched.awaitReady(); // for the data that had already arrived

    on(loop, () -> watched.watch().release());
  }

  @ParameterizedTest
  @EnumSource
  void canCancelManyWatchesBeforeTheKernelSeesThem(Transport transport) throws Exception {
    EventLoop loop = start(transport);
    Watched first = new Watched().begin(loop);
    Watched last = new Watched();

    on(
        loop,
        () -> {
          first.watch().release();
          for (int i = 0; i < MANY; i++) {
            first.beginHere(loop);
            first.watch().release();
          }
          last.beginHere(loop);
        });
    first.receive();
    last.receive();
    last.awaitReady();

    assertThat(first.events).hasValue(0);
    on(loop, () -> last.watch().release());
  }

  /// Each event causes the next one, so every poll finds something.
  @ParameterizedTest
  @EnumSource(Transport.class)
  void eventsThatNeverEndHoldNoActionBack(Transport transport) throws Exception {
    EventLoop loop = start(transport);
    Loopback.Connection connection = loopback.connect();

    CompletableFuture<Integer> eventsUntilAction = new CompletableFuture<>();
    ReadyListener echo =
        new ReadyListener() {
          private int events;

          @Override
          public void onReady(int readiness) {
            if (++events == 1) {
              loop.executeAfterPoll(() -> eventsUntilAction.complete(events));
            }
            try {
              if (!eventsUntilAction.isDone()) {
                connection.endpoint().write(ByteBuffer.allocate(1));
              }
            } catch (IOException e) {
              onBug(e);
            }
          }

          @Override
          public void onBug(Throwable bug) {
            eventsUntilAction.completeExceptionally(bug);
          }
        };
    int readiness = Readiness.READABLE | Readiness.EDGE_TRIGGERED;
    Watch watch =
        CompletableFuture.supplyAsync(() -> loop.watch(connection.fd(), readiness, echo), loop)
            .join();
    connection.endpoint().write(ByteBuffer.allocate(1));
    int events = eventsUntilAction.get();
    on(loop, watch::release);
    assertThat(events).isLessThan(10);
  }

  @Test
  void aHeldEventThatThrowsEndsNeitherTheLoopNorTheOthers() throws Exception {
    EventLoop loop = start(Transport.IO_URING);
    Loopback.Connection connection = loopback.connect();
    connection.endpoint().write(ByteBuffer.allocate(1));
    Watched other = new Watched();
    other.receive();
    ReadyListener broken =
        new ReadyListener() {
          @Override
          public void onReady(int readiness) {
            throw new IllegalStateException("a defect");
          }

          @Override
          public void onBug(Throwable bug) {
            throw new IllegalStateException("a second defect, on purpose");
          }
        };
    try (CapturedLog netty = new CapturedLog("io.netty")) {
      Watch watch =
          CompletableFuture.supplyAsync(
                  () -> {
                    loop.executeAfterPoll(() -> {});
                    Watch first =
                        loop.watch(
                            connection.fd(), Readiness.READABLE | Readiness.EDGE_TRIGGERED, broken);
                    other.beginHere(loop);
                    return first;
                  },
                  loop)
              .join();
      other.awaitReady();
      on(loop, watch::release);
      releaseAll(loop, List.of(other));

      assertThat(netty.exceptions())
          .extracting(Throwable::getMessage)
          .containsOnly("a second defect, on purpose");
    }
  }
}
