package org.beaconrelay.app.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.values.BadValueException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileWatchTest {
  private int reads;

  @Test
  void aProblemCanEndWithoutAChangeOfTheFile(@TempDir Path file) {
    List<String> reports = new ArrayList<>();
    FileWatch.Reader failsTwice =
        () -> {
          if (++reads <= 2) {
            throw new BadValueException("too many open files");
          }
        };
    FileWatch watch = new FileWatch(List.of(file), failsTwice, reports::add);
    watch.read();
    assertThat(watch.problem()).isEqualTo("too many open files");

    for (int i = 0; i < 5 * FileWatch.RETRY_AFTER_CHECKS; i++) {
      watch.look();
    }
    assertThat(watch.problem()).isEmpty();
    assertThat(reads).isEqualTo(3);
    assertThat(reports).hasSize(1);
  }
}
