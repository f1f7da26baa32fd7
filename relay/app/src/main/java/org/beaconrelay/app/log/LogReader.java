package org.beaconrelay.app.log;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.beaconrelay.base.files.IoProblems;
import org.jspecify.annotations.Nullable;

/// Reads connection logs record by record, with one line in memory at a time. A file that is named
/// twice is read once.
public final class LogReader {
  public static final String NO_LOG =
      "%s: there is no connection log. Give the file that the relay's --connection-log names";

  /// The relay may rotate the file while it is being opened.
  private static final int MAX_ATTEMPTS = 10;

  private final BiPredicate<Instant, Map<String, String>> records;
  private final Set<Object> readFiles = new HashSet<>();

  /// @param records receives the time and the fields of each record, and may say that it is none
  public LogReader(BiPredicate<Instant, Map<String, String>> records) {
    this.records = records;
  }

  /// A summary of one file.
  ///
  /// @param start no record is older than this; null if unknown because the file has no record
  /// @param oldest time of the oldest record; null if there is none
  /// @param invalidLines lines that are not records
  /// @param firstInvalid line number of the first invalid line, from 1; 0 if there is none
  public record Part(
      Path path,
      @Nullable Instant start,
      @Nullable Instant oldest,
      long records,
      long invalidLines,
      long firstInvalid) {}

  /// Checks that a file is empty or begins with a record.
  public static void requireLog(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      WrittenRecord.firstClosed(channel);
    }
  }

  /// Checks that a file is empty or a connection log.
  public static void requireConnectionLog(Path file) throws IOException {
    requireLog(file);
    try (FileChannel channel = FileChannel.open(file)) {
      if (WrittenRecord.isOfAccessLog(channel)) {
        throw new IOException("is the access log of a bridge");
      }
    }
  }

  /// Checks that a file is empty or an access log.
  public static void requireAccessLog(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      if (channel.size() > 0 && !WrittenRecord.isOfAccessLog(channel)) {
        throw new IOException("is not an access log: its first line is not a record");
      }
    }
    requireLog(file);
  }

  /// The name of FILE, also for one of its rotated files.
  public static String nameOfLog(Path file) {
    return LogFiles.withoutSpan(file);
  }

  /// Reads FILE and its rotated files.
  ///
  /// @param file absolute
  /// @param parts receives the result for each file
  /// @throws NoSuchFileException if none of them exists
  public void read(Path file, Consumer<Part> parts) throws IOException {
    // FILE first: if it is rotated meanwhile, it is recognized among the rotated files.
    boolean found = readOne(file, null, parts);
    for (LogFiles.Rotated rotated : new LogFiles(file).listRotated()) {
      try {
        found |= readOne(rotated.path(), Instant.ofEpochMilli(rotated.spanStartMs()), parts);
      } catch (IOException e) {
        throw new IOException(rotated.path().getFileName() + ": " + IoProblems.text(e), e);
      }
    }
    if (!found) {
      throw new NoSuchFileException(file.toString());
    }
  }

  /// @return false if the file does not exist
  private boolean readOne(Path path, @Nullable Instant start, Consumer<Part> parts)
      throws IOException {
    try {
      for (int attempts = 1; ; attempts++) {
        Object key = LogFiles.key(path);
        if (readFiles.contains(key)) {
          return true;
        }
        try (InputStream in = Files.newInputStream(path)) {
          if (key.equals(LogFiles.key(path)) || attempts == MAX_ATTEMPTS) {
            readFiles.add(key);
            parts.accept(read(path, start, in));
            return true;
          }
        }
      }
    } catch (NoSuchFileException _) {
      return false; // missing, or removed by the relay
    }
  }

  /// Reads all records of a stream.
  ///
  /// @param start see [Part]; null for the oldest record
  public Part read(Path path, @Nullable Instant start, InputStream source) throws IOException {
    SavedLines lines = new SavedLines(source);
    Instant oldest = null;
    long count = 0;
    long invalidLines = 0;
    long firstInvalid = 0;
    for (String line = lines.next(); line != null; line = lines.next()) {
      Map<String, String> fields = JsonLine.parse(line);
      Instant closed = WrittenRecord.closed(fields);
      if (closed == null || !records.test(closed, fields)) {
        invalidLines++;
        firstInvalid = firstInvalid == 0 ? lines.number() : firstInvalid;
      } else {
        count++;
        oldest = oldest == null || closed.isBefore(oldest) ? closed : oldest;
      }
    }
    return new Part(
        path, start == null ? oldest : start, oldest, count, invalidLines, firstInvalid);
  }
}
