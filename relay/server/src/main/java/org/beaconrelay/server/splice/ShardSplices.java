package org.beaconrelay.server.splice;

import java.util.function.Consumer;
import org.beaconrelay.server.linux.Syscalls;
import org.beaconrelay.server.linux.TcpSockets;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.metrics.Counters;
import org.beaconrelay.server.rates.Throttle;
import org.beaconrelay.server.settings.DataPath;
import org.beaconrelay.server.settings.EngineSettings;
import org.beaconrelay.server.time.Deadline;
import org.beaconrelay.server.time.Deadlines;
import org.beaconrelay.server.transport.EventLoop;
import org.beaconrelay.server.transport.LoopTimer;

/// The splices of a shard: their shared objects, their counters, and the timers that resume flows
/// which do not wait for a socket.
///
/// **Thread:** shard-confined, except the constructor.
public final class ShardSplices {
  /// An unused pipe is destroyed after one to two of these intervals.
  private static final long TRIM_NS = 2_000_000_000L;

  /// See [PauseQueue].
  private static final long PAUSE_NS = 1_000_000;

  private final Deadlines deadlines;
  private final LoopTimer pauseEnd;
  private final LoopTimer rateTick;
  private final Deadline trimDue = new Deadline(this::trimPipes);
  private final SpliceEngine engine;
  private int openPairs;
  private long endedBytes;

  /// @param onBug receives exceptions of timer actions, which are defects
  public ShardSplices(
      EventLoop loop,
      Deadlines deadlines,
      Syscalls syscalls,
      Counters<Counter> counters,
      EngineSettings engineSettings,
      WorkMeter meter,
      Consumer<Throwable> onBug) {
    this.deadlines = deadlines;
    this.pauseEnd = new LoopTimer(loop, this::endPauses, onBug);
    this.rateTick = new LoopTimer(loop, this::runRates, onBug);

    boolean copy = engineSettings.dataPath() == DataPath.COPY;
    Runnable nextRound = this::runQueue;
    Runnable nextRateStep = this::continueRates;
    RunQueue runQueue = new RunQueue(() -> loop.executeAfterPoll(nextRound));
    loop.beforeEachPoll(runQueue::onPoll);
    this.engine =
        new SpliceEngine(
            syscalls,
            newPipes(syscalls, runQueue, engineSettings, copy, engineSettings.pipeSizeBytes()),
            runQueue,
            new PauseQueue(() -> pauseEnd.set(PAUSE_NS)),
            new RateQueue(
                () -> rateTick.set(Throttle.TICK_NS), () -> loop.executeAfterPoll(nextRateStep)),
            meter,
            counters,
            new TcpSockets().reportsEndOfStream());
  }

  private static PipePool newPipes(
      Syscalls syscalls,
      RunQueue runQueue,
      EngineSettings settings,
      boolean copy,
      int pipeSizeBytes) {
    return new PipePool(
        syscalls,
        runQueue,
        copy,
        pipeSizeBytes,
        settings.pipeBudgetBytes() / settings.eventLoops(),
        settings.maxPipes() / settings.eventLoops());
  }

  public SpliceEngine engine() {
    return engine;
  }

  /// Counts a new pair.
  public void onPairOpened() {
    engine.counters().increment(Counter.PAIRS_OPENED);
    onPairArrived(0);
  }

  /// Counts a pair that has come from another shard.
  ///
  /// @param deliveredBytes by the pair so far, in both directions together
  public void onPairArrived(long deliveredBytes) {
    openPairs++;
    endedBytes -= deliveredBytes;
    if (!trimDue.isScheduled()) {
      deadlines.schedule(trimDue, TRIM_NS);
    }
  }

  /// Counts a pair that has ended.
  ///
  /// @param deliveredBytes by the pair, in both directions together
  public void onPairEnded(long deliveredBytes) {
    engine.counters().increment(Counter.PAIRS_CLOSED);
    onPairLeft(deliveredBytes);
  }

  /// Counts a pair that goes to another shard.
  ///
  /// @param deliveredBytes by the pair so far, in both directions together
  public void onPairLeft(long deliveredBytes) {
    openPairs--;
    endedBytes += deliveredBytes;
  }

  public int openPairs() {
    return openPairs;
  }

  /// Bytes delivered by pairs that have ended or left, less the bytes that open pairs have
  /// delivered on other shards.
  public long endedBytes() {
    return endedBytes;
  }

  /// Bytes delivered by all pairs so far.
  public long movedBytes() {
    Counters<Counter> counters = engine.counters();
    return counters.get(Counter.BYTES_TO_BROKER) + counters.get(Counter.BYTES_TO_BRIDGE);
  }

  private void trimPipes() {
    engine.pipes().trim();
    if (openPairs > 0 || engine.pipes().count() > 0) {
      deadlines.schedule(trimDue, TRIM_NS);
    }
  }

  private void runQueue() {
    engine.runQueue().run(Deadlines.clockNs());
  }

  private void runRates() {
    engine.rates().run(Deadlines.clockNs());
  }

  /// Not by the timer: with io_uring, the loop would then run no task until the tick has ended.
  private void continueRates() {
    try {
      runRates();
    } catch (RuntimeException | AssertionError e) {
      rateTick.onBug(e); // or the other flows would wait for good
    }
  }

  private void endPauses() {
    engine.pauses().resumeAll(engine.runQueue());
  }

  /// Destroys the pipes. Call it when no pair is left.
  public void stop() {
    engine.pipes().close();
  }

  /// Closes the timers. Call it when no pair can be opened any more.
  public void closeAlarms() {
    pauseEnd.close();
    rateTick.close();
  }
}
