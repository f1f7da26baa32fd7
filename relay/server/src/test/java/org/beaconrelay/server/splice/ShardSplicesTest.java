package org.beaconrelay.server.splice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.beaconrelay.server.linux.Syscalls;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Counters;
import org.beaconrelay.server.settings.DataPath;
import org.beaconrelay.server.settings.EngineSettings;
import org.beaconrelay.server.time.Deadlines;
import org.beaconrelay.server.transport.EventLoop;
import org.beaconrelay.server.transport.EventLoops;
import org.beaconrelay.server.transport.LoopTimer;
import org.beaconrelay.server.transport.Transport;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Rounds on a real event loop, while there is always more to move.
final class ShardSplicesTest {
  private static final int ROUNDS = 100;

  private final List<Integer> pollsBeforeRound = new ArrayList<>();
  private final CompletableFuture<Integer> roundsUntilEvent = new CompletableFuture<>();
  private int polls;

  @ParameterizedTest
  @EnumSource(Transport.class)
  void theLoopServesItsDescriptorsBetweenAnyTwoRounds(Transport transport) throws Exception {
    String fault = transport.fault();
    assumeTrue(fault == null, "no %s here: %s".formatted(transport.label(), fault));
    Consumer<Throwable> onBug = roundsUntilEvent::completeExceptionally;
    try (EventLoops loops = transport.start(1)) {
      EventLoop loop = loops.loops().getFirst();
      Deadlines deadlines = new Deadlines(loop, onBug);
      ShardSplices splices =
          new ShardSplices(
              loop,
              deadlines,
              new Syscalls(),
              new Counters<>(Counter.class),
              new EngineSettings(transport, 1, DataPath.SPLICE, 1 << 16, 1 << 20, 8),
              new WorkMeter(() -> {}),
              onBug);
      loop.beforeEachPoll(() -> polls++);
      LoopTimer event =
          new LoopTimer(loop, () -> roundsUntilEvent.complete(pollsBeforeRound.size()), onBug);
      loop.execute(() -> keepBusy(splices.engine().runQueue(), event));
      assertThat(roundsUntilEvent.get()).isGreaterThanOrEqualTo(ROUNDS);
      loop.execute(
          () -> {
            event.close();
            splices.closeAlarms();
            deadlines.close();
          });
    }
    assertThat(new HashSet<>(pollsBeforeRound).size()).isEqualTo(pollsBeforeRound.size());
  }

  private void keepBusy(RunQueue queue, LoopTimer event) {
    pollsBeforeRound.add(polls);
    if (pollsBeforeRound.size() == ROUNDS) {
      event.set(1);
    }
    if (!roundsUntilEvent.isDone()) {
      queue.add(new Pumps(queue).pump(() -> keepBusy(queue, event)));
    }
  }
}
