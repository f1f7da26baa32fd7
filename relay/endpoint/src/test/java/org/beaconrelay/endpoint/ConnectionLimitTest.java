package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.beaconrelay.testing.Patience;
import org.junit.jupiter.api.Test;

final class ConnectionLimitTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final ConnectionLimit limit =
      new ConnectionLimit(1, PATIENCE, new EventRecord(new RecordingObserver()));
  private final List<String> served = new CopyOnWriteArrayList<>();

  private boolean serve(String name) throws InterruptedException {
    assertThat(limit.enter()).isNull();
    served.add(name);
    limit.leave();
    return true;
  }

  /// The newcomer asks before the thread of the waiting connection has woken up.
  @Test
  void aNewConnectionDoesNotOvertakeAWaitingOne() throws Exception {
    for (int round = 0; round < 50; round++) {
      served.clear();
      assertThat(limit.tryEnter()).isTrue();
      FutureTask<Boolean> waiting = new FutureTask<>(() -> serve("waiting"));
      Thread thread = Thread.ofVirtual().start(waiting);
      Patience.until(PATIENCE, "it waits", () -> thread.getState() == Thread.State.TIMED_WAITING);

      limit.leave();
      serve("new");

      waiting.get();
      assertThat(served).containsExactly("waiting", "new");
    }
  }
}
