package org.beaconrelay.app.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Recognizes records in existing log files and reads their time.
final class WrittenRecord {
  private static final String BEGINNING = "{\"" + LinkField.PAIR_ID.key() + "\":";

  private static final String BEGINNING_OF_ACCESS = "{\"" + AccessLines.TIME + "\":";

  private WrittenRecord() {}

  /// Returns the time of a record; null if the line is not a record of any version.
  static @Nullable Instant closed(CharSequence line) {
    return closed(JsonLine.parse(line));
  }

  /// Returns the time of a record; null if the fields do not form a record.
  static @Nullable Instant closed(Map<String, String> fields) {
    boolean isAccess =
        fields.containsKey(AccessLines.EVENT) && fields.containsKey(AccessLines.BRIDGE);
    if (!isAccess && !fields.containsKey(LinkField.PAIR_ID.key())) {
      return null;
    }
    try {
      return Instant.parse(
          fields.getOrDefault(isAccess ? AccessLines.TIME : LinkField.CLOSED.key(), ""));
    } catch (DateTimeParseException _) {
      return null;
    }
  }

  /// Returns the time of the first record of a file; null if the file has no complete line.
  ///
  /// @throws IOException if the file begins with anything else
  static @Nullable Instant firstClosed(FileChannel file) throws IOException {
    String head = read(file, 0, LinkLines.MAX_BYTES);
    int end = head.indexOf('\n');
    Instant closed = end < 0 ? null : closed(head.substring(0, end));
    boolean isUnfinished = end < 0 && head.length() < LinkLines.MAX_BYTES && isBeginning(head);
    if (closed == null && !isUnfinished) {
      throw new IOException("is not a connection log: its first line is not a record");
    }
    return closed;
  }

  /// Whether an incomplete line can be the beginning of a record.
  private static boolean isBeginning(String line) {
    return Stream.of(BEGINNING, BEGINNING_OF_ACCESS)
        .anyMatch(each -> line.startsWith(each) || each.startsWith(line));
  }

  /// Whether a file begins like an access log, and not like a connection log.
  static boolean isOfAccessLog(FileChannel file) throws IOException {
    String head = read(file, 0, BEGINNING_OF_ACCESS.length());
    return BEGINNING_OF_ACCESS.startsWith(head) && !BEGINNING.startsWith(head);
  }

  /// Number of bytes after the last complete line.
  static int partialLineBytes(FileChannel file) throws IOException {
    long tailStart = Math.max(0, file.size() - LinkLines.MAX_BYTES);
    String tail = read(file, tailStart, LinkLines.MAX_BYTES);
    return tail.length() - 1 - tail.lastIndexOf('\n');
  }

  private static String read(FileChannel file, long position, int maxBytes) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(maxBytes);
    int readBytes = 0;
    while (bytes.hasRemaining() && readBytes >= 0) {
      readBytes = file.read(bytes, position + bytes.position());
    }
    return new String(bytes.array(), 0, bytes.position(), StandardCharsets.ISO_8859_1);
  }
}
