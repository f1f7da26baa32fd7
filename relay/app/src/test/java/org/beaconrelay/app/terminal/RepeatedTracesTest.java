package org.beaconrelay.app.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RepeatedTracesTest {
  private long nowNs;
  private final RepeatedTraces filter = new RepeatedTraces(() -> nowNs);

  private static LogRecord line(@Nullable Throwable problem) {
    LogRecord line = new LogRecord(Level.WARNING, "it failed");
    line.setThrown(problem);
    return line;
  }

  private static LogRecord failure() {
    return line(new IllegalStateException("why"));
  }

  @Test
  void aFailureThatRepeatsHasOneTraceAndThenALineAMinute() {
    assertThat(filter.isLoggable(failure())).isTrue();
    for (int i = 0; i < 99; i++) {
      assertThat(filter.isLoggable(failure())).isFalse();
    }
    nowNs += TimeUnit.MINUTES.toNanos(1);
    LogRecord later = failure();
    assertThat(filter.isLoggable(later)).isTrue();
    assertThat(later.getThrown()).isNull();
    assertThat(later.getMessage()).endsWith("why (100 more)");
  }

  @Test
  void otherLinesPass() {
    assertThat(filter.isLoggable(failure())).isTrue();
    LogRecord other = line(new IllegalStateException("elsewhere"));
    assertThat(filter.isLoggable(other)).isTrue();
    assertThat(other.getThrown()).isNotNull();
    assertThat(filter.isLoggable(line(null))).isTrue();
    assertThat(filter.isLoggable(line(null))).isTrue();
  }
}
