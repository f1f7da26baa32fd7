package org.beaconrelay.machines.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

final class CongestionWindowTest {
  private static final int KIB = 1 << 10;

  /// When each unanswered mark was sent.
  private final ArrayDeque<Long> unansweredMs = new ArrayDeque<>();

  private long nowMs;
  private int marks;

  private final CongestionWindow limit =
      new CongestionWindow(
          (TunnelOutput)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {TunnelOutput.class},
                  (_, _, _) -> {
                    marks++;
                    return unansweredMs.add(nowMs);
                  }),
          () -> nowMs);

  /// The peer acknowledges each byte, so that the next one is read, but answers no mark.
  @Test
  void marksThatAreNotAnsweredDoNotPileUp() {
    while (limit.nextTurnBytes() > 0) {
      limit.onSent(1, true);
      limit.onPause();
      limit.probe();
    }
    assertThat(marks).isLessThan(100);
  }

  /// Sends into a path without a queue.
  private void send(int bytesPerMs, int roundTripMs, int forMs) throws ProtocolException {
    for (long endMs = nowMs + forMs; nowMs < endMs; nowMs++) {
      if (limit.nextTurnBytes() > 0) {
        limit.onSent(bytesPerMs, false);
      }
      limit.onPause();
      while (!unansweredMs.isEmpty() && unansweredMs.element() + roundTripMs <= nowMs) {
        limit.onAnswer(unansweredMs.remove() + roundTripMs / 2);
      }
    }
  }

  /// The bytes that it may send at once, without an answer.
  private int burstBytes() {
    int bytes = 0;
    for (; limit.nextTurnBytes() > 0; bytes += KIB) {
      limit.onSent(KIB, false);
    }
    return bytes;
  }

  @Test
  void aFastSenderOnAShortPathNeedsAboutOneMarkIn10Ms() throws ProtocolException {
    send(32 * KIB, 0, 1_000);
    marks = 0;
    send(32 * KIB, 0, 1_000);
    assertThat(marks).isBetween(50, 125);
    assertThat(burstBytes()).isLessThan(1_024 * KIB);
  }

  @Test
  void aSlowSenderGetsNoLargerWindow() throws ProtocolException {
    send(3 * KIB, 0, 60_000);
    assertThat(burstBytes()).isLessThanOrEqualTo(256 * KIB);
  }

  @Test
  void aLongPathHasFourMarksForEachLimit() throws ProtocolException {
    send(1, 40, 100);
    marks = 0;
    burstBytes();
    assertThat(marks).isBetween(3, 4);
  }
}
