package org.beaconrelay.app.stored;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.beaconrelay.app.fixtures.Outcome;
import org.beaconrelay.testing.RotatedLog;

/// A connection log or an access log, with the lines that a release has left in it.
record StoredLog(Path file, List<String> stored) {
  private static final ObjectMapper JSON = new ObjectMapper();

  StoredLog(Path file) {
    this(file, RotatedLog.allLines(file));
  }

  static JsonNode parse(String text) {
    try {
      return JSON.readTree(text);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Whether a line has all these texts, and is not one of the stored.
  boolean hasNew(String... texts) {
    return RotatedLog.lines(file).stream()
        .filter(line -> !stored.contains(line))
        .anyMatch(line -> List.of(texts).stream().allMatch(line::contains));
  }

  /// `beacon retention` takes each line for a record.
  void assertCounted() {
    Outcome said = Outcome.of("retention", "--connection-log=" + file, "--retention=off");
    assertThat(said.exitCode()).as(said.err()).isZero();
    assertThat(said.out())
        .containsPattern("kept +%d records".formatted(RotatedLog.allLines(file).size()))
        .doesNotContain("foreign");
  }

  void assertContinued() {
    assertThat(RotatedLog.allLines(file)).containsAll(stored).hasSizeGreaterThan(stored.size());
    assertCounted();
  }
}
