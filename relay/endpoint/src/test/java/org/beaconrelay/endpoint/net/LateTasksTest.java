package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.lang.reflect.Field;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.logging.Logger;
import org.beaconrelay.server.transport.EventLoops;
import org.beaconrelay.server.transport.Transport;
import org.beaconrelay.testing.CapturedLog;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A task can enter the queue of a loop after the loop has run its last one. That takes a rare
/// race, so these tests put the task there themselves.
final class LateTasksTest {
  private final Logger netty = Logger.getLogger(SingleThreadEventExecutor.class.getName());
  @AutoClose private final CapturedLog log = new CapturedLog(SingleThreadEventExecutor.class);

  @BeforeEach
  void removeTheFilterOfEarlierStops() {
    netty.setFilter(null);
  }

  @Test
  void aLoopOfAnEndpointEndsSilently() throws Exception {
    IoLoops loops = IoLoops.start("test", 1);
    plantLateTask(loops.next()::execute);
    loops.stop();
    assertThat(log.lines()).isEmpty();
  }

  @Test
  void aLoopOfARelayEndsSilently() throws Exception {
    try (EventLoops loops = Transport.EPOLL.start(1)) {
      plantLateTask(loops.loops().getFirst()::execute);
    }
    assertThat(log.lines()).isEmpty();
  }

  @Test
  void otherWarningsOfALoopPass() {
    IoLoops.start("test", 1).stop();
    netty.warning("Unexpected exception from an event executor");
    assertThat(log.lines()).hasSize(1);
  }

  /// Netty removes the locals of the thread after its last task, and then looks at the queue.
  private static void plantLateTask(Consumer<Runnable> loop) throws Exception {
    CompletableFuture<EventExecutor> executor = new CompletableFuture<>();
    loop.accept(() -> executor.complete(ThreadExecutorMap.currentExecutor()));
    Field field = SingleThreadEventExecutor.class.getDeclaredField("taskQueue");
    field.setAccessible(true);
    @SuppressWarnings("unchecked")
    Queue<Runnable> queue = (Queue<Runnable>) field.get(executor.get());
    FastThreadLocal<Runnable> late =
        new FastThreadLocal<>() {
          @Override
          protected void onRemoval(Runnable task) {
            queue.add(task);
          }
        };
    loop.accept(() -> late.set(() -> {}));
  }
}
