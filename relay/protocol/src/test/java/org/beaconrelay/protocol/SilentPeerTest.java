package org.beaconrelay.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SilentPeerTest {
  private static final long LIMIT_MS = 60_000;

  private final SilentPeer peer = new SilentPeer(LIMIT_MS);

  /// The kernel's answer: `struct tcp_info` of linux/tcp.h.
  private static ByteBuffer info(int unsentBytes, int silentMs, int segmentsOut) {
    return ByteBuffer.allocate(SilentPeer.INFO_BYTES)
        .order(ByteOrder.nativeOrder())
        .putInt(52, Integer.MAX_VALUE)
        .putInt(56, silentMs)
        .putInt(136, segmentsOut)
        .putInt(144, unsentBytes);
  }

  @Test
  void knowsWhetherDataWaits() {
    assertThat(SilentPeer.hasUnanswered(info(0, 0, 0))).isFalse();
    assertThat(SilentPeer.hasUnanswered(info(1, 0, 0))).isTrue();
    assertThat(SilentPeer.hasUnanswered(info(0, 0, 0).putInt(24, 1))).isTrue();
  }

  @Test
  void leavesAPeerAloneThatAnswersRareProbes() {
    for (int nowMs = 0; nowMs < 3_600_000; nowMs += 5_000) {
      int probes = nowMs / 120_000;
      peer.update(info(1, nowMs % 120_000, probes).putInt(140, probes));
      assertThat(peer.isDead()).isFalse();
    }
  }

  @Test
  void forgivesOneLostProbeAndWaitsForTheAnswerToTheNext() {
    for (int round = 0; round < 3; round++) {
      for (int silentMs = 0; silentMs <= 240_000; silentMs += 5_000) {
        peer.update(info(1, silentMs, 3 * round + silentMs / 120_000).putInt(140, round));
        assertThat(peer.isDead()).isFalse();
      }
    }
    peer.update(info(1, 245_000, 8).putInt(140, 2));
    assertThat(peer.isDead()).isTrue();
  }

  @Test
  void findsADeadPeerAtTheLimit() {
    for (int sent = 0; sent < 5; sent++) {
      peer.update(info(1, 59_999, sent));
      assertThat(peer.isDead()).isFalse();
    }
    peer.update(info(1, 60_000, 4));
    assertThat(peer.isDead()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3}) // tcpi_retransmits and tcpi_probes
  void countsAttemptsThatFoundNoRoute(int offset) {
    for (byte attempts = 0; attempts < 4; attempts++) {
      peer.update(info(1, 60_000, 0).put(offset, attempts));
    }
    assertThat(peer.isDead()).isTrue();
  }
}
