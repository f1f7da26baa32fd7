package org.beaconrelay.app.commands.relay;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  /// @param fields of each info_hash that is not wrong, from its own lines
  /// @param wrong the info_hashes with a wrong field in a line, or whose team's lines disagree
  /// @param unfinished the info_hash of the last line, if that has no line end
  /// @param faults the faults of those lines
  /// @param warning about comments that have no effect; empty if there are none
  record Content(
      Map<InfoHash, TeamFields> fields,
      Set<InfoHash> wrong,
      @Nullable InfoHash unfinished,
      List<Fault> faults,
      String warning) {

    boolean has(InfoHash hash) {
      return fields.containsKey(hash) || wrong.contains(hash);
    }

    /// @throws BadValueException if a line is wrong
    Content requireRight() throws BadValueException {
      if (faults.isEmpty()) {
        return this;
      }
      String first = faults.getFirst().text();
      throw new BadValueException(
          faults.size() == 1
              ? first
              : "%s. Further wrong lines: %d".formatted(first, faults.size() - 1));
    }
  }

  /// A wrong line.
  ///
  /// @param text begins with the number of the line
  record Fault(InfoHash hash, String text) {
    Fault(HashLine line, String why) {
      this(line.hash(), "line %d: %s".formatted(line.number(), why));
    }
  }

  boolean hasChangedWithin(Duration time) {
    try {
      return Files.getLastModifiedTime(path).toInstant().plus(time).isAfter(Instant.now());
    } catch (IOException _) {
      return true; // it was there at the start
    }
  }

  /// @throws BadValueException if the file cannot be read, or has any fault
  Content read() throws BadValueException {
    return parse(text()).requireRight();
  }

  /// @throws BadValueException if a line has an unreadable info_hash, or two
  static Content parse(String text) throws BadValueException {
    Map<InfoHash, TeamFields> byHash = new HashMap<>();
    Map<InfoHash, String> lastNames = new HashMap<>();
    List<HashLine> withFields = new ArrayList<>();
    List<Fault> faults = new ArrayList<>();
    Warnings warnings = new Warnings();
    HashLine line = null;
    Iterator<String> lines = text.lines().iterator();
    for (int number = 1; lines.hasNext(); number++) {
      int lineNumber = number;
      line = HashLine.parse(lines.next(), number, warning -> warnings.add(lineNumber, warning));
      if (line == null) {
        continue;
      }
      if (line.fault() != null) {
        faults.add(new Fault(line, line.fault()));
        continue;
      }
      if (!add(byHash, line.hash(), line, faults)) {
        continue;
      }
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
    Set<InfoHash> wrong = new HashSet<>();
    faults.forEach(fault -> wrong.add(fault.hash()));
    wrong.forEach(byHash::remove);
    wrong.addAll(disagreeing(withFields, byHash, faults));
    wrong.forEach(byHash::remove);
    boolean hasLineEnd = text.endsWith("\n") || text.endsWith("\r");
    InfoHash unfinished = line == null || hasLineEnd ? null : line.hash();
    return new Content(byHash, wrong, unfinished, faults, warnings.text());
  }

  /// All info_hashes of the teams whose lines have different values for a limit. Nothing tells
  /// which of the lines is the wrong one.
  private static List<InfoHash> disagreeing(
      List<HashLine> lines, Map<InfoHash, TeamFields> byHash, List<Fault> faults) {
    Map<String, TeamFields> byName = new HashMap<>();
    Set<String> names = new HashSet<>();
    for (HashLine line : lines) {
      String name = byHash.getOrDefault(line.hash(), TeamFields.NONE).name();
      if (name != null && !add(byName, name, line, faults)) {
        names.add(name);
      }
    }
    return byHash.entrySet().stream()
        .filter(entry -> names.contains(entry.getValue().name()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// @return false if the line contradicts what is known, which adds a fault
  private static <K> boolean add(
      Map<K, TeamFields> known, K key, HashLine line, List<Fault> faults) {
    try {
      known.put(key, line.fields().and(known.getOrDefault(key, TeamFields.NONE)));
      return true;
    } catch (BadValueException e) {
      faults.add(new Fault(line, e.advice()));
      return false;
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
