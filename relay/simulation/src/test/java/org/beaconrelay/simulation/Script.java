package org.beaconrelay.simulation;

/// The steps of a caller or service on its connection.
final class Script {
  enum Ending {
    /// It sends a FIN after its data, and reads to the end.
    FIN,
    /// The same, but only after the other side's FIN.
    FIN_AFTER_PEER,
    /// It closes its socket after its data, whatever still comes.
    CLOSE,
    /// It resets the connection after its data.
    RESET
  }

  final int bytes;
  Ending ending = Ending.FIN;

  /// Whether it sends only when it has read everything that the other side has to send.
  boolean answers;

  /// The most that it writes at once, and the pause after that.
  int writeBytes = Integer.MAX_VALUE;

  long writePauseMs;

  /// The same for reading.
  int readBytes = Integer.MAX_VALUE;

  long readPauseMs;

  /// It reads nothing for this long after the start.
  long stallMs;

  /// It stops reading for good after so many bytes.
  int readsUpTo = Integer.MAX_VALUE;

  /// After writing so many bytes, it waits until the time `resumeMs`.
  int pausesAt;

  long resumeMs;

  /// It waits this long before its ending, like an idle connection in a pool.
  long idleMs;

  /// It resets the connection after this time, whatever it has sent; 0 for never.
  long abortMs;

  /// Whether the bridge cannot connect to it.
  boolean isUnreachable;

  Script(int bytes) {
    this.bytes = bytes;
  }

  static Script sending(int bytes) {
    return new Script(bytes);
  }

  static Script answering(int bytes) {
    Script script = new Script(bytes);
    script.answers = true;
    return script;
  }

  /// 500 kB/s.
  static Script streaming(int seconds) {
    Script script = new Script(seconds * 500_000);
    script.writeBytes = 5_000;
    script.writePauseMs = 10;
    return script;
  }

  Script idleFor(long ms) {
    idleMs = ms;
    return this;
  }

  Script stalledFor(long ms) {
    stallMs = ms;
    return this;
  }

  Script endingWith(Ending how) {
    ending = how;
    return this;
  }

  @Override
  public String toString() {
    return "%d bytes, %s, answers=%s stall=%d idle=%d abort=%d pauses=%d/%d"
        .formatted(bytes, ending, answers, stallMs, idleMs, abortMs, writePauseMs, readPauseMs);
  }
}
