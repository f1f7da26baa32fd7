package org.beaconrelay.endpoint.net;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// When the kernel is asked for the peer's send buffer. The sockets are real, and the answers not.
final class UnreadByteTest {
  private static final UnixPeer.SendBuffer ROOMY = new UnixPeer.SendBuffer(1_000, 212_992);
  private static final UnixPeer.SendBuffer FULL = new UnixPeer.SendBuffer(2_000, 4_608);

  private final UnixSocketCalls.SocketPair pair = requireNonNull(UnixSocketCalls.socketPair());
  private final ByteBuffer memory = ByteBuffer.allocateDirect(64 << 10);
  private UnixPeer.@Nullable SendBuffer answer = ROOMY;
  private boolean hasUnixDiag = true;
  private int questions;
  private int delays;
  private UnreadByte unread;

  private final class Peer extends UnixPeer {
    Peer() {
      super(pair.second());
    }

    @Override
    boolean canAsk() {
      return hasUnixDiag;
    }

    @Override
    @Nullable SendBuffer sendBuffer() {
      questions++;
      return answer;
    }
  }

  @BeforeEach
  void start() {
    assertThat(PeekOffset.tryToEnable(pair.second())).isTrue();
    unread = new UnreadByte(pair.second(), new Peer(), () -> delays++);
  }

  @AfterEach
  void close() {
    pair.close();
  }

  @Test
  void aShortCallAsksNothing() throws IOException {
    pass(200);
    pass(20_000);
    assertThat(questions).isZero();
    assertThat(delays).isOne();
    assertThat(takeKeptByte()).isTrue();
  }

  @Test
  void aByteThatHasWaitedStaysIfItLeavesRoom() throws IOException {
    pass(200);
    endDelay();
    pass(200);
    assertThat(questions).isOne();
    assertThat(delays).isOne();
    assertThat(takeKeptByte()).isTrue();
  }

  @Test
  void aLaterQuestionIsDelayedAgain() throws IOException {
    pass(200);
    endDelay();
    pass(20_000);
    pass(20_000);
    assertThat(questions).isOne();
    assertThat(delays).isEqualTo(2);
  }

  @Test
  void aPeerWithASmallBufferWaitsOnlyOnce() throws IOException {
    answer = FULL;
    pass(1_000);
    endDelay();
    assertThat(takeKeptByte()).isFalse();
    pass(1_000);
    assertThat(takeKeptByte()).isFalse();
    assertThat(delays).isOne();
  }

  @Test
  void aPacketThatCanBlockTheDefaultBufferIsCheckedAtOnce() throws IOException {
    answer = new UnixPeer.SendBuffer(64 << 10, ROOMY.sizeBytes());
    pass(30_000);
    assertThat(takeKeptByte()).isFalse();
    assertThat(delays).isZero();
  }

  @Test
  void aPeerThatTheKernelDoesNotFindWaitsOnlyOnce() throws IOException {
    answer = null;
    pass(UnreadByte.MAX_BLIND_BYTES + 1);
    endDelay();
    assertThat(takeKeptByte()).isFalse();
    pass(UnreadByte.MAX_BLIND_BYTES + 1);
    assertThat(takeKeptByte()).isFalse();
    pass(UnreadByte.MAX_BLIND_BYTES);
    assertThat(takeKeptByte()).isTrue();
    assertThat(questions).isOne();
  }

  @Test
  void withoutUnixDiagNoPeerWaits() throws IOException {
    hasUnixDiag = false;
    start();
    pass(UnreadByte.MAX_BLIND_BYTES + 1);
    assertThat(takeKeptByte()).isFalse();
    assertThat(delays + questions).isZero();
  }

  private void pass(int bytes) throws IOException {
    assertThat(pair.first().send(memory, 0, bytes)).isEqualTo(bytes);
    assertThat(unread.receive(memory, memory)).isEqualTo(bytes);
    assertThat(unread.receive(memory, memory)).isZero();
  }

  private void endDelay() throws IOException {
    unread.endDelay();
    assertThat(unread.receive(memory, memory)).isZero();
  }

  private boolean takeKeptByte() throws IOException {
    return pair.second().recv(memory, 0, 1) == 1;
  }
}
