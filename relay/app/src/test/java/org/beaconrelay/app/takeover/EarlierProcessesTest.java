package org.beaconrelay.app.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EarlierProcessesTest {
  @TempDir private Path directory;

  private Path fileOf(long pid) throws IOException {
    return Files.writeString(directory.resolve("finishing." + pid), "1");
  }

  /// A process still lists the others while it is replaced. Without its file, the next one would
  /// not stop it.
  @Test
  void aProcessKeepsItsOwnFile() throws IOException {
    Path own = fileOf(ProcessHandle.current().pid());

    assertThat(new EarlierProcesses(directory).list()).isEmpty();
    assertThat(own).exists();
  }

  /// It can belong to another service with this directory.
  @Test
  void theFileOfALaterProcessStays() throws IOException {
    Process later = new ProcessBuilder("cat").start();
    try {
      Path its = fileOf(later.pid());
      Files.setLastModifiedTime(its, FileTime.from(Instant.now().plusSeconds(60)));

      assertThat(new EarlierProcesses(directory).list()).isEmpty();
      assertThat(its).exists();
    } finally {
      later.destroyForcibly();
    }
  }

  @Test
  void theFileOfANumberThatALaterProcessHasGotIsDeleted() throws IOException {
    Process later = new ProcessBuilder("cat").start();
    try {
      Path stale = Files.setLastModifiedTime(fileOf(later.pid()), FileTime.fromMillis(0));

      assertThat(new EarlierProcesses(directory).list()).isEmpty();
      assertThat(stale).doesNotExist();
    } finally {
      later.destroyForcibly();
    }
  }
}
