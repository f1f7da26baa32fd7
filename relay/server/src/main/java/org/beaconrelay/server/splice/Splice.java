package org.beaconrelay.server.splice;

import org.beaconrelay.server.linux.Errno;
import org.beaconrelay.server.metrics.Counter;
import org.beaconrelay.server.rates.Shares;
import org.beaconrelay.watch.Readiness;
import org.jspecify.annotations.Nullable;

/// A running pair: two sockets and a flow in each direction.
///
/// **Thread:** data plane, shard-confined. **Owns:** the leased pipes, but not the sockets, which
/// belong to the links. It can move to another shard: see [#holdWhenEmpty].
public final class Splice {
  /// Receives the events of a splice.
  public interface Listener {
    /// Bytes may move now.
    default void beforeRun() {}

    /// Bytes were delivered.
    default void onMoved(long toBrokerBytes, long toBridgeBytes, long nowNs) {}

    /// One flow has ended and its FIN was passed on. At most once.
    void onHalfClosed(long nowNs);

    /// Both flows have ended, or one has failed. No more bytes are moved. At most once.
    void onEnded();

    /// A listener that ignores all events.
    static Listener none() {
      return new Listener() {
        @Override
        public void onHalfClosed(long nowNs) {}

        @Override
        public void onEnded() {}
      };
    }
  }

  /// Limits the work for a broker that sends faster than its data can be discarded.
  private static final int MAX_DISCARDS = 64;

  // The work of this splice, for the WorkMeter.
  long workBytes;
  int workInterval;

  private SpliceEngine engine;
  private final Listener listener;
  private final SpliceEnd bridge;
  private final SpliceEnd broker;
  private final Pump toBroker;
  private final Pump toBridge;
  private long lastMovedNs;
  private boolean halfClosed;
  private boolean ended;

  /// See [#holdWhenEmpty].
  private @Nullable Runnable onHeld;

  private boolean held;

  /// Whether the broker may still send, although its direction was ended by [#endToBridge]. Its
  /// data is discarded until it sends a FIN: if a socket is closed with unread data, the kernel
  /// sends a reset, which can destroy the last bytes from the bridge (RFC 2525, section 2.17).
  private boolean discardsFromBroker;

  /// @param nowNs the clock; also the initial value of [#lastMovedNs]
  public Splice(
      SpliceEngine engine, Listener listener, SpliceEnd bridge, SpliceEnd broker, long nowNs) {
    this.engine = engine;
    this.listener = listener;
    this.bridge = bridge;
    this.broker = broker;
    this.lastMovedNs = nowNs;
    this.toBroker = new Pump(this, engine, bridge, broker);
    this.toBridge = new Pump(this, engine, broker, bridge);
  }

  /// Applies byte rates, at any time. Without this call there are none.
  ///
  /// @param team the shares that it divides with other pairs, or null
  /// @param bytesPerSecond of each of its flows, 0 = unlimited
  public void limit(@Nullable Shares team, long bytesPerSecond, long nowNs) {
    toBroker.limit(team == null ? null : team.toBroker(), bytesPerSecond, nowNs);
    toBridge.limit(team == null ? null : team.toBridge(), bytesPerSecond, nowNs);
  }

  /// Starts to move bytes, first the bytes that wait in the kernel. Also after [#moveTo].
  public void start(long nowNs) {
    run(nowNs);
  }

  /// Reports the readiness of the bridge's socket.
  public void onBridgeReady(int readiness, long nowNs) {
    onReady(bridge, toBroker, toBridge, readiness, nowNs);
  }

  /// Reports the readiness of the broker's socket.
  public void onBrokerReady(int readiness, long nowNs) {
    onReady(broker, toBridge, toBroker, readiness, nowNs);
  }

  private void onReady(SpliceEnd end, Pump from, Pump to, int readiness, long nowNs) {
    if (ended) {
      return;
    }
    int awaited = awaited(from, to);
    if ((readiness & Readiness.ERROR) != 0) {
      failBoth(from, to);
    }
    if ((readiness & ~Readiness.WRITABLE) != 0) {
      from.onSourceReady(readiness);
    }
    if ((readiness & ~Readiness.READABLE) != 0) {
      to.flow.sinkReady();
    }
    run(nowNs);
    if (!ended) {
      // Stop watching for events that no flow waits for.
      int useless = readiness & ~awaited & ~awaited(from, to);
      watch(end, end.watchedFor() & ~useless);
    }
  }

  /// The readiness of a socket that its flows wait for.
  private int awaited(Pump from, Pump to) {
    boolean isRead = from.awaitsSource() || (from == toBridge && discardsFromBroker);
    return (isRead ? Readiness.READABLE : 0) | (to.awaitsSink() ? Readiness.WRITABLE : 0);
  }

  private static void watch(SpliceEnd end, int readiness) {
    if (readiness != end.watchedFor()) {
      end.watchFor(readiness);
    }
  }

  /// A reset ends both directions at once, even if one of them was only waiting.
  private void failBoth(Pump from, Pump to) {
    int errno = engine.syscalls().takeError(from.source.fd());
    if (errno > 0) {
      from.flow.failed(Flow.Side.SOURCE, errno);
      to.flow.failed(Flow.Side.SINK, errno);
    }
  }

  /// Ends the direction from broker to bridge with a FIN. The other direction continues.
  /// Idempotent.
  public void endToBridge(long nowNs) {
    if (!ended && toBridge.flow.state() == Flow.State.OPEN) {
      discardsFromBroker = true;
      toBridge.flow.endSource();
      run(nowNs);
    }
  }

  private void discardFromBroker() {
    long result = 1;
    for (int i = 0; i < MAX_DISCARDS && result > 0; i++) {
      result = engine.syscalls().discard(broker.fd(), Integer.MAX_VALUE);
    }
    discardsFromBroker = result == -Errno.EAGAIN;
  }

  void resume(long nowNs) {
    run(nowNs);
  }

  private void run(long nowNs) {
    listener.beforeRun();
    long toBrokerBytes = toBroker.run(nowNs);
    // A failed system call clears the error of the socket. After that, a reset looks like a FIN.
    long toBridgeBytes = toBroker.flow.state() == Flow.State.FAILED ? 0 : toBridge.run(nowNs);
    long movedBytes = toBrokerBytes + toBridgeBytes;
    if (movedBytes > 0) {
      lastMovedNs = nowNs;
      engine.meter().onMoved(this, movedBytes);
      listener.onMoved(toBrokerBytes, toBridgeBytes, nowNs);
      engine.counters().add(Counter.BYTES_TO_BROKER, toBrokerBytes);
      engine.counters().add(Counter.BYTES_TO_BRIDGE, toBridgeBytes);
      if (engine.pipes().copies()) {
        engine.counters().add(Counter.BYTES_COPIED, movedBytes);
      }
    }
    if (discardsFromBroker) {
      discardFromBroker();
    }
    settle(nowNs);
    if (!ended) {
      watch(bridge, bridge.watchedFor() | awaited(toBroker, toBridge));
      watch(broker, broker.watchedFor() | awaited(toBridge, toBroker));
      holdIfWanted();
    }
  }

  private void settle(long nowNs) {
    Flow.State first = toBroker.flow.state();
    Flow.State second = toBridge.flow.state();
    boolean failed = first == Flow.State.FAILED || second == Flow.State.FAILED;
    boolean complete = first == Flow.State.SHUT && second == Flow.State.SHUT && !discardsFromBroker;
    if (failed || complete) {
      close();
      listener.onEnded();
    } else if (!halfClosed && (first == Flow.State.SHUT || second == Flow.State.SHUT)) {
      halfClosed = true;
      listener.onHalfClosed(nowNs);
    }
  }

  /// Stops the splice and returns its pipes. Undelivered bytes are lost. Idempotent.
  public void close() {
    if (!ended) {
      ended = true;
      leave();
    }
  }

  // ---- moving to another shard

  /// Stops filling at the next moment at which both pipes are empty, because they belong to this
  /// shard. Until then, both directions go on: one of them may wait for the other.
  ///
  /// @param action runs then, at most once, and possibly in the middle of a step or of this call
  public void holdWhenEmpty(Runnable action) {
    onHeld = action;
    holdIfWanted();
  }

  /// @return whether no pipe may be filled
  boolean holdIfWanted() {
    Runnable action = onHeld;
    if (action != null && toBroker.flow.inPipeBytes() == 0 && toBridge.flow.inPipeBytes() == 0) {
      onHeld = null;
      held = true;
      action.run();
    }
    return held;
  }

  public boolean isHeld() {
    return held && !ended;
  }

  /// Takes back [#holdWhenEmpty], and continues if it is held.
  public void release(long nowNs) {
    onHeld = null;
    if (isHeld()) {
      held = false;
      run(nowNs);
    }
  }

  /// Leaves the queues of this shard. Call it before the start, or while it is held.
  public void leave() {
    toBroker.close();
    toBridge.close();
    engine.meter().forget(this);
  }

  /// Comes to another shard. Call it on that one's thread, after [#leave].
  public void moveTo(SpliceEngine next) {
    held = false;
    engine = next;
    toBroker.moveTo(next);
    toBridge.moveTo(next);
  }

  // ---- status

  public Listener listener() {
    return listener;
  }

  public boolean hasEnded() {
    return ended;
  }

  /// Bytes delivered in both directions together.
  public long deliveredBytes() {
    return toBroker.flow.deliveredBytes() + toBridge.flow.deliveredBytes();
  }

  /// The flow from bridge to broker.
  public Flow toBroker() {
    return toBroker.flow;
  }

  /// The flow from broker to bridge.
  public Flow toBridge() {
    return toBridge.flow;
  }

  /// The time of the last delivery, by the clock that callers pass in.
  public long lastMovedNs() {
    return lastMovedNs;
  }

  /// Whether exactly one direction has ended.
  public boolean isHalfClosed() {
    return halfClosed;
  }
}
