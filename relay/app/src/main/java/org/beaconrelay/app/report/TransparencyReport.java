package org.beaconrelay.app.report;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.beaconrelay.app.log.LinkField;
import org.beaconrelay.app.log.LinkLines;
import org.beaconrelay.endpoint.text.JsonText;
import org.beaconrelay.server.link.CloseReason;

/// Adds up the records of a connection log, by the day on which the links ended (UTC). The report
/// contains only counts, so it can be published.
final class TransparencyReport {
  private static final Set<String> KEYS =
      LinkField.ALWAYS.stream().map(LinkField::key).collect(Collectors.toSet());

  private final NavigableMap<LocalDate, Day> days = new TreeMap<>();
  private final Map<CloseReason, Long> reasons = new EnumMap<>(CloseReason.class);
  private long recordsOfOtherDays;
  private long invalidLines;

  /// @param from first day
  /// @param to last day, inclusive
  TransparencyReport(LocalDate from, LocalDate to) {
    from.datesUntil(to.plusDays(1)).forEach(day -> days.put(day, new Day()));
  }

  /// The totals of one day. A pair has two records with the same numbers, one of the bridge link
  /// and one of the broker link. If some are missing, the side with more records counts.
  private static final class Day {
    private long links;
    private final Side bridges = new Side();
    private final Side brokers = new Side();

    private Map<String, Long> figures() {
      Map<String, Long> figures = new LinkedHashMap<>();
      figures.put("links", links);
      figures.put("never_paired", links - bridges.paired - brokers.paired);
      figures.put("pairs", Math.max(bridges.paired, brokers.paired));
      figures.put("bytes_to_brokers", Math.max(bridges.bytesFrom, brokers.bytesTo));
      figures.put("bytes_to_bridges", Math.max(bridges.bytesTo, brokers.bytesFrom));
      figures.put("records_missing", Math.abs(bridges.paired - brokers.paired));
      return figures;
    }
  }

  private static final class Side {
    private long paired;
    private long bytesFrom;
    private long bytesTo;
  }

  /// Adds without overflow: a sum that is too large stays at the maximum.
  private static long plus(long a, long b) {
    return a > Long.MAX_VALUE - b ? Long.MAX_VALUE : a + b;
  }

  /// Adds a record.
  ///
  /// @param fields `null` is "null"
  /// @return false if this version does not write such records
  boolean add(Instant closed, Map<String, String> fields) {
    Set<String> keys = new HashSet<>(fields.keySet());
    keys.remove(LinkLines.LINKS);
    if (!keys.equals(KEYS)) {
      return false;
    }
    boolean isPaired = !text(fields, LinkField.PAIR_ID).equals("null");
    String role = text(fields, LinkField.ROLE);
    if (isPaired && !role.equals("bridge") && !role.equals("broker")) {
      return false;
    }
    long links;
    long bytesFrom;
    long bytesTo;
    CloseReason reason;
    try {
      links = Long.parseUnsignedLong(fields.getOrDefault(LinkLines.LINKS, "1"));
      bytesFrom = Long.parseUnsignedLong(text(fields, LinkField.BYTES_FROM));
      bytesTo = Long.parseUnsignedLong(text(fields, LinkField.BYTES_TO));
      reason = CloseReason.valueOf(text(fields, LinkField.CLOSE_REASON).toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException _) {
      return false;
    }
    Day day = days.get(closed.atOffset(ZoneOffset.UTC).toLocalDate());
    if (day == null) {
      recordsOfOtherDays++;
      return true;
    }
    day.links = plus(day.links, links);
    if (isPaired) {
      Side side = role.equals("bridge") ? day.bridges : day.brokers;
      side.paired++;
      side.bytesFrom = plus(side.bytesFrom, bytesFrom);
      side.bytesTo = plus(side.bytesTo, bytesTo);
    }
    reasons.merge(reason, links, TransparencyReport::plus);
    return true;
  }

  private static String text(Map<String, String> fields, LinkField field) {
    return fields.getOrDefault(field.key(), "");
  }

  void addInvalidLines(long count) {
    invalidLines += count;
  }

  private Map<String, Long> total() {
    Map<String, Long> total = new LinkedHashMap<>();
    for (Day day : days.values()) {
      day.figures().forEach((name, count) -> total.merge(name, count, TransparencyReport::plus));
    }
    return total;
  }

  private Map<String, Long> closeReasons() {
    Map<String, Long> byName = new LinkedHashMap<>();
    reasons.forEach((reason, count) -> byName.put(reason.name().toLowerCase(Locale.ROOT), count));
    return byName;
  }

  String json() {
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("from", days.firstKey().toString());
    report.put("to", days.lastKey().toString());
    report.put("total", total());
    report.put("close_reasons", closeReasons());
    report.put("records_of_other_days", recordsOfOtherDays);
    report.put("lines_not_understood", invalidLines);
    List<Object> rows = new ArrayList<>();
    days.forEach(
        (date, day) -> {
          Map<String, Object> row = new LinkedHashMap<>();
          row.put("day", date.toString());
          row.putAll(day.figures());
          rows.add(row);
        });
    report.put("days", rows);
    return JsonText.of(report);
  }

  String text() {
    Map<String, Long> total = total();
    List<List<String>> rows = new ArrayList<>();
    rows.add(row("day", total.keySet().stream().map(name -> name.replace('_', ' ')).toList()));
    days.forEach((date, day) -> rows.add(row(date.toString(), numbers(day.figures().values()))));
    rows.add(row("total", numbers(total.values())));

    List<String> lines = new ArrayList<>();
    lines.add("transparency report, %s to %s (UTC)".formatted(days.firstKey(), days.lastKey()));
    lines.add("");
    lines.addAll(table(rows));
    lines.add("");
    lines.add("why links ended");
    closeReasons()
        .forEach((reason, count) -> lines.add("  %-20s %s".formatted(reason, number(count))));
    lines.add("");
    lines.add("records of other days, not counted: " + number(recordsOfOtherDays));
    lines.add("lines not understood, not counted: " + number(invalidLines));
    return String.join(System.lineSeparator(), lines);
  }

  private static List<String> row(String name, List<String> cells) {
    List<String> row = new ArrayList<>(List.of(name));
    row.addAll(cells);
    return row;
  }

  private static List<String> numbers(Collection<Long> counts) {
    return counts.stream().map(TransparencyReport::number).toList();
  }

  private static String number(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  /// Aligns the first column to the left, and the others to the right.
  private static List<String> table(List<List<String>> rows) {
    int columns = rows.getFirst().size();
    int[] widths = new int[columns];
    for (List<String> row : rows) {
      for (int i = 0; i < columns; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    return rows.stream()
        .map(
            row -> {
              StringBuilder line = new StringBuilder(row.getFirst());
              line.repeat(" ", widths[0] - line.length());
              for (int i = 1; i < columns; i++) {
                line.repeat(" ", 2 + widths[i] - row.get(i).length()).append(row.get(i));
              }
              return line.toString();
            })
        .toList();
  }
}
