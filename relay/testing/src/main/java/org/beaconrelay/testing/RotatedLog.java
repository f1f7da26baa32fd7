package org.beaconrelay.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads a connection log with its rotated files. A relay rotates it at each full hour, and a test
/// can run then.
public final class RotatedLog {
  private RotatedLog() {}

  /// [#allLines] without the totals of a relay.
  public static List<String> lines(Path log) {
    return allLines(log).stream().filter(line -> !line.contains(",\"run\":")).toList();
  }

  /// The lines of all its files. While a relay runs, some can be missing, but none is there twice.
  public static List<String> allLines(Path log) {
    String names = Pattern.quote(log.getFileName().toString()) + "(\\.\\d{8}T\\d{6}Z)?";
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.list(log.toAbsolutePath().resolveSibling("."))) {
      for (Path file : files.sorted().toList()) {
        if (file.getFileName().toString().matches(names)) {
          lines.addAll(linesOf(file));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return lines;
  }

  private static List<String> linesOf(Path file) throws IOException {
    try {
      return Files.readAllLines(file);
    } catch (NoSuchFileException _) {
      return List.of(); // renamed since the listing
    }
  }
}
