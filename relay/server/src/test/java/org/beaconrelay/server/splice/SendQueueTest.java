package org.beaconrelay.server.splice;

import static org.assertj.core.api.Assertions.assertThat;

import org.beaconrelay.server.linux.TcpSockets;
import org.junit.jupiter.api.Test;

/// The kernel's send queue for a peer that does not read. The rig keeps the peer's receive buffer
/// small: one that takes [Pump#FAST_BYTES] makes the peer count as a fast reader.
final class SendQueueTest {
  /// Allows the same amount for the kernel's overhead, and for the last accepted write.
  private static final int SHORT_QUEUE_BYTES = 3 * TcpSockets.UNSENT_BYTES;

  @Test
  void queuesLittleForAPeerThatReadsNothing() {
    try (SpliceRig rig = SpliceRig.roomy()) {
      SpliceRig.RiggedPair pair = rig.pair().start();

      pair.stall();

      assertThat(pair.splice.toBroker().next()).isEqualTo(Flow.Step.AWAIT_SINK);
      assertThat(pair.splice.toBroker().deliveredBytes()).isLessThan(Pump.FAST_BYTES);
      assertThat(rig.syscalls.sendQueueBytes(pair.brokerFd)).isBetween(1, SHORT_QUEUE_BYTES);
    }
  }

  @Test
  void queuesMuchForAFastReader() {
    try (SpliceRig rig = SpliceRig.roomy()) {
      SpliceRig.RiggedPair pair = rig.pair().start();

      pair.relayAll(2 * Pump.FAST_BYTES);
      pair.stall();

      assertThat(rig.syscalls.sendQueueBytes(pair.brokerFd)).isGreaterThan(1 << 20);
    }
  }

  @Test
  void queuesLittleForASlowReader() {
    try (SpliceRig rig = SpliceRig.roomy()) {
      SpliceRig.RiggedPair pair = rig.pair().start();

      for (int i = 0; i < 32; i++) {
        pair.relayAll(Pump.FAST_BYTES / 16);
        rig.letPass(Pump.FAST_NS / 10);
      }
      pair.stall();

      assertThat(pair.splice.toBroker().deliveredBytes()).isGreaterThan(2 * Pump.FAST_BYTES);
      assertThat(rig.syscalls.sendQueueBytes(pair.brokerFd)).isBetween(1, SHORT_QUEUE_BYTES);
    }
  }

  @Test
  void judgesEachDirectionSeparately() {
    try (SpliceRig rig = SpliceRig.roomy()) {
      SpliceRig.RiggedPair pair = rig.pair().start();
      pair.relayAll(2 * Pump.FAST_BYTES);

      byte[] unread = new byte[64 << 10];
      for (int i = 0; i < 64; i++) {
        rig.sendSome(pair.broker, unread);
      }

      assertThat(rig.syscalls.sendQueueBytes(pair.bridgeFd)).isBetween(1, SHORT_QUEUE_BYTES);
    }
  }
}
