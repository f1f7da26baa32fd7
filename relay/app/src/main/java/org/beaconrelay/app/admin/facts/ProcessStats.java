package org.beaconrelay.app.admin.facts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;

/// CPU, memory and file descriptors of this process, from `/proc/self`.
///
/// @param openFds open file descriptors
/// @param residentBytes resident memory
/// @param cpu user and system time
/// @param heapUsedBytes including garbage
/// @param heapLimitBytes maximum heap size
public record ProcessStats(
    int openFds, long residentBytes, Duration cpu, long heapUsedBytes, long heapLimitBytes) {
  private static final Path SELF = Path.of("/proc/self");

  public static ProcessStats read() {
    Runtime runtime = Runtime.getRuntime();
    return new ProcessStats(
        countFds(),
        readResidentBytes(),
        readCpu(),
        runtime.totalMemory() - runtime.freeMemory(),
        runtime.maxMemory());
  }

  public static Duration readCpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  public static Instant started() {
    return ProcessHandle.current().info().startInstant().orElse(Instant.EPOCH);
  }

  private static int countFds() {
    String[] descriptors = SELF.resolve("fd").toFile().list();
    if (descriptors == null) {
      throw new UncheckedIOException(
          "cannot read /proc/self/fd", new IOException("probably too many open files"));
    }
    return descriptors.length - 1; // the listing has a descriptor too
  }

  private static long readResidentBytes() {
    Path status = SELF.resolve("status");
    try (Stream<String> lines = Files.lines(status)) {
      String kibibytes = lines.filter(line -> line.startsWith("VmRSS:")).findFirst().orElseThrow();
      return 1024 * Long.parseLong(kibibytes.replaceAll("\\D", ""));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + status, e);
    }
  }
}
