package org.beaconrelay.app.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.beaconrelay.base.text.JsonText;
import org.beaconrelay.server.teams.Bytes;
import org.jspecify.annotations.Nullable;

/// A line of the connection log that says what one process of a relay has done in a period.
///
/// It also has the fields of a link, without values or bytes. So a script that knows only links
/// gets the same sums, and every release recognizes a file that begins with it.
///
/// A period with many teams has several lines. Each has its own part of the bytes, so it needs no
/// other line to be understood.
///
/// @param run a random name of the process
/// @param sequence counts its lines from 0, so that a missing one shows
/// @param openedMs the first millisecond of the period, since 1970
/// @param closedMs the last one
/// @param isLast whether the process has stopped
/// @param replacedMs when another process took over; 0 if none has
/// @param teams whose its bytes are; the rest has no name. Null if the log does not say
public record Totals(
    String run,
    long sequence,
    long openedMs,
    long closedMs,
    boolean isLast,
    long replacedMs,
    Counts counts,
    @Nullable Map<String, Bytes> teams) {
  private static final String RUN = "run";
  private static final String SEQUENCE = "sequence";
  private static final String LAST = "last";
  private static final String REPLACED = "replaced";
  private static final String LINKS_CLOSED = "links_closed";
  private static final String BYTES_TO_BROKERS = "bytes_to_brokers";
  private static final String BYTES_TO_BRIDGES = "bytes_to_bridges";
  private static final String TEAM_BYTES = "team_bytes";

  /// @param linksClosed also the links whose record was dropped
  public record Counts(long linksClosed, long bytesToBrokers, long bytesToBridges) {}

  /// The line, with its end. It is UTF-8, because a name in escapes can be too long for a line.
  byte[] line() {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    LinkField.ALWAYS.forEach(field -> fields.put(field.key(), null));
    fields.put(LinkField.OPENED.key(), LinkLines.time(openedMs));
    fields.put(LinkField.CLOSED.key(), LinkLines.time(closedMs));
    fields.put(LinkField.BYTES_FROM.key(), 0);
    fields.put(LinkField.BYTES_TO.key(), 0);
    fields.put(LinkLines.LINKS, 0);
    fields.put(RUN, run);
    fields.put(SEQUENCE, sequence);
    fields.put(LAST, isLast);
    fields.put(REPLACED, replacedMs == 0 ? null : LinkLines.time(replacedMs));
    fields.put(LINKS_CLOSED, counts.linksClosed());
    fields.put(BYTES_TO_BROKERS, counts.bytesToBrokers());
    fields.put(BYTES_TO_BRIDGES, counts.bytesToBridges());
    fields.put(TEAM_BYTES, teams == null ? null : TeamBytes.format(teams));
    return (JsonText.compact(fields) + "\n").getBytes(UTF_8);
  }

  /// @param fields from [JsonLine]
  /// @return null if the fields do not form such a line
  public static @Nullable Totals parse(Map<String, String> fields) {
    String run = fields.get(RUN);
    if (run == null) {
      return null;
    }
    try {
      Counts counts =
          new Counts(
              count(fields, LINKS_CLOSED),
              count(fields, BYTES_TO_BROKERS),
              count(fields, BYTES_TO_BRIDGES));
      String teams = fields.getOrDefault(TEAM_BYTES, "null");
      return new Totals(
          run,
          count(fields, SEQUENCE),
          timeMs(fields, LinkField.OPENED.key()),
          timeMs(fields, LinkField.CLOSED.key()),
          "true".equals(fields.get(LAST)),
          "null".equals(fields.get(REPLACED)) ? 0 : timeMs(fields, REPLACED),
          counts,
          teams.equals("null")
              ? null
              : TeamBytes.parse(
                  teams, new Bytes(counts.bytesToBrokers(), counts.bytesToBridges())));
    } catch (NumberFormatException | DateTimeParseException | ArithmeticException _) {
      return null;
    }
  }

  private static long count(Map<String, String> fields, String key) {
    long count = Long.parseLong(fields.getOrDefault(key, ""));
    if (count < 0) {
      throw new NumberFormatException(key + " is negative");
    }
    return count;
  }

  private static long timeMs(Map<String, String> fields, String key) {
    return Instant.parse(fields.getOrDefault(key, "")).toEpochMilli();
  }
}
