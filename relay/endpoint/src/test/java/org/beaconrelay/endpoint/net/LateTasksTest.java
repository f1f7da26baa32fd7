package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.beaconrelay.server.transport.EventLoops;
import org.beaconrelay.server.transport.Transport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A thread submits a task, and is preempted between Netty's check that the loop runs and the
/// queue.
final class LateTasksTest {
  private final Logger netty = Logger.getLogger(SingleThreadEventExecutor.class.getName());
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final Handler collector =
      new Handler() {
        @Override
        public void publish(LogRecord line) {
          lines.add(line.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void collect() {
    netty.setFilter(null); // an earlier test may have stopped a loop
    netty.setUseParentHandlers(false);
    netty.addHandler(collector);
  }

  @AfterEach
  void restore() {
    netty.removeHandler(collector);
    netty.setUseParentHandlers(true);
  }

  @Test
  void aLoopOfAnEndpointEndsSilently() throws Exception {
    IoLoops loops = IoLoops.start("test", 1);
    plantLateTask(loops.next()::execute);
    loops.stop();
    assertThat(lines).isEmpty();
  }

  @Test
  void aLoopOfARelayEndsSilently() throws Exception {
    try (EventLoops loops = Transport.EPOLL.start(1)) {
      plantLateTask(loops.loops().getFirst()::execute);
    }
    assertThat(lines).isEmpty();
  }

  @Test
  void otherWarningsOfALoopPass() {
    IoLoops.start("test", 1).stop();
    netty.warning("Unexpected exception from an event executor");
    assertThat(lines).hasSize(1);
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
