package org.beaconrelay.app.admin.facts;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.beaconrelay.server.LoopStatus;
import org.jspecify.annotations.Nullable;

/// The load of each event loop in the last 5 to 15 s. A loop only has totals, and `beacon status`
/// asks only once.
///
/// **Thread:** any.
public final class RecentLoad {
  /// @param cpu share of one processor, from 0 to 1
  public record Load(double cpu, long bytesPerSecond) {
    public int cpuPercent() {
      return (int) Math.round(100 * cpu);
    }
  }

  /// The limits that have held pairs back in the last 5 to 15 s, as in `/status`.
  ///
  /// @param busiestLoopCpuPercent a loop is saturated at 100
  /// @param cpuWaitPercent the largest share of its time in which a loop had work but no processor;
  ///   null if that is unknown
  /// @param rateWaitsPerSecond for `--byte-rate` or `--byte-rate-per-pair`; rounded up
  /// @param pipeWaitsPerSecond for a free pipe; rounded up
  public record Strain(
      int busiestLoopCpuPercent,
      @Nullable Integer cpuWaitPercent,
      long rateWaitsPerSecond,
      long pipeWaitsPerSecond) {}

  private record Reading(
      long atNs, List<LoopStatus> loops, List<Long> cpuWaitsNs, long rateWaits, long pipeWaits) {}

  private static final long SECOND_NS = 1_000_000_000;

  /// A shorter time would show each burst as a saturated loop.
  private static final long WINDOW_NS = 5 * SECOND_NS;

  private final LongSupplier nanoTime;
  private @Nullable Reading older;
  private @Nullable Reading newer;
  private List<Load> loads = List.of();
  private @Nullable Strain strain;

  /// @param nanoTime monotonic clock
  public RecentLoad(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /// Takes totals that were read just now.
  ///
  /// @param cpuWaitsNs see `CpuWaits#readNs`
  public synchronized void add(
      List<LoopStatus> loops, List<Long> cpuWaitsNs, long rateWaits, long pipeWaits) {
    Reading now = new Reading(nanoTime.getAsLong(), loops, cpuWaitsNs, rateWaits, pipeWaits);
    if (newer == null || now.atNs - newer.atNs >= WINDOW_NS) {
      older = newer;
      newer = now;
    }
    if (older != null) {
      loads = between(older, now);
      long elapsedNs = now.atNs - older.atNs;
      strain =
          new Strain(
              loads.stream().mapToInt(Load::cpuPercent).max().orElseThrow(),
              cpuWaitPercent(older, now),
              Math.ceilDiv((rateWaits - older.rateWaits) * SECOND_NS, elapsedNs),
              Math.ceilDiv((pipeWaits - older.pipeWaits) * SECOND_NS, elapsedNs));
    }
  }

  private static @Nullable Integer cpuWaitPercent(Reading from, Reading to) {
    if (from.cpuWaitsNs.isEmpty() || to.cpuWaitsNs.isEmpty()) {
      return null;
    }
    long longestNs =
        IntStream.range(0, to.cpuWaitsNs.size())
            .mapToLong(i -> to.cpuWaitsNs.get(i) - from.cpuWaitsNs.get(i))
            .max()
            .orElseThrow();
    return Math.clamp(100 * longestNs / (to.atNs - from.atNs), 0, 100);
  }

  private static List<Load> between(Reading from, Reading to) {
    double elapsedNs = (double) (to.atNs - from.atNs);
    return IntStream.range(0, to.loops.size())
        .mapToObj(
            i -> {
              long cpuNs = to.loops.get(i).cpuNs() - from.loops.get(i).cpuNs();
              long bytes = to.loops.get(i).movedBytes() - from.loops.get(i).movedBytes();
              // The loops read their clocks a moment before this thread, so it can exceed 1.
              double cpu = Math.min(1, cpuNs / elapsedNs);
              return new Load(cpu, Math.round(bytes / elapsedNs * SECOND_NS));
            })
        .toList();
  }

  /// One for each loop; empty until there are two readings that are 5 s apart.
  public synchronized List<Load> loads() {
    return loads;
  }

  /// Null while [#loads] is empty.
  public synchronized @Nullable Strain strain() {
    return strain;
  }
}
