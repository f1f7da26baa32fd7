package org.beaconrelay.perf.load;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.beaconrelay.base.threads.Waits;
import org.beaconrelay.perf.MeasuredProcess;
import org.beaconrelay.perf.Progress;
import org.beaconrelay.perf.results.Figure;

/// Measures how much memory each waiting link or idle pair takes, also in the endpoints if the
/// pairs go through a chain.
final class IdleLinks {
  private static final int WARMUP_LINKS = 100;
  private static final int SETTLE_MS = 3_000;
  private static final int MAX_AT_ONCE = 64;

  interface Opener<T extends Closeable> {
    T open() throws IOException;
  }

  private IdleLinks() {}

  static Map<Figure, Double> measure(
      int count, Opener<Closeable> opener, MeasuredProcess relay, Timeline timeline)
      throws IOException, InterruptedException {
    // The first links cost more, because code is compiled and the heap grows.
    for (int i = 0; i < count; i += WARMUP_LINKS) {
      close(open(WARMUP_LINKS, opener, "warm-up, %d links left".formatted(count - i)));
    }
    Thread.sleep(SETTLE_MS);
    double processBefore = relay.memoryBytes();
    long kernelBefore = kernelMemoryBytes();
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    putEndpoint(figures, Figure.BRIDGE_IDLE_MEMORY, relay.memoryBytes("bridge"));
    putEndpoint(figures, Figure.BROKER_IDLE_MEMORY, relay.memoryBytes("broker"));
    boolean isChain = !figures.isEmpty();
    List<Closeable> links = open(count, opener, "opening %d links".formatted(count));
    try {
      Thread.sleep(SETTLE_MS);
      putEndpoint(figures, Figure.BRIDGE_MEMORY, relay.memoryBytes("bridge"));
      putEndpoint(figures, Figure.BROKER_MEMORY, relay.memoryBytes("broker"));
      figures.put(Figure.LINKS, (double) count);
      putEach(
          figures,
          Figure.PROCESS_MEMORY_EACH,
          (relay.memoryBytes() - processBefore) / count,
          timeline);
      if (!isChain) {
        // Both ends of each connection are on this host, and the relay has one of them.
        putEach(
            figures,
            Figure.KERNEL_MEMORY_EACH,
            (kernelMemoryBytes() - kernelBefore) / 2.0 / count,
            timeline);
      }
      figures.put(Figure.MEMORY, processBefore / Figure.BYTES_PER_MIB);
      return figures;
    } finally {
      close(links);
    }
  }

  /// Java and the kernel free memory on their own, which can outweigh the memory of few links.
  static void putEach(Map<Figure, Double> figures, Figure figure, double bytes, Timeline timeline) {
    if (bytes > 0) {
      figures.put(figure, bytes);
    } else {
      timeline.say(
          "The row \"%s\" is missing, because that memory has not grown. Open more links with --set links=."
              .formatted(figure.label()));
    }
  }

  private static void putEndpoint(Map<Figure, Double> figures, Figure figure, long bytes) {
    if (bytes > 0) {
      figures.put(figure, bytes / Figure.BYTES_PER_MIB);
    }
  }

  private static <T extends Closeable> List<T> open(int count, Opener<T> opener, String progress)
      throws IOException {
    return open(count, opener, progress, Duration.ZERO);
  }

  /// Opens several at a time at a distant relay, where each takes some round trips.
  static <T extends Closeable> List<T> open(
      int count, Opener<T> opener, String progress, Duration roundTrip) throws IOException {
    List<T> links = Collections.synchronizedList(new ArrayList<>());
    AtomicInteger left = new AtomicInteger(count);
    Callable<Boolean> lane =
        () -> {
          try {
            while (left.getAndDecrement() > 0) {
              if (left.get() % WARMUP_LINKS == 0) {
                Progress.update(progress);
              }
              links.add(opener.open());
            }
            return true;
          } finally {
            left.set(0);
          }
        };
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      int lanes = Math.clamp(roundTrip.toMillis() / 2, 1, MAX_AT_ONCE);
      for (Future<Boolean> each :
          Stream.generate(() -> threads.submit(lane)).limit(lanes).toList()) {
        Waits.await(each, Waits.FOREVER);
      }
      return links;
    } catch (IOException e) {
      close(links);
      throw e;
    }
  }

  static void close(List<? extends Closeable> links) throws IOException {
    for (Closeable link : links) {
      link.close();
    }
  }

  /// Memory of all kernel objects of this host, sockets among them.
  private static long kernelMemoryBytes() throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/meminfo"))) {
      if (line.startsWith("Slab:")) {
        return Long.parseLong(line.replaceAll("\\D", "")) << 10;
      }
    }
    throw new IOException("/proc/meminfo has no line Slab");
  }
}
