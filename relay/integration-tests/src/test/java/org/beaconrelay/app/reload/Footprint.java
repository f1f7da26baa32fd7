package org.beaconrelay.app.reload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.beaconrelay.app.fixtures.Programs;
import org.beaconrelay.testing.Patience;
import org.beaconrelay.testing.ProcessFigures;

/// The resources that a process holds at one time.
///
/// @param heapKib after a full collection
record Footprint(int descriptors, long threads, long heapKib, long residentKib) {
  /// Callers that are under way, and the tunnels and pipes that they need.
  private static final int SPARE_DESCRIPTORS = 8;

  private static final int SPARE_THREADS = 2;

  /// Classes that load late.
  private static final int SPARE_HEAP_KIB = 768;

  /// Compiled code, and pages of the heap that are touched for the first time.
  private static final int SPARE_RESIDENT_KIB = 48 << 10;

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /// @param process a JVM that lets jcmd attach
  static Footprint of(ProcessFigures process, Path folder) throws Exception {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String histogram =
        Programs.run(
            folder, jcmd, "-J-XX:TieredStopAtLevel=1", "" + process.pid(), "GC.class_histogram");
    long heapBytes = Long.parseLong(histogram.strip().replaceFirst("(?s).*\\s", ""));
    return new Footprint(
        process.openKernelObjects(), threads(process), heapBytes >> 10, residentKib(process));
  }

  /// Without the threads that the JVM adds and ends as its load changes.
  private static long threads(ProcessFigures process) {
    return process.cpuNsByThread().keySet().stream()
        .filter(name -> !name.matches("(C[12] Compiler|ForkJoinPool).*"))
        .count();
  }

  private static long residentKib(ProcessFigures process) throws IOException {
    String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
    return Long.parseLong(status.replaceFirst("(?s).*VmRSS:\\s+(\\d+).*", "$1"));
  }

  /// Waits until the process holds no more than this.
  ///
  /// @return its resources at that time
  Footprint assertNoGrowth(ProcessFigures process, Path folder) throws Exception {
    Patience.until(
        PATIENCE,
        "descriptors and threads are back at " + this,
        () ->
            process.openKernelObjects() <= descriptors + SPARE_DESCRIPTORS
                && threads(process) <= threads + SPARE_THREADS);
    Footprint now = of(process, folder);
    assertThat(now.heapKib).as("heap, KiB").isLessThan(heapKib + SPARE_HEAP_KIB);
    assertThat(now.residentKib).as("resident, KiB").isLessThan(residentKib + SPARE_RESIDENT_KIB);
    return now;
  }
}
