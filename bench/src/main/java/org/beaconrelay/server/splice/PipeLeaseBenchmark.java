package org.beaconrelay.server.splice;

import org.beaconrelay.bench.RelayRole;
import org.beaconrelay.server.linux.Syscalls;
import org.jspecify.annotations.NullUnmarked;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/// Leasing and returning a pipe, as on each wake-up that moves bytes. It is in this package because
/// `PipePool.lease` is package-private.
///
/// Run: `bench/run PipeLease`
@NullUnmarked
public class PipeLeaseBenchmark extends RelayRole {
  private static final int PIPE_BYTES = 1 << 20;

  private PipePool pipes;

  @Setup
  public void open() {
    pipes =
        new PipePool(new Syscalls(), new RunQueue(() -> {}), false, PIPE_BYTES, 8 * PIPE_BYTES, 16);
  }

  @TearDown
  public void close() {
    pipes.close();
  }

  @Benchmark
  public int lease() {
    Pipe pipe = pipes.lease();
    pipes.giveBack(pipe);
    return pipe.capacityBytes();
  }
}
