package org.beaconrelay.app.log;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Compares the files with a list of everything that was written. Records arrive on time or late,
/// and the relay restarts at random.
@ExtendWith(Seeded.class)
@Tag("long")
final class RetentionPropertyTest {
  private static final int RUNS = 5 * Seeded.cases(2); // as many for each retention
  private static final int STEPS = 200;
  private static final List<Duration> RETENTIONS =
      List.of(
          Duration.ofSeconds(5),
          Duration.ofMinutes(30),
          Duration.ofDays(1),
          Duration.ofDays(7),
          Duration.ofDays(30));

  @TempDir private Path folder;

  @Test
  void keepsNoRecordTooLongAndRemovesNoneMoreThanASpanEarly(Random random) throws IOException {
    for (int i = 0; i < RUNS; i++) {
      Path own = Files.createDirectory(folder.resolve("simulation" + i));
      Simulation simulation = new Simulation(random, RETENTIONS.get(i % RETENTIONS.size()), own);
      for (int step = 0; step < STEPS; step++) {
        simulation.step();
        simulation.check();
      }
    }
  }

  private static final class Simulation {
    private final Random random;
    private final Retention retention;
    private final Path folder;
    private final ManualClock clock = new ManualClock("2026-11-26T10:00:00Z");
    private final LinkLines lines = Links.fullLines(clock);
    private final List<Instant> written = new ArrayList<>();
    private RollingFiles log;

    Simulation(Random random, Duration retention, Path folder) {
      this.random = random;
      this.retention = new Retention(retention);
      this.folder = folder;
      this.log = open();
    }

    private RollingFiles open() {
      return new RollingFiles(
          folder.resolve("log"), retention, clock, new LogProblems(Simulation::fail, () -> 0));
    }

    void step() throws IOException {
      switch (random.nextInt(6)) {
        case 0 -> {
          log.close();
          clock.advance(part(0.3));
          log = open();
          log.maintain();
        }
        case 1 -> {
          clock.advance(part(0.5));
          log.maintain();
        }
        case 2 -> write(part(0.02)); // late
        default -> {
          clock.advance(part(0.01));
          write(Duration.ZERO);
        }
      }
    }

    /// A random duration, at most `most` times the retention.
    private Duration part(double most) {
      return Duration.ofMillis((long) (retention.atMost().toMillis() * most * random.nextDouble()));
    }

    private void write(Duration late) throws IOException {
      Instant closed = clock.instant().minus(late);
      StringBuilder text = new StringBuilder();
      lines.append(text, Links.closed(closed));
      log.write(log.startOfSpan(closed.toEpochMilli()), text.toString().getBytes(US_ASCII));
      written.add(closed);
    }

    void check() throws IOException {
      List<Instant> kept = new ArrayList<>();
      try (Stream<Path> files = Files.list(folder)) {
        for (Path file : files.toList()) {
          Files.readAllLines(file).forEach(line -> kept.add(WrittenRecord.closed(line)));
        }
      }
      Instant oldest = clock.instant().minus(retention.atMost());
      assertThat(kept).as("no record is too old").allMatch(closed -> closed.isAfter(oldest));
      written.removeIf(closed -> !closed.isAfter(oldest.plus(retention.span())));
      assertThat(kept).as("no record was removed too early").containsAll(written);
    }

    private static void fail(String what, IOException why) {
      throw new AssertionError(what, why);
    }
  }
}
