package org.beaconrelay.server.splice;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Estimates the work of a shard in an interval, and finds the splices that cause it.
///
/// Work is counted in bytes: the bytes that were moved, and [RunQueue#FILL_COST_BYTES] for each
/// time. Unlike processor time, that needs no system call, and does not depend on what else the
/// host runs.
///
/// At each [#SAMPLE_BYTES] of work, it notes the splice that runs. So the busiest ones are among
/// the samples, and nothing has to look at idle ones.
///
/// **Thread:** data plane, shard-confined.
public final class WorkMeter {
  /// About the work of one processor in a second.
  public static final long BYTES_PER_CORE_SECOND = 2L << 30;

  public static final int SAMPLES = 16;

  /// No multiple of a usual size, so that it does not keep step with splices that take turns.
  private static final long SAMPLE_BYTES = 654_321;

  /// An outer TLS handshake takes a shard as long as moving this many bytes.
  private static final long HANDSHAKE_BYTES = 256 << 10;

  private final @Nullable Splice[] samples = new Splice[SAMPLES];
  private final Runnable onBusy;
  private long workBytes;
  private long nextSampleBytes;
  private int nextSlot;

  /// Tells the work that a splice has counted in this interval from earlier work.
  private int interval;

  /// @param onBusy runs at the first work of each interval
  public WorkMeter(Runnable onBusy) {
    this.onBusy = onBusy;
  }

  void onMoved(Splice splice, long movedBytes) {
    long bytes = movedBytes + RunQueue.FILL_COST_BYTES;
    splice.workBytes = workBytesOf(splice) + bytes;
    splice.workInterval = interval;
    add(bytes);
    if (workBytes >= nextSampleBytes) {
      nextSampleBytes = workBytes + SAMPLE_BYTES - (workBytes - nextSampleBytes) % SAMPLE_BYTES;
      samples[nextSlot] = splice;
      nextSlot = (nextSlot + 1) % SAMPLES;
    }
  }

  public void onHandshake() {
    add(HANDSHAKE_BYTES);
  }

  private void add(long bytes) {
    if (workBytes == 0) {
      onBusy.run();
    }
    workBytes += bytes;
  }

  /// The work in this interval.
  public long workBytes() {
    return workBytes;
  }

  /// The work of one splice in this interval.
  public long workBytesOf(Splice splice) {
    return splice.workInterval == interval ? splice.workBytes : 0;
  }

  /// @param index below [#SAMPLES]
  /// @return a splice that is open and runs on this shard, or null. It can be in several samples.
  public @Nullable Splice sample(int index) {
    return samples[index];
  }

  /// Forgets a splice that has ended or leaves.
  void forget(Splice splice) {
    if (workBytesOf(splice) > 0) {
      for (int i = 0; i < SAMPLES; i++) {
        samples[i] = samples[i] == splice ? null : samples[i];
      }
    }
    splice.workBytes = 0;
  }

  public void beginInterval() {
    interval++;
    workBytes = 0;
    nextSampleBytes = 0;
    Arrays.fill(samples, null);
  }
}
