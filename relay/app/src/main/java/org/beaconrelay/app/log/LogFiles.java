package org.beaconrelay.app.log;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Names of the log files: FILE for the current time span, and `FILE.20261126T100000Z` for the span
/// that started then.
///
/// @param file absolute
record LogFiles(Path file) {
  /// Precision of the time in a file name.
  static final long PRECISION_MS = 1000;

  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC)
          .withResolverStyle(ResolverStyle.STRICT);

  /// A rotated file.
  record Rotated(Path path, long spanStartMs) {}

  Path rotated(long spanStartMs) {
    return file.resolveSibling(prefix() + NAME.format(Instant.ofEpochMilli(spanStartMs)));
  }

  static String withoutSpan(Path path) {
    return path.toString().replaceFirst("\\.\\d{8}T\\d{6}Z$", "");
  }

  /// Lists the rotated files, oldest first.
  List<Rotated> listRotated() throws IOException {
    List<Rotated> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder())) {
      for (Path path : entries) {
        Instant start = spanStart(path);
        if (start != null) {
          found.add(new Rotated(path, start.toEpochMilli()));
        }
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    found.sort(Comparator.comparingLong(Rotated::spanStartMs));
    return found;
  }

  /// The size of FILE and the rotated files. One that is removed meanwhile counts as empty.
  long sizeBytes() throws IOException {
    return file.toFile().length()
        + listRotated().stream().mapToLong(each -> each.path().toFile().length()).sum();
  }

  /// Identifies a file independently of its name.
  static Object key(Path path) throws IOException {
    Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    return Objects.requireNonNull(key, "every file of Linux has an inode");
  }

  private Path folder() {
    Path folder = file.getParent();
    if (folder == null) {
      throw new IllegalArgumentException("not an absolute file name: " + file);
    }
    return folder;
  }

  private @Nullable Instant spanStart(Path path) {
    String name = String.valueOf(path.getFileName());
    if (!name.startsWith(prefix())) {
      return null;
    }
    try {
      return NAME.parse(name.substring(prefix().length()), Instant::from);
    } catch (DateTimeParseException _) {
      return null;
    }
  }

  private String prefix() {
    return file.getFileName() + ".";
  }
}
