package org.beaconrelay.server.splice;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import jdk.net.ExtendedSocketOptions;
import org.beaconrelay.server.linux.Loopback;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.splice.SpliceRig.RiggedPair;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Two pipes for any use and two in reserve. One reserved pipe is stuck, because its sink accepted
/// less than expected.
@ParameterizedClass(name = "copy = {0}")
@ValueSource(booleans = {false, true})
final class StuckReserveTest {
  private static final byte[] BYTES = {1, 2, 3, 4, 5};

  private final SpliceRig rig;
  private RiggedPair behind;

  StuckReserveTest(boolean copy) {
    rig = new SpliceRig(copy, 4);
  }

  /// A pair whose sink has a long send queue, but would accept more.
  @BeforeEach
  void startASlowReader() throws IOException {
    behind = rig.pair().start();
    // A delayed ACK would empty a queue of bytes that the reader's buffer already has.
    long beyondItsBufferBytes = 2 * Loopback.RECEIVE_BUFFER_BYTES + 2 * PipePool.MIN_WRITABLE_BYTES;
    while (behind.splice.toBroker().deliveredBytes() < beyondItsBufferBytes) {
      behind.bridgeSendsIfItCan(PipePool.MIN_WRITABLE_BYTES);
      rig.work();
      behind.broker.setOption(ExtendedSocketOptions.TCP_QUICKACK, true); // opens the window now
    }
    assertThat(rig.syscalls.isWritable(behind.brokerFd)).isTrue();
    assertThat(rig.pipes.leasedCount()).isZero();
  }

  @AfterEach
  void close() {
    rig.close();
  }

  @Test
  void leavesTheReserveToSinksWithShortQueues() {
    Stuck stuck = new Stuck(3);
    long deliveredBytes = behind.splice.toBroker().deliveredBytes();
    behind.bridgeSendsIfItCan(BYTES.length);
    rig.work();
    assertThat(behind.splice.toBroker().deliveredBytes()).isEqualTo(deliveredBytes);
    assertThat(rig.counters.get(Counter.PIPE_WAITS)).isEqualTo(1);

    RiggedPair upToDate = rig.pair().start();
    SpliceRig.send(upToDate.bridge, BYTES);
    assertThat(rig.receive(upToDate.broker, BYTES.length)).isEqualTo(BYTES);
    stuck.end();
  }

  @Test
  void continuesWhenTheReaderHasReadWithoutAReturnedPipe() {
    Stuck stuck = new Stuck(3);
    behind.bridgeSendsIfItCan(BYTES.length);
    rig.work();
    behind.relayAll(10 * PipePool.MIN_WRITABLE_BYTES);
    stuck.end();
  }

  @Test
  void trustsWritableSinksWhileTheReserveIsUnused() {
    Stuck stuck = new Stuck(2);
    long deliveredBytes = behind.splice.toBroker().deliveredBytes();
    behind.bridgeSendsIfItCan(4 * PipePool.MIN_WRITABLE_BYTES);
    rig.work();
    assertThat(behind.splice.toBroker().deliveredBytes())
        .isEqualTo(deliveredBytes + 4 * PipePool.MIN_WRITABLE_BYTES);
    stuck.end();
  }

  @Test
  void offersThePipeToAPumpWithAShortSendQueue() {
    Stuck stuck = new Stuck(4);
    RiggedPair upToDate = rig.pair().start();
    behind.bridgeSendsIfItCan(BYTES.length);
    SpliceRig.send(upToDate.bridge, BYTES);
    rig.work();
    stuck.giveOneBack();
    assertThat(rig.receive(upToDate.broker, BYTES.length)).isEqualTo(BYTES);
    stuck.end();
  }

  @Test
  void movesTheOtherDirectionDuringThePause() {
    Stuck stuck = new Stuck(3);
    behind.bridgeSendsIfItCan(BYTES.length);
    rig.work();
    SpliceRig.send(behind.broker, BYTES);
    assertThat(rig.receive(behind.bridge, BYTES.length)).isEqualTo(BYTES);
    assertThat(rig.counters.get(Counter.PIPE_WAITS)).isPositive();
    stuck.end();
  }

  @Test
  void passesOnAFinReceivedDuringThePause() {
    Stuck stuck = new Stuck(3);
    long deliveredBytes = behind.splice.toBroker().deliveredBytes();
    behind.bridgeSendsIfItCan(BYTES.length);
    rig.work();
    SpliceRig.sendFin(behind.bridge);
    rig.work();
    assertThat(behind.splice.isHalfClosed()).isFalse();
    assertThat(rig.receiveAll(behind.broker)).hasSize((int) deliveredBytes + BYTES.length);
    assertThat(behind.splice.isHalfClosed()).isTrue();
    stuck.end();
  }

  @Test
  void endsAtOnceWhenItsSourceIsResetDuringThePause() {
    Stuck stuck = new Stuck(3);
    behind.bridgeSendsIfItCan(BYTES.length);
    rig.work();
    Loopback.reset(behind.bridge);
    rig.work();
    assertThat(behind.endedCount).isOne();
    rig.endPauses();
    stuck.end();
    assertThat(behind.endedCount).isOne();
  }

  @Test
  void endsThePauseWhenItsPairFails() {
    Stuck stuck = new Stuck(3);
    behind.bridgeSendsIfItCan(BYTES.length);
    rig.work();
    Loopback.reset(behind.broker);
    rig.workUntil(() -> behind.endedCount > 0);
    stuck.end();
    rig.endPauses();
    assertThat(behind.endedCount).isEqualTo(1);
  }

  /// Pipes that are leased and not returned.
  private final class Stuck {
    private final Pipe[] pipes;
    private int left;

    Stuck(int count) {
      pipes = new Pipe[count];
      for (left = 0; left < count; left++) {
        Pipe pipe = rig.pipes.lease();
        pipes[left] = requireNonNull(pipe == null ? rig.pipes.leaseReserved() : pipe);
      }
    }

    void giveOneBack() {
      rig.pipes.giveBack(pipes[--left]);
    }

    void end() {
      while (left > 0) {
        giveOneBack();
      }
      rig.work();
      assertThat(rig.pipes.leasedCount()).isZero();
    }
  }
}
