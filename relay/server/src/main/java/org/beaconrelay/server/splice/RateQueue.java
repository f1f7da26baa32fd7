package org.beaconrelay.server.splice;

import org.beaconrelay.server.rates.Throttle;

/// The flows of a shard that wait for their [Throttle]. One timer serves them all: at each tick,
/// every flow asks again, the longest waiting first.
///
/// **Thread:** data plane, shard-confined.
public final class RateQueue {
  /// A step of a tick asks so many flows, which takes well under a millisecond. Then the event loop
  /// serves its sockets.
  static final int STEP_QUESTIONS = 2048;

  /// The system calls of a flow that continues take as long as so many questions.
  static final int RESUME_QUESTIONS = 128;

  private final Runnable requestTick;
  private final Runnable requestStep;

  /// The flows that have begun to wait since the start of the last tick.
  private final PumpQueue arrived = new PumpQueue();

  /// The flows that this tick has yet to ask.
  private PumpQueue due = new PumpQueue();

  /// The flows that this tick has given nothing.
  private PumpQueue passed = new PumpQueue();

  private boolean isRequested;
  private boolean isInTick;

  /// @param requestTick schedules one [#run] in [Throttle#TICK_NS]
  /// @param requestStep schedules one after the next poll
  public RateQueue(Runnable requestTick, Runnable requestStep) {
    this.requestTick = requestTick;
    this.requestStep = requestStep;
  }

  void add(Pump pump) {
    arrived.add(pump);
    if (!isRequested) {
      isRequested = true;
      requestTick.run();
    }
  }

  /// Does the next step of a tick.
  public void run(long nowNs) {
    if (!isInTick) {
      beginTick();
    }
    int questions = 0;
    while (questions < STEP_QUESTIONS) {
      Pump pump = due.poll();
      if (pump == null) {
        endTick();
        return;
      }
      if (pump.mayRead(nowNs)) {
        questions += RESUME_QUESTIONS;
        pump.splice.resume(nowNs);
      } else {
        questions++;
        passed.add(pump);
      }
    }
    requestStep.run();
  }

  private void beginTick() {
    isInTick = true;
    PumpQueue empty = due;
    due = passed;
    passed = empty;
    for (Pump pump = arrived.poll(); pump != null; pump = arrived.poll()) {
      due.add(pump);
    }
  }

  private void endTick() {
    isInTick = false;
    isRequested = !passed.isEmpty() || !arrived.isEmpty();
    if (isRequested) {
      requestTick.run();
    }
  }
}
