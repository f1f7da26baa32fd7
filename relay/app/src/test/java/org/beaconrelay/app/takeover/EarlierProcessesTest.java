package org.beaconrelay.app.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

  @Test
  void theFileOfANumberThatALaterProcessHasGotIsDeleted() throws IOException {
    Process later = new ProcessBuilder("cat").start();
    try {
      Path stale = fileOf(later.pid());

      assertThat(new EarlierProcesses(directory).list()).isEmpty();
      assertThat(stale).doesNotExist();
    } finally {
      later.destroyForcibly();
    }
  }
}
