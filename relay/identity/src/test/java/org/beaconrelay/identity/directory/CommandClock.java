package org.beaconrelay.identity.directory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import org.beaconrelay.identity.Timing;

/// The time of a command. It passes only in its pauses, in each of which the bridges take a step.
final class CommandClock implements Timing {
  interface Step {
    void run() throws IOException;
  }

  private final Step bridges;
  Duration paused = Duration.ZERO;

  CommandClock(Step bridges) {
    this.bridges = bridges;
  }

  @Override
  public Instant instant() {
    return Instant.now();
  }

  @Override
  public long nanoTime() {
    return paused.toNanos();
  }

  @Override
  public void pause(Duration time) {
    paused = paused.plus(time);
    try {
      bridges.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
