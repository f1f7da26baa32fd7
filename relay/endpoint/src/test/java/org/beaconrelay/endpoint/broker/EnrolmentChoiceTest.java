package org.beaconrelay.endpoint.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class EnrolmentChoiceTest {
  private final EnrolmentChoice choice = new EnrolmentChoice(() -> false);

  private long waitMsAfter(boolean wasQueued) {
    choice.onWaitTimeout(wasQueued);
    return choice.waitMs();
  }

  @Test
  void waitsLongerAfterEachQueue() {
    assertThat(LongStream.generate(() -> waitMsAfter(true)).limit(4))
        .containsExactly(10_000L, 50_000L, 60_000L, 60_000L);
  }

  @Test
  void waitsLongerInAFleet() {
    EnrolmentChoice ofFleet = new EnrolmentChoice(() -> true);
    assertThat(ofFleet.waitMs()).isEqualTo(10_000);
    assertThat(ofFleet.patienceMs()).isEqualTo(10_000);
  }

  @Test
  void waitsBrieflyAgainWithoutAQueue() {
    choice.onWaitTimeout(true);
    assertThat(waitMsAfter(false)).isEqualTo(2_000);
    choice.onWaitTimeout(true);
    choice.onSuccess();
    assertThat(choice.waitMs()).isEqualTo(2_000);
  }
}
