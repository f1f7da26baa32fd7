package org.beaconrelay.server.splice;

/// The state machine of one direction of a pair. The pump reports the results of its system calls,
/// and [#next] returns the next step. The flow itself makes no system calls.
///
/// | state | meaning | leaves when |
/// |---|---|---|
/// | OPEN | the source may send more | the source ends -> FLUSHING |
/// | FLUSHING | the source has ended, the pipe may hold bytes | pipe empty and sink shut -> SHUT |
/// | SHUT | the FIN was passed on; terminal | |
/// | FAILED | an error occurred; terminal | |
///
/// [#next] returns these steps:
///
/// | state | pipe | condition | step |
/// |---|---|---|---|
/// | OPEN, FLUSHING | holds bytes | sink writable | FLUSH |
/// | OPEN, FLUSHING | holds bytes | sink full | AWAIT_SINK |
/// | OPEN | empty | source drained | AWAIT_SOURCE |
/// | OPEN | empty | sink full | AWAIT_SINK |
/// | OPEN | empty | | FILL |
/// | FLUSHING | empty | | SHUT_SINK |
/// | SHUT, FAILED | | | DONE |
///
/// The pipe is filled only when it is empty. So a flow with a slow sink buffers one fill at most,
/// and EAGAIN from a fill always means that the source is drained, never that the pipe is full.
///
/// **Thread:** data plane, shard-confined.
public final class Flow {
  /// The states of a flow.
  public enum State {
    OPEN,
    FLUSHING,
    SHUT,
    FAILED
  }

  /// The next step of a flow.
  public enum Step {
    /// Move bytes from the source into the empty pipe.
    FILL,
    /// Move what the pipe holds to the sink.
    FLUSH,
    /// Send a FIN to the sink.
    SHUT_SINK,
    /// Wait until the source is readable.
    AWAIT_SOURCE,
    /// Wait until the sink is writable.
    AWAIT_SINK,
    /// Nothing more to do.
    DONE
  }

  /// The two ends of a flow.
  public enum Side {
    SOURCE,
    SINK
  }

  private State state = State.OPEN;
  private Side failedSide = Side.SOURCE;
  private int errno;
  private int inPipeBytes;
  private boolean sourceDrained;
  private boolean sinkFull;
  private long deliveredBytes;

  /// Returns the next step.
  public Step next() {
    return switch (state) {
      case OPEN -> inPipeBytes > 0 ? flushOrAwait() : fillOrAwait();
      case FLUSHING -> inPipeBytes > 0 ? flushOrAwait() : Step.SHUT_SINK;
      case SHUT, FAILED -> Step.DONE;
    };
  }

  private Step flushOrAwait() {
    return sinkFull ? Step.AWAIT_SINK : Step.FLUSH;
  }

  private Step fillOrAwait() {
    if (sourceDrained) {
      return Step.AWAIT_SOURCE;
    }
    return sinkFull ? Step.AWAIT_SINK : Step.FILL;
  }

  /// Reports that a fill moved `bytes` into the pipe; 0 is the end of the stream.
  public void filled(int bytes) {
    assert state == State.OPEN && inPipeBytes == 0 : this;
    inPipeBytes = bytes;
    if (bytes == 0) {
      state = State.FLUSHING;
    }
  }

  /// Ends the flow as if the source had ended. Bytes from the source that are not yet in the pipe
  /// are not delivered.
  public void endSource() {
    if (state == State.OPEN) {
      state = State.FLUSHING;
    }
  }

  /// Reports that the source is drained. [Step#FILL] is not returned again before [#sourceReady].
  public void fillBlocked() {
    assert state == State.OPEN : this;
    sourceDrained = true;
  }

  /// Reports that the source may be readable, or at its end.
  public void sourceReady() {
    sourceDrained = false;
  }

  /// Reports that a flush delivered `bytes`, at least 1, to the sink.
  public void flushed(int bytes) {
    assert bytes > 0 && bytes <= inPipeBytes : this;
    inPipeBytes -= bytes;
    deliveredBytes += bytes;
  }

  /// Reports that the send buffer of the sink is full. [Step#FLUSH] is not returned again before
  /// [#sinkReady].
  public void flushBlocked() {
    assert state == State.OPEN || state == State.FLUSHING : this;
    sinkFull = true;
  }

  /// Reports that the sink may be writable.
  public void sinkReady() {
    sinkFull = false;
  }

  /// Reports that the FIN was sent to the sink.
  public void sinkShut() {
    assert state == State.FLUSHING && inPipeBytes == 0 : this;
    state = State.SHUT;
  }

  /// Reports an error of one end. Bytes in the pipe are lost. Ignored in state SHUT.
  public void failed(Side side, int errno) {
    if (state == State.OPEN || state == State.FLUSHING) {
      state = State.FAILED;
      failedSide = side;
      this.errno = errno;
    }
  }

  public State state() {
    return state;
  }

  /// The end that failed; only meaningful in [State#FAILED].
  public Side failedSide() {
    return failedSide;
  }

  /// The error; 0 unless [State#FAILED].
  public int errno() {
    return errno;
  }

  /// Bytes read from the source and not yet delivered, 0 to the pipe's capacity.
  public int inPipeBytes() {
    return inPipeBytes;
  }

  /// Bytes delivered so far, exactly as the kernel accepted them.
  public long deliveredBytes() {
    return deliveredBytes;
  }

  /// Whether the flow is in a terminal state.
  public boolean isOver() {
    return state == State.SHUT || state == State.FAILED;
  }

  @Override
  public String toString() {
    return "Flow[%s inPipe=%d sourceDrained=%b sinkFull=%b delivered=%d errno=%d]"
        .formatted(state, inPipeBytes, sourceDrained, sinkFull, deliveredBytes, errno);
  }
}
