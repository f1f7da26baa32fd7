package org.beaconrelay.server.splice;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RunQueueTest {
  private final List<String> served = new ArrayList<>();
  private int requests;
  private final RunQueue runQueue = new RunQueue(() -> requests++);
  private final Pumps pumps = new Pumps(runQueue);

  @Test
  void requestsOneRun() {
    runQueue.add(pumps.pump());
    runQueue.add(pumps.pump());
    assertThat(requests).isEqualTo(1);
  }

  @Test
  void requestsAnotherRunAfterARun() {
    runQueue.add(pumps.pump());
    runQueue.run(0);
    runQueue.add(pumps.pump());
    assertThat(requests).isEqualTo(2);
  }

  @Test
  void servesInOrder() {
    runQueue.add(named("first"));
    runQueue.add(named("second"));
    runQueue.add(named("third"));
    runQueue.run(0);
    assertThat(served).containsExactly("first", "second", "third");
  }

  @Test
  void resumesEachPumpOnce() {
    runQueue.add(named("first"));
    runQueue.run(0);
    runQueue.run(0);
    assertThat(served).containsExactly("first");
  }

  @Test
  void doesNothingWithoutPumps() {
    runQueue.run(0);
    assertThat(served).isEmpty();
    assertThat(requests).isZero();
  }

  @Test
  void resumesPumpsQueuedDuringARunInTheNextOne() {
    Pump late = named("late");
    runQueue.add(pumps.pump(() -> runQueue.add(late)));
    runQueue.add(named("second"));
    runQueue.run(0);
    assertThat(served).containsExactly("second");
    assertThat(requests).isEqualTo(2);
    runQueue.run(0);
    assertThat(served).containsExactly("second", "late");
  }

  @Test
  void skipsRemovedPumps() {
    Pump leaving = named("leaving");
    runQueue.add(named("first"));
    runQueue.add(leaving);
    runQueue.add(named("third"));
    requireNonNull(leaving.queue).remove(leaving);
    runQueue.run(0);
    assertThat(served).containsExactly("first", "third");
  }

  @Test
  void endsARoundWhenItsBudgetIsSpent() {
    runQueue.add(pumps.pump(() -> runQueue.taken(RunQueue.ROUND_BYTES)));
    runQueue.add(named("second"));
    runQueue.run(0);
    assertThat(runQueue.isRoundFinished()).isTrue();
    assertThat(served).isEmpty();
    assertThat(requests).isEqualTo(2);
    runQueue.run(0);
    assertThat(served).containsExactly("second");
  }

  @Test
  void grantsTheRestOfTheRoundButAtLeastTheMinimum() {
    assertThat(runQueue.fillBytes()).isEqualTo(RunQueue.ROUND_BYTES);
    runQueue.taken(RunQueue.ROUND_BYTES - 100_000);
    assertThat(runQueue.fillBytes()).isEqualTo(100_000);
    runQueue.taken(100_000);
    assertThat(runQueue.fillBytes()).isEqualTo(RunQueue.MIN_FILL_BYTES);
    runQueue.run(0);
    assertThat(runQueue.fillBytes()).isEqualTo(RunQueue.ROUND_BYTES);
  }

  @Test
  void aPollBeginsARoundUnlessPumpsWaitForOne() {
    runQueue.taken(RunQueue.ROUND_BYTES);
    runQueue.onPoll();
    assertThat(runQueue.fillBytes()).isEqualTo(RunQueue.ROUND_BYTES);
    runQueue.taken(RunQueue.ROUND_BYTES);
    runQueue.add(pumps.pump());
    runQueue.onPoll();
    assertThat(runQueue.isRoundFinished()).isTrue();
  }

  @Test
  void eachFillThatOvertakesQueuedPumpsLengthensTheirNextRoundOnly() {
    runQueue.taken(1);
    runQueue.add(pumps.pump());
    runQueue.taken(64);
    runQueue.taken(64);
    runQueue.run(0);
    assertThat(runQueue.fillBytes()).isEqualTo(RunQueue.ROUND_BYTES);
    runQueue.taken(RunQueue.ROUND_BYTES + 2 * RunQueue.FILL_COST_BYTES - 1);
    assertThat(runQueue.isRoundFinished()).isFalse();
    runQueue.taken(1);
    assertThat(runQueue.isRoundFinished()).isTrue();
    runQueue.run(0);
    runQueue.taken(RunQueue.ROUND_BYTES);
    assertThat(runQueue.isRoundFinished()).isTrue();
  }

  private Pump named(String name) {
    return pumps.pump(() -> served.add(name));
  }
}
