package org.beaconrelay.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Stops io_uring loops that another thread keeps waking, in a JVM whose free(3) finds later
/// writes. A loop must finish the read of its eventfd before it frees the buffer of that read.
@Needs("gcc")
final class LoopStopIT {
  private static final int STOPS = Seeded.cases(10_000);
  private static final String FINDING = "a write to freed memory";

  @TempDir private Path folder;
  private Path checkingFree;

  @BeforeEach
  void compile() throws Exception {
    checkingFree = folder.resolve("checking-free.so");
    run(
        new ProcessBuilder(
            "gcc",
            "-O2",
            "-shared",
            "-fPIC",
            "-o",
            "" + checkingFree,
            "src/test/c/checking-free.c"));
  }

  @Test
  @Tag("long")
  void noLoopWritesToFreedMemory() throws Exception {
    assertThat(runChecked(Stops.class)).contains(STOPS + " stops").doesNotContain(FINDING);
  }

  @Test
  void theCheckFindsSuchAWrite() throws Exception {
    assertThat(runChecked(LateWrite.class)).containsOnlyOnce(FINDING);
  }

  private String runChecked(Class<?> main) throws Exception {
    ProcessBuilder java =
        new ProcessBuilder(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+UseSerialGC",
                "-Dio.netty.noUnsafe=true", // as in the launcher: it decides how Netty frees memory
                "-classpath",
                System.getProperty("java.class.path"),
                main.getName(),
                "" + STOPS));
    java.environment().put("LD_PRELOAD", checkingFree.toString());
    return run(java);
  }

  private static String run(ProcessBuilder command) throws IOException, InterruptedException {
    Process process = command.redirectErrorStream(true).start();
    try {
      String output = process.inputReader().readAllAsString();
      assertThat(process.waitFor()).as(output).isZero();
      return output;
    } finally {
      process.destroyForcibly();
    }
  }

  static final class Stops {
    private Stops() {}

    public static void main(String[] arguments) throws InterruptedException {
      int stops = Integer.parseInt(arguments[0]);
      for (int stop = 0; stop < stops; stop++) {
        Thread waker;
        try (EventLoops loops = Transport.IO_URING.start(1)) {
          EventLoop loop = loops.loops().getFirst();
          CompletableFuture<Void> runs = new CompletableFuture<>();
          waker = Thread.ofPlatform().start(() -> wake(loop, runs));
          runs.join();
        }
        waker.join();
      }
      System.out.println(stops + " stops");
    }

    private static void wake(EventLoop loop, CompletableFuture<Void> runs) {
      try {
        while (true) {
          loop.execute(() -> runs.complete(null));
          LockSupport.parkNanos(1); // a loop stops only after a turn without tasks
        }
      } catch (RejectedExecutionException _) {
        // It has stopped.
      }
    }
  }

  static final class LateWrite {
    private LateWrite() {}

    @SuppressWarnings("restricted")
    public static void main(String[] arguments) {
      long address;
      try (Arena arena = Arena.ofShared()) {
        address = arena.allocate(ValueLayout.JAVA_LONG).address();
      }
      MemorySegment.ofAddress(address).reinterpret(Long.BYTES).set(ValueLayout.JAVA_LONG, 0, 1);
    }
  }
}
