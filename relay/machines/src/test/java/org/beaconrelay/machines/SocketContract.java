package org.beaconrelay.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.beaconrelay.machines.session.LocalSocket.UNLIMITED;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.beaconrelay.machines.SocketFixture.End;
import org.beaconrelay.machines.SocketFixture.Remote;
import org.beaconrelay.machines.session.LocalSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The behaviour that a [LocalSocket] and its peer can expect of every [Socket].
///
/// An implementation may send before a flush, run callbacks inside a command or later, and count
/// some overhead as pending bytes. Each test begins with an attached socket that has no credit.
public abstract class SocketContract {
  /// Fits into the kernel's buffers.
  private static final byte[] SMALL = randomBytes(10_007);

  /// More than twice what the kernel's buffers take.
  private static final byte[] LARGE = randomBytes(1_000_003);

  private static final int PIECE_BYTES = 16_411;

  /// Two of the shortest reads: one uses up the credit, and one more may follow.
  private static final int MAX_OVERDRAFT_BYTES = 1_024;

  private static final Duration PAUSE = Duration.ofMillis(10);

  private final List<ByteBuf> written = new CopyOnWriteArrayList<>();
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private final Task closed = new Task();
  private SocketFixture fixture;
  private LocalSocket local;
  private Socket socket;
  private Remote remote;
  private RecordingPeer peer;

  protected abstract SocketFixture connect() throws IOException;

  @BeforeEach
  final void attach() throws IOException {
    fixture = connect();
    local = fixture.local();
    socket = local.socket();
    remote = fixture.remote();
    peer = new RecordingPeer(local, () -> fixture.isOn(socket.loop()));
    socket.whenClosed(closed);
    onLoop(() -> local.attach(peer));
  }

  @AfterEach
  final void closeAndCheckInvariants() {
    try {
      onLoop(socket::reset);
      closed.awaitOnce();
      fixture.await(
          "all buffers are released", () -> written.stream().allMatch(data -> data.refCnt() == 0));
      assertThat(peer.violations).isEmpty();
    } finally {
      fixture.close();
    }
  }

  // ---- writes

  @ParameterizedTest
  @ValueSource(ints = {499, PIECE_BYTES, Integer.MAX_VALUE})
  void partialWritesDeliverTheRightBytes(int pieceBytes) {
    onLoop(() -> write(LARGE, pieceBytes));
    settle();
    assertThat(ask(socket::pendingBytes)).isBetween(LARGE.length / 2L, 2L * LARGE.length);
    assertThat(ask(socket::pendingBuffers)).isBetween(1, written.size());

    remoteReceives(LARGE);

    assertThat(ask(socket::pendingBytes)).isZero();
    assertThat(ask(socket::pendingBuffers)).isZero();
  }

  @Test
  void aLaterWriteDoesNotOvertakePendingData() {
    fill();
    onLoop(
        () -> {
          received.writeBytes(remote.receive()); // makes room that no event has reported yet
          write(SMALL);
        });
    remoteReceives(LARGE, SMALL);
  }

  @Test
  void kernelBytesShowWhatTheReaderHasNotTaken() {
    fill();
    assertThat(ask(socket::kernelBytes)).isPositive();
    remoteReceives(LARGE);
    fixture.await("an empty send queue", () -> ask(socket::kernelBytes) == 0);
  }

  @Test
  void itStaysWritableBelowTheHighMark() {
    onLoop(() -> socket.setWaterMarks(1, 2 * LARGE.length));
    fill();
    assertThat(ask(socket::isWritable)).isTrue();
    assertThat(peer.writability).doesNotContain(false);
  }

  @Test
  void itIsUnwritableFromTheHighMarkDownToTheLowMark() {
    int lowBytes = LARGE.length / 8;
    onLoop(
        () -> {
          socket.setWaterMarks(lowBytes, LARGE.length / 2);
          write(LARGE);
          assertThat(socket.isWritable()).isFalse();
        });
    fixture.await("back-pressure", () -> peer.writability.contains(false));

    fixture.await(
        "all data",
        () -> {
          onLoop(
              () ->
                  assertThat(socket.isWritable() && socket.pendingBytes() > lowBytes)
                      .as("writable above the low mark")
                      .isFalse());
          received.writeBytes(remote.receive());
          return received.size() >= LARGE.length;
        });

    fixture.await("the end of back-pressure", () -> peer.writability.contains(true));
    assertThat(ask(socket::isWritable)).isTrue();
    assertThat(peer.writability).containsExactly(false, true);
  }

  @Test
  void whenWrittenRunsWithoutData() {
    whenWritten().awaitOnce();
  }

  @Test
  void whenWrittenFlushesAndWaitsForTheKernel() {
    onLoop(() -> local.write(buffer(LARGE, 0, LARGE.length)));
    Task task = whenWritten();
    settle();
    assertThat(task.runs).hasValue(0);

    remoteReceives(LARGE);
    task.awaitOnce();
  }

  @Test
  void whenWrittenRunsAtAndAfterAClose() {
    fill();
    Task task = whenWritten();
    onLoop(socket::close);
    task.awaitOnce();

    onLoop(() -> write(SMALL));
    whenWritten().awaitOnce();
    assertThat(ask(socket::pendingBytes)).isZero();
  }

  // ---- FIN and reset from the application

  @Test
  void dataIsPassedOnAndFlushed() {
    grant(UNLIMITED);
    remoteSends(LARGE);
    fixture.await("a flush behind all data", () -> peer.flushedBytes >= LARGE.length);
    peerReceives(LARGE);
  }

  @Test
  void itWritesAfterReceivingAFin() {
    grant(UNLIMITED);
    remoteSends(SMALL);
    remote.shutdownOutput();
    peerReceives(SMALL, End.FIN);

    fill();
    onLoop(local::end);

    assertThat(remoteEnd()).isEqualTo(End.FIN);
    remoteReceives(LARGE);
    awaitCompletion();
  }

  @Test
  void itReadsAfterSendingAFin() {
    grant(UNLIMITED);
    fill();
    onLoop(local::end);
    assertThat(remoteEnd()).isEqualTo(End.FIN);
    remoteReceives(LARGE);

    remoteSends(SMALL);
    remote.shutdownOutput();

    peerReceives(SMALL, End.FIN);
    awaitCompletion();
  }

  @Test
  void aResetIsNoFin() {
    leaveDataAtRemote();
    grant(UNLIMITED);
    remoteSends(SMALL);
    remote.reset();
    peerReceives(SMALL, End.RESET);
    closed.awaitOnce();
  }

  @Test
  void aResetAfterItsOwnFinIsNoFin() {
    leaveDataAtRemote();
    grant(UNLIMITED);
    onLoop(local::end);
    settle();
    remoteSends(SMALL);
    remote.reset();
    peerReceives(SMALL, End.RESET);
    assertThat(ask(local::hasCompleted)).isFalse();
  }

  /// With TCP, the failed write clears the error, and a read then finds an ordinary end.
  @ParameterizedTest
  @ValueSource(ints = {0, UNLIMITED})
  void aResetThatAWriteFindsFirstIsNoFin(int creditBytes) {
    leaveDataAtRemote();
    grant(creditBytes);
    remoteSends(SMALL);
    onLoop(
        () -> {
          remote.reset();
          write(SMALL);
        });
    whenWritten().awaitOnce();

    grant(UNLIMITED);
    peerReceives(SMALL, End.RESET);
    closed.awaitOnce();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, UNLIMITED})
  void aResetFailsPendingDataAndIsNoFin(int creditBytes) {
    grant(creditBytes);
    fill();
    Task task = whenWritten();
    remoteSends(SMALL);
    remote.reset();
    task.awaitOnce();
    assertThat(ask(socket::pendingBytes)).isZero();

    grant(UNLIMITED);
    peerReceives(SMALL, End.RESET);
  }

  @Test
  void aResetAfterAFinIsReportedAtTheLatestByAWrite() {
    leaveDataAtRemote();
    grant(UNLIMITED);
    remoteSends(SMALL);
    remote.shutdownOutput();
    peerReceives(SMALL, End.FIN);

    remote.reset();
    onLoop(() -> write(LARGE));

    peerReceives(SMALL, End.FIN, End.RESET);
    closed.awaitOnce();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void dataBeforeAFinAndAResetIsDelivered(boolean writeFindsReset) {
    leaveDataAtRemote();
    remoteSends(SMALL);
    remote.shutdownOutput();
    onLoop(
        () -> {
          remote.reset();
          if (writeFindsReset) {
            write(SMALL);
          }
        });
    assertNothingIsRead();

    grant(UNLIMITED);
    fixture.await("an end", () -> !peer.ends.isEmpty());
    assertThat(peer.data.toByteArray()).isEqualTo(SMALL);
    if (fixture.isTcp()) { // a Unix socket does not show which came first
      assertThat(peer.ends).startsWith(End.FIN);
    }
    if (writeFindsReset) {
      closed.awaitOnce();
      assertThat(peer.ends).endsWith(End.RESET);
    }
  }

  // ---- credit

  @Test
  void withoutCreditNothingIsRead() {
    remoteSends(SMALL);
    assertNothingIsRead();
    grant(UNLIMITED);
    peerReceives(SMALL);
  }

  @Test
  void withoutCreditNothingIsReadAfterAFin() {
    remoteSends(SMALL);
    remote.shutdownOutput();
    assertNothingIsRead();

    onLoop(local::end); // now epoll also reports a hang-up
    assertThat(remoteEnd()).isEqualTo(End.FIN);
    assertNothingIsRead();

    grant(UNLIMITED);
    peerReceives(SMALL, End.FIN);
    awaitCompletion();
  }

  @Test
  void withoutCreditNothingIsReadAfterAReset() {
    leaveDataAtRemote();
    remoteSends(SMALL);
    remote.reset();
    assertNothingIsRead();
    grant(UNLIMITED);
    peerReceives(SMALL, End.RESET);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readingStopsWhenTheCreditIsUsedUp(boolean resets) {
    int creditBytes = 2_000;
    leaveDataAtRemote();
    remoteSends(SMALL);
    if (resets) {
      remote.reset();
    } else {
      remote.shutdownOutput();
    }

    grant(creditBytes);
    fixture.await("the credit is used up", () -> peer.flushedBytes >= creditBytes);
    settle();
    assertThat(peer.data.size()).isLessThanOrEqualTo(creditBytes + MAX_OVERDRAFT_BYTES);
    assertThat(peer.ends).isEmpty();

    grant(UNLIMITED);
    peerReceives(SMALL, resets ? End.RESET : End.FIN);
  }

  // ---- moves

  @Test
  void aMoveToItsOwnLoopRunsItsTask() {
    moveTo(socket.loop());
  }

  @Test
  void unreadDataAndAFinSurviveAMove() {
    remoteSends(SMALL);
    remote.shutdownOutput();
    moveTo(fixture.otherLoop());
    assertNothingIsRead();
    grant(UNLIMITED);
    peerReceives(SMALL, End.FIN);
  }

  @Test
  void readingGoesOnAfterAMoveAndBack() {
    Loop first = socket.loop();
    grant(UNLIMITED);
    moveTo(fixture.otherLoop());
    remoteSends(SMALL);
    peerReceives(SMALL);

    moveTo(first);
    remote.shutdownOutput();
    peerReceives(SMALL, End.FIN);
  }

  @Test
  void pendingDataSurvivesAMove() {
    fill();
    moveTo(fixture.otherLoop());
    onLoop(() -> write(SMALL));
    Task task = whenWritten();
    remoteReceives(LARGE, SMALL);
    task.awaitOnce();
  }

  @Test
  void writingGoesOnAfterAMoveWithoutAFlush() {
    fill();
    Task task = whenWritten();
    moveTo(fixture.otherLoop());
    assertThat(task.runs).hasValue(0);
    remoteReceives(LARGE);
    task.awaitOnce();
  }

  @Test
  void tasksWaitForAMoveAndKeepTheirOrder() {
    List<Integer> numbers = IntStream.range(0, 20).boxed().toList();
    List<Integer> order = new CopyOnWriteArrayList<>();
    Loop target = fixture.otherLoop();
    onLoop(
        () -> {
          socket.moveTo(target, () -> order.add(0));
          for (int number : numbers.subList(1, numbers.size())) {
            socket.execute(() -> order.add(fixture.isOn(target) ? number : -1));
          }
        });
    fixture.await("all tasks", () -> order.size() >= numbers.size());
    assertThat(order).isEqualTo(numbers);
  }

  @Test
  void aTimerFollowsAMove() {
    Task timer = new Task();
    onLoop(
        () -> {
          socket.moveTo(fixture.otherLoop(), () -> {});
          socket.schedule(PAUSE, timer);
        });
    timer.awaitOnce();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMoveEndsAlsoIfTheSocketCloses(boolean closesAtOnce) {
    Task arrived = new Task();
    fill();
    onLoop(
        () -> {
          socket.moveTo(fixture.otherLoop(), arrived);
          if (closesAtOnce) {
            socket.close();
          } else {
            socket.execute(socket::close);
          }
        });
    arrived.awaitOnce();
    closed.awaitOnce();
    assertThat(socket.loop()).isEqualTo(fixture.otherLoop());
    peerReceives(new byte[0], End.RESET);
    assertRemoteIsReset();
  }

  @Test
  void aResetDuringAMoveIsNoFin() {
    Task arrived = new Task();
    leaveDataAtRemote();
    remoteSends(SMALL);
    onLoop(
        () -> {
          socket.moveTo(fixture.otherLoop(), arrived);
          remote.reset();
        });
    arrived.awaitOnce();
    assertNothingIsRead();
    grant(UNLIMITED);
    peerReceives(SMALL, End.RESET);
  }

  // ---- closing

  @Test
  void whenClosedRunsOnceAlsoIfItIsCalledLate() {
    assertThat(closed.runs).hasValue(0);
    onLoop(
        () -> {
          socket.close();
          assertThat(socket.isOpen()).isFalse();
          socket.reset();
          socket.close();
        });
    closed.awaitOnce();

    Task late = new Task();
    socket.whenClosed(late);
    late.awaitOnce();
  }

  @Test
  void aCloseDropsTimers() {
    Task timer = new Task();
    onLoop(
        () -> {
          socket.schedule(PAUSE, timer);
          socket.close();
          socket.schedule(PAUSE, timer);
        });
    settle();
    assertThat(timer.runs).hasValue(0);
  }

  @Test
  void aCloseSendsAReset() {
    onLoop(socket::close);
    assertRemoteIsReset();
  }

  @Test
  void aCloseSendsAFinIfResetOnCloseIsOff() {
    onLoop(
        () -> {
          socket.setResetOnClose(false);
          write(SMALL);
          socket.whenWritten(socket::close);
        });
    assertThat(remoteEnd()).isEqualTo(End.FIN);
    remoteReceives(SMALL);
  }

  @Test
  void aResetIsSentAlsoIfResetOnCloseIsOff() {
    onLoop(
        () -> {
          socket.setResetOnClose(false);
          socket.reset();
        });
    assertRemoteIsReset();
  }

  @Test
  void anAbortDeliversPendingDataBeforeTheReset() {
    assertThat(ask(socket::resetDiscardsQueue)).isEqualTo(fixture.isTcp());
    fill();
    onLoop(local::abort);
    assertRemoteIsReset();
    remoteReceives(LARGE);
  }

  // ---- steps

  /// Counts its runs, which must be on the socket's loop.
  private final class Task implements Runnable {
    final AtomicInteger runs = new AtomicInteger();

    @Override
    public void run() {
      peer.checkLoop();
      runs.incrementAndGet();
    }

    void awaitOnce() {
      fixture.await("the task runs", () -> runs.get() > 0);
      assertThat(ask(runs::get)).isOne();
    }
  }

  private <T> T ask(Supplier<T> question) {
    CompletableFuture<T> answer = CompletableFuture.supplyAsync(question, socket::execute);
    fixture.await("the loop answers", answer::isDone);
    return answer.join();
  }

  private void onLoop(Runnable action) {
    CompletableFuture<?> done = CompletableFuture.runAsync(action, socket::execute);
    fixture.await("the loop runs a task", done::isDone);
    done.join();
  }

  /// Lets the loop handle its events and earlier timers, before a check that nothing has happened.
  private void settle() {
    Task timer = new Task();
    socket.loop().schedule(PAUSE, timer);
    timer.awaitOnce();
  }

  private void grant(int creditBytes) {
    onLoop(() -> peer.setCredit(creditBytes));
  }

  private void moveTo(Loop target) {
    Task arrived = new Task();
    socket.moveTo(target, arrived);
    arrived.awaitOnce();
    assertThat(socket.loop()).isEqualTo(target);
  }

  private Task whenWritten() {
    Task task = new Task();
    onLoop(() -> socket.whenWritten(task));
    return task;
  }

  /// An empty buffer of the kind that the socket gets from a tunnel.
  protected ByteBuf allocate(int bytes) {
    return Unpooled.directBuffer(bytes);
  }

  /// The data has other bytes on both sides, which must not be sent.
  private ByteBuf buffer(byte[] data, int offset, int length) {
    ByteBuf buffer = allocate(length + 2).setIndex(1, 1).writeBytes(data, offset, length);
    written.add(buffer);
    return buffer;
  }

  private void write(byte[] data) {
    write(data, PIECE_BYTES);
  }

  private void write(byte[] data, int pieceBytes) {
    for (int at = 0; at < data.length; at += pieceBytes) {
      local.write(buffer(data, at, Math.min(pieceBytes, data.length - at)));
    }
    local.flush();
  }

  /// Writes [#LARGE], most of which stays pending.
  private void fill() {
    onLoop(() -> write(LARGE));
    settle();
    assertThat(ask(socket::pendingBytes)).isPositive();
  }

  /// See [Remote#reset].
  private void leaveDataAtRemote() {
    onLoop(() -> write(new byte[1]));
    whenWritten().awaitOnce();
  }

  private void remoteSends(byte[] data) {
    AtomicInteger sent = new AtomicInteger();
    fixture.await(
        "all is sent", () -> sent.addAndGet(remote.send(data, sent.get())) == data.length);
  }

  /// Checks all that the application has received since the start.
  private void remoteReceives(byte[]... parts) {
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      expected.writeBytes(part);
    }
    fixture.await(
        "the application has all data",
        () -> {
          received.writeBytes(remote.receive());
          return received.size() >= expected.size() || remote.end() != End.NONE;
        });
    assertThat(received.toByteArray()).isEqualTo(expected.toByteArray());
  }

  private End remoteEnd() {
    fixture.await(
        "the application finds an end",
        () -> {
          received.writeBytes(remote.receive());
          return remote.end() != End.NONE;
        });
    return remote.end();
  }

  /// A Unix socket cannot reset a peer that has sent nothing.
  private void assertRemoteIsReset() {
    assertThat(remoteEnd()).isEqualTo(fixture.isTcp() ? End.RESET : End.FIN);
  }

  /// Checks all that the peer has received since the start.
  private void peerReceives(byte[] data, End... ends) {
    fixture.await(
        "the peer has data and ends",
        () -> ends.length == 0 ? peer.data.size() >= data.length : peer.ends.size() >= ends.length);
    assertThat(peer.ends).containsExactly(ends);
    assertThat(peer.data.toByteArray()).isEqualTo(data);
  }

  private void assertNothingIsRead() {
    settle();
    assertThat(ask(socket::isReading)).isFalse();
    assertThat(ask(local::readBytes)).isZero();
    assertThat(peer.ends).isEmpty();
  }

  private void awaitCompletion() {
    closed.awaitOnce();
    assertThat(ask(local::hasCompleted)).isTrue();
    assertThat(peer.ends).containsExactly(End.FIN);
  }

  private static byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(length).nextBytes(bytes);
    return bytes;
  }
}
