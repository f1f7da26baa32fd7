package org.beaconrelay.app.log;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A log whose files another user reads.
final class GroupAccessTest {
  @TempDir private Path folder;
  private final ManualClock clock = new ManualClock("2026-11-26T10:00:00Z");
  private Path file;
  private RollingFiles log;

  @BeforeEach
  void open() throws IOException {
    file = folder.resolve("log");
    log = new RollingFiles(file, Retention.DEFAULT, clock, new LogProblems((_, _) -> {}, () -> 0));
    write(clock.instant());
  }

  @AfterEach
  void close() throws IOException {
    log.close();
  }

  private void write(Instant closed) throws IOException {
    StringBuilder line = new StringBuilder();
    Links.fullLines(clock).append(line, Links.closed(closed));
    log.write(log.startOfSpan(closed.toEpochMilli()), line.toString().getBytes(US_ASCII));
  }

  private void rotate() throws IOException {
    clock.advance(Duration.ofHours(1));
    write(clock.instant());
  }

  private void chmod(String mode) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
  }

  private static String modeOf(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @ParameterizedTest
  @CsvSource({
    "rw-------, rw-------",
    "rw-r-----, rw-r-----",
    "rwxrwx---, rw-r-----",
    "rw-r--r--, rw-------"
  })
  void newFilesTakeOverOnlyThatTheGroupReads(String given, String expected) throws IOException {
    chmod(given);
    rotate();
    rotate();
    write(Instant.parse("2026-11-26T08:30:00Z"));
    assertThat(modeOf(file)).isEqualTo(expected);
    assertThat(modeOf(folder.resolve("log.20261126T080000Z"))).as("late").isEqualTo(expected);
  }

  @Test
  void isNotGrantedThroughALink() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("link"), file);
    GroupAccess access = new GroupAccess((Integer) Files.getAttribute(file, "unix:gid"));
    assertThatThrownBy(() -> access.grant(link)).isInstanceOf(IOException.class);
    assertThat(modeOf(file)).isEqualTo("rw-------");
  }

  @Test
  void endsWhenItIsTakenAwayOrTheFileIsRemoved() throws IOException {
    chmod("rw-r-----");
    rotate();
    chmod("rw-------");
    rotate();
    assertThat(modeOf(file)).isEqualTo("rw-------");

    chmod("rw-r-----");
    rotate();
    Files.delete(file);
    write(clock.instant());
    assertThat(modeOf(file)).isEqualTo("rw-------");
  }

  @Test
  @Needs(root = true)
  void newFilesTakeOverTheGroup() throws IOException {
    Files.setAttribute(file, "unix:gid", 4242);
    chmod("rw-r-----");
    rotate();
    rotate();
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files.toList())
          .hasSize(3)
          .allSatisfy(each -> assertThat(Files.getAttribute(each, "unix:gid")).isEqualTo(4242));
    }
  }

  private Process lockAsReader() throws IOException {
    String script =
        "import fcntl, sys; f = open(sys.argv[1]); fcntl.lockf(f, fcntl.LOCK_SH);"
            + " print(flush=True); input()";
    Process other = new ProcessBuilder("python3", "-c", script, file.toString()).start();
    assertThat(other.getInputStream().read()).isEqualTo('\n');
    return other;
  }

  @Test
  @Needs("python3")
  void theLockOfAReaderDoesNotStopTheLog() throws IOException {
    log.close();
    Process reader = lockAsReader();
    try {
      write(clock.instant());
    } finally {
      reader.destroyForcibly();
    }
    assertThat(Files.readAllLines(file)).hasSize(2);
  }

  /// Locks belong to a process, so a second relay needs its own.
  static final class SecondRelay {
    public static void main(String[] args) throws IOException {
      OpenFile.of(Path.of(args[0])).close();
    }
  }

  private String outputOfSecondRelay() throws IOException {
    Process second =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                SecondRelay.class.getName(),
                file.toString())
            .redirectErrorStream(true)
            .start();
    return new String(second.getInputStream().readAllBytes(), US_ASCII);
  }

  @Test
  @Needs("python3")
  void theLockOfAReaderLetsNoSecondRelayIn() throws Exception {
    log.close();
    Process reader = lockAsReader();
    try {
      write(clock.instant());
      assertThat(outputOfSecondRelay()).contains("another relay writes to it");
      log.close();
      assertThat(outputOfSecondRelay()).doesNotContain("Exception");
      write(clock.instant());
    } finally {
      reader.destroyForcibly().waitFor();
    }
    assertThat(outputOfSecondRelay()).contains("another relay writes to it");
  }
}
