package org.beaconrelay.bench;

import org.beaconrelay.server.splice.Flow;
import org.openjdk.jmh.annotations.Benchmark;

/// The state machine of a flow for one message: it takes the message, delivers it, and waits for
/// the next. There are no system calls.
///
/// Run: `bench/run FlowStep`
public class FlowStepBenchmark extends RelayRole {
  private static final int MESSAGE_BYTES = 64;

  private final Flow flow = new Flow();

  @Benchmark
  public Flow.Step message() {
    flow.sourceReady();
    flow.next(); // FILL
    flow.filled(MESSAGE_BYTES);
    flow.fillBlocked();
    flow.next(); // FLUSH
    flow.flushed(MESSAGE_BYTES);
    return flow.next(); // AWAIT_SOURCE
  }
}
