package org.beaconrelay.app.commands.relay;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.beaconrelay.app.options.TeamFields;
import org.beaconrelay.app.values.BadValueException;
import org.beaconrelay.app.values.Sizes;
import org.beaconrelay.base.files.IoProblems;
import org.beaconrelay.base.text.TextEncoding;
import org.beaconrelay.protocol.InfoHash;
import org.jspecify.annotations.Nullable;

/// The file of `--allow-hash-file`, which consists of [HashLine]s. Messages name the number of a
/// line and do not quote it, because it may contain most of an info_hash.
record HashFile(Path path) {

  /// About 250,000 info_hashes.
  static final int MAX_BYTES = 16 << 20;

  /// @param fields of each info_hash, from its own lines
  /// @param unfinished the info_hash of the last line, if that has no line end
  /// @param warning about comments that have no effect; empty if there are none
  record Content(Map<InfoHash, TeamFields> fields, @Nullable InfoHash unfinished, String warning) {}

  boolean hasChangedWithin(Duration time) {
    try {
      return Files.getLastModifiedTime(path).toInstant().plus(time).isAfter(Instant.now());
    } catch (IOException _) {
      return true; // it was there at the start
    }
  }

  /// @throws BadValueException if the file cannot be read, or has an invalid line
  Content read() throws BadValueException {
    return parse(text());
  }

  static Content parse(String text) throws BadValueException {
    Map<InfoHash, TeamFields> byHash = new HashMap<>();
    Map<InfoHash, String> lastNames = new HashMap<>();
    List<HashLine> withFields = new ArrayList<>();
    Warnings warnings = new Warnings();
    HashLine line = null;
    Iterator<String> lines = text.lines().iterator();
    for (int number = 1; lines.hasNext(); number++) {
      int lineNumber = number;
      line = HashLine.parse(lines.next(), number, warning -> warnings.add(lineNumber, warning));
      if (line == null) {
        continue;
      }
      add(byHash, line.hash(), line);
      String name = line.commentName() == null ? line.fields().name() : line.commentName();
      if (name != null || !line.fields().equals(TeamFields.NONE)) {
        withFields.add(line);
      }
      String earlier = name == null ? null : lastNames.put(line.hash(), name);
      if (earlier != null && !earlier.equals(name)) {
        warnings.add(
            number,
            "its info_hash has another name earlier: remove one. A field counts, or else the last"
                + " comment");
      }
    }
    byHash.replaceAll((hash, own) -> own.orElse(new TeamFields(lastNames.get(hash), null, null)));
    requireAgreement(withFields, byHash);
    boolean hasLineEnd = text.endsWith("\n") || text.endsWith("\r");
    return new Content(byHash, line == null || hasLineEnd ? null : line.hash(), warnings.text());
  }

  /// The lines of one team must not have different values for a limit.
  private static void requireAgreement(List<HashLine> lines, Map<InfoHash, TeamFields> byHash)
      throws BadValueException {
    Map<String, TeamFields> byName = new HashMap<>();
    for (HashLine line : lines) {
      String name = byHash.getOrDefault(line.hash(), TeamFields.NONE).name();
      if (name != null) {
        add(byName, name, line);
      }
    }
  }

  private static <K> void add(Map<K, TeamFields> known, K key, HashLine line)
      throws BadValueException {
    try {
      known.put(key, line.fields().and(known.getOrDefault(key, TeamFields.NONE)));
    } catch (BadValueException e) {
      throw HashLine.invalid(line.number(), e);
    }
  }

  /// The first warning, and the number of the others.
  private static final class Warnings {
    private String first = "";
    private int count;

    void add(int lineNumber, String warning) {
      if (count++ == 0) {
        first = "line %d: %s".formatted(lineNumber, warning);
      }
    }

    String text() {
      return count > 1 ? "%s. Further lines with a warning: %d".formatted(first, count - 1) : first;
    }
  }

  String text() throws BadValueException {
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new BadValueException("is too large: %s at most".formatted(Sizes.format(MAX_BYTES)));
      }
      return TextEncoding.decode(bytes);
    } catch (IOException e) {
      throw new BadValueException("cannot be read: " + IoProblems.text(e));
    }
  }
}
