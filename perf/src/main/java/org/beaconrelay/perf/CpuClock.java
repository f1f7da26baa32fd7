package org.beaconrelay.perf;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.time.Duration;

/// The CPU time of a process in nanoseconds. /proc has it only in steps of 10 ms, which is much of
/// what a relay needs for a light load.
@SuppressWarnings("restricted")
final class CpuClock {
  /// The id of a process's clock, as clock_getcpuclockid(3) builds it.
  private static final int SCHEDULER_CLOCK = 2;

  private static final int PID_SHIFT = 3;

  private static final MethodHandle CLOCK_GETTIME =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("clock_gettime"),
              FunctionDescriptor.of(
                  ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));

  private CpuClock() {}

  /// @return zero if the process has ended
  static Duration of(ProcessHandle process) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment time = arena.allocate(ValueLayout.JAVA_LONG, 2);
      int clock = (int) ~process.pid() << PID_SHIFT | SCHEDULER_CLOCK;
      return (int) CLOCK_GETTIME.invokeExact(clock, time) != 0
          ? Duration.ZERO
          : Duration.ofSeconds(
              time.getAtIndex(ValueLayout.JAVA_LONG, 0), time.getAtIndex(ValueLayout.JAVA_LONG, 1));
    } catch (Throwable e) {
      throw new AssertionError("a C function throws nothing", e);
    }
  }
}
